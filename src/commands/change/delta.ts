import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { Change } from '../../cluster/topology/changes.js';
import { shownPath } from '../../core/shown-path.js';
import { recordOtherFile } from '../../deployment/input/record-files.js';
import { dropLine } from '../../rules/question/blamed-lines.js';
import type { ConfigurationRecord } from '../../scenario/file/configuration-record.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { listChangedLines, type ConfigurationChange } from '../../verdict/report/changed-lines.js';
import { findDelta, type Delta } from '../campaign/delta.js';
import { showInBase, type Base } from './base.js';
import type { EditedFile } from './edits.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';

export interface ChangeDelta extends Delta {
  /** Those of `changed` that do not reach the test cluster. */
  leftOut: ConfigurationChange[];
}

export const NO_DELTA: ChangeDelta = { changed: [], newRisks: [], removedRisks: [], leftOut: [] };

export interface RecordedSide {
  configuration: ConfigurationRecord | undefined;
  stack: Scenario['stack'];
}

/** With these kinds of difference, the test cluster has a line's effect all the same. */
const OF_KEPT: readonly Change['kind'][] = ['stand-in', 'equivalent', 'default', 'guess', 'assumed', 'added'];

/** Returns the changed lines and the risks that only one side has. */
export function findChangeDelta(
  base: Base,
  [before, now]: readonly [RecordedSide, RecordedSide],
  edited: readonly EditedFile[],
): ChangeDelta {
  const delta = findDelta({ ...before, settings: {} }, { ...now, settings: {} });
  const named = new Set(delta.changed.flatMap(({ at }) => at.map((place) => resolve(dropLine(place)))));
  const others = edited.filter((pair) => !named.has(pair.now) && !named.has(pair.before));
  const show = (at: string): string => showInBase(base, at);
  const locate = <Item extends { at: string[] }>(item: Item): Item => ({ ...item, at: item.at.map(show) });
  const differences = [now, before]
    .flatMap(({ stack }) => stack.changes ?? [])
    .filter(({ kind }) => !OF_KEPT.includes(kind));
  const isSameTwin = describeTwin({ ...before.stack, changes: [] }) === describeTwin({ ...now.stack, changes: [] });
  const isOfQuestion = (file: EditedFile): boolean => file.isOfScenario || basename(file.now) === ANSWERS_FILE;
  const ofCluster = [...delta.changed, ...others.filter((file) => !isOfQuestion(file)).flatMap(describeEdit)];
  return {
    changed: [...ofCluster, ...others.filter(isOfQuestion).flatMap(describeEdit)].map(locate),
    newRisks: delta.newRisks,
    removedRisks: delta.removedRisks.map(locate),
    leftOut: ofCluster.filter((line) => isSameTwin || differences.some((one) => isAbout(one, line))).map(locate),
  };
}

/** Returns a text that is the same for two equal test clusters, wherever their settings were written. */
export function describeTwin({ file: _file, places: _places, changes = [], ...stack }: Scenario['stack']): string {
  // An unused file is compared by its bytes.
  return JSON.stringify([stack, changes.flatMap(({ kind, was }) => (kind === 'unused' ? [] : [kind, was]))]);
}

/** A file is named as a whole if none of its lines can be shown. */
function describeEdit({ texts, ...pair }: EditedFile): ConfigurationChange[] {
  const record = (side: 'before' | 'now') => (texts ? [recordOtherFile({ path: pair[side], text: texts[side] })] : []);
  const lines = listChangedLines(record('before'), record('now'));
  if (lines.length > 0) return lines;
  const [from, to] = [pair.before, pair.now].map((path) => (existsSync(path) ? '' : undefined));
  return [{ name: shownPath(pair.now), from, to, at: [] }];
}

/** A difference names its file from the folder of `--config`. That of a whole section has the line of its key. */
function isAbout({ was, at }: Change, line: ConfigurationChange): boolean {
  return line.at.some((own) => `/${own}`.endsWith(`/${at}`)) || line.name.startsWith(`${was}.`);
}
