import type { NodeRef } from '../../../infra/remote/remote.js';
import type { Remotes } from '../../../infra/remote/remotes.js';

/** The node of an injection. */
export interface UndoTarget {
  ref: NodeRef;
  node: string;
}

/** The record of any kind of undo, also of one that a target defines. */
export interface StoredUndo extends UndoTarget {
  undo: string;
}

export type AnyUndoKind = UndoKind<{ undo: string }>;

export function isUndoOf<Data extends { undo: string }>(
  kind: UndoKind<Data>,
  record: StoredUndo,
): record is UndoTarget & Data {
  return record.undo === kind.name;
}

/** A way to undo an injection, as its file defines it. `Data` is what its record holds on disk. */
export interface UndoKind<Data extends { undo: string }> {
  name: Data['undo'];
  /**
   * Its place in a heal of several faults. `starts-node` goes first, `in-running-node` waits until the node runs.
   * `any-time` need not wait, since what it undoes dies with its container.
   */
  order: 'starts-node' | 'in-running-node' | 'any-time';
  /** It restores a cluster that is not ours, and so has to be done after a kill -9, too. */
  restoresProject?: true;
  /**
   * Undoes the injection and proves that it is gone. Returns the proof as text. Must be harmless if there is nothing to
   * undo: the container is gone, was restarted (its namespaces took the fault along), or was never touched. Only
   * `down` shows that a fault went with its node: on one that is `unknown`, the undo has to succeed or throw.
   */
  undo(remotes: Remotes, record: UndoTarget & Data): Promise<string>;
  /** Replaces `undo` once the run has ended, however long ago. */
  undoOfEndedRun?(remotes: Remotes, record: UndoTarget & Data): Promise<string>;
  /** Describes what is still left in the node; null: nothing. Read-only. */
  leftover(remotes: Remotes, record: UndoTarget & Data): Promise<string | null>;
  /**
   * Finishes an engine request that a killed run left under way, so that the undo comes after it. Returns what it did;
   * null: nothing.
   */
  finishInjection?(remotes: Remotes, record: UndoTarget & Data): Promise<string | null>;
  /** Tells a person what stays where the undo has not succeeded, and what to do about it. */
  describeLeft?(record: UndoTarget & Data): string;
}

/** Defines a way to undo. It takes effect once registry.ts in this folder, or its target, lists it. */
export function defineUndo<Data extends { undo: string }>(kind: UndoKind<Data>): UndoKind<Data> {
  return kind;
}

/** For undos that prove everything themselves, or whose injection dies with the stack. */
export const nothingLeft = () => Promise.resolve(null);
