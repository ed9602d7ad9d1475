import { shownPath } from '../../core/shown-path.js';
import type { VersionStamp } from '../../core/harness-version.js';
import type { Change } from '../../cluster/topology/changes.js';
import type { ConfigurationRecord } from '../../scenario/file/configuration-record.js';
import type { Verdict } from '../../verdict/checks/result.js';
import type { ConfigurationChange } from '../../verdict/report/changed-lines.js';
import { findDelta, type Delta } from '../campaign/delta.js';
import { showInBase, type Base, type FilePair } from './base.js';
import { describeTwin } from './edits.js';
import type { Scenario } from '../../scenario/file/schema.js';
import type { ComparedFailure } from './compare.js';

/** What `run --against` has found, as `--json` prints it. */
export interface ChangeResult extends VersionStamp, ChangeDelta {
  schemaVersion: 1;
  kind: 'change';
  verdict: Verdict;
  against: string;
  /** Nothing but comments and unrelated files differ, so nothing has run. */
  isUntouched: boolean;
  /** Why the base has no runs. The limits alone decide then. */
  whyNoBase?: string | undefined;
  failures: readonly JudgedFailure[];
  /** The selected scenarios that have not run. */
  unrun: readonly string[];
}

export interface JudgedFailure extends Omit<ComparedFailure, 'needsRepeat'> {
  /** The directories of the runs that count. */
  run: string;
  runOfBase?: string | undefined;
  /** Why the base has no figure for this failure. */
  whyNoBase?: string | undefined;
}

export interface ChangeDelta extends Delta {
  /** Those of `changed` that do not reach the test cluster. */
  leftOut: ConfigurationChange[];
}

export const NO_DELTA: ChangeDelta = { changed: [], newRisks: [], removedRisks: [], leftOut: [] };

interface Side {
  configuration: ConfigurationRecord | undefined;
  stack: Scenario['stack'];
}

/** With these kinds of difference, the test cluster has a line's effect all the same. */
const OF_KEPT: readonly Change['kind'][] = ['stand-in', 'equivalent', 'premise', 'assumed', 'added'];

/** `edited` are the files of the configuration that differ. One whose lines are not recorded is named as a whole. */
export function findChangeDelta(
  base: Base,
  [before, now]: readonly [Side, Side],
  edited: readonly FilePair[],
): ChangeDelta {
  const delta = findDelta({ ...before, settings: {} }, { ...now, settings: {} });
  const places = delta.changed.flatMap(({ at }) => at);
  const hasLine = (path: string): boolean => places.some((at) => at.startsWith(`${shownPath(path)}:`));
  const files = edited.filter((pair) => !hasLine(pair.now) && !hasLine(pair.before));
  const whole = files.map(({ now: path }): ConfigurationChange => ({
    name: shownPath(path),
    from: '',
    to: '',
    at: [],
  }));
  const show = (at: string): string => showInBase(base, at);
  const locate = <Item extends { at: string[] }>(item: Item): Item => ({ ...item, at: item.at.map(show) });
  const differences = [now, before]
    .flatMap(({ stack }) => stack.changes ?? [])
    .filter(({ kind }) => !OF_KEPT.includes(kind));
  const isSameTwin = describeTwin({ ...before.stack, changes: [] }) === describeTwin({ ...now.stack, changes: [] });
  const changed = [...delta.changed, ...whole];
  return {
    changed: changed.map(locate),
    newRisks: delta.newRisks,
    removedRisks: delta.removedRisks.map(locate),
    leftOut: changed.filter((line) => isSameTwin || differences.some((one) => isAbout(one, line))).map(locate),
  };
}

/** A difference names its file from the folder of `--config`. That of a whole section has the line of its key. */
function isAbout({ was, at }: Change, line: ConfigurationChange): boolean {
  return line.at.some((own) => `/${own}`.endsWith(`/${at}`)) || line.name.startsWith(`${was}.`);
}
