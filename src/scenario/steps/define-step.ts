import type { z } from 'zod';
import type { ConfigPatch } from '../../cluster/components/patroni/change-config.js';
import type { StepEffect } from '../../history/step-stage.js';
import type { AddOnValues } from '../../cluster/topology/add-ons/registry.js';
import type { Action } from './actions.js';
import type { Hold } from './fields.js';
import type { FaultStep } from './kinds/fault.js';

/** What checks, plans and reports need to know of a step. */
export interface StepTraits {
  /** The faults that it injects. */
  faults?: readonly FaultStep[];
  /** What it waits for at its end, and the key that says so. */
  hold?: { key: string; until: Hold };
  /** `all`, or the id of the step that it ends. */
  heals?: string;
  action?: ActionTraits;
}

/** An action is a step that is no fault, and has an outcome for the check `steps`. */
export interface ActionTraits {
  /** What it does; reports show the beginning. */
  label: string;
  effect: StepEffect;
  id?: string | undefined;
  target?: string | undefined;
  needsPatroni?: boolean;
  /** Its id stands for a node that only the run finds. */
  findsNode?: boolean;
  /** A heal ends or undoes it. */
  isHealable?: boolean;
  /** It may do anything to a node, so a user's project and a worker want `--allow-commands`. */
  isCommand?: boolean;
  /** What a stack gets for it, unless the stack has that key itself. */
  addOns?: AddOnValues;
  /** Its change of the dynamic configuration. */
  config?: ConfigPatch | undefined;
  /** Its change of the target's tags. */
  tags?: ConfigPatch | undefined;
}

/** What a run does for its steps. */
export interface StepRunner {
  /** Injects a fault, and holds it. */
  inject: (step: FaultStep) => Promise<void>;
  heal: (what: string) => Promise<void>;
  hold: (until: Hold) => Promise<void>;
  /** Waits until writes of the load are acknowledged, or the time is up. */
  awaitWrites: (mostMs: number) => Promise<void>;
  /** No further step of this round begins. */
  skipRest: () => void;
  /** Looks up the target of the current step, which is an action. */
  action: () => Promise<Action>;
}

/** A kind of step, as its file in kinds/ defines it. */
export interface StepKind<Schema extends z.ZodType = z.ZodType> {
  /** The key that only steps of this kind have. */
  key: string;
  schema: Schema;
  traits(step: z.output<Schema>): StepTraits;
  run(step: z.output<Schema>, runner: StepRunner): Promise<void>;
}

/** Defines a kind of step. It takes effect once registry.ts lists it. */
export function defineStep<Schema extends z.ZodType>(kind: StepKind<Schema>): StepKind<Schema> {
  return kind;
}

/** Waits for all, so that no work continues unnoticed, and throws the first failure. */
export async function allOf(work: Promise<void>[]): Promise<void> {
  const results = await Promise.allSettled(work);
  const failure = results.find((result) => result.status === 'rejected');
  if (failure) throw failure.reason;
}
