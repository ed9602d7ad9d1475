import type { RunResult } from '../../verdict/judge/run-result.js';
import type { StepSummary } from '../../verdict/judge/events/step-summaries.js';
import type { HarmKind } from '../../verdict/rules/rule.js';
import type { Standard } from './drill-job.js';
import type { Drill } from './drills.js';

export type ObjectiveName = 'rto' | 'rpo' | 'one-primary' | 'integrity';

/** What one run showed of one kind of harm. */
export interface Measure {
  kind: HarmKind;
  value: number;
  unit: 'ms' | 'writes' | 'sessions' | 'times';
  /** In a few words: "38.2 s", "41 writes". */
  short: string;
  /** As a clause. */
  text: string;
  isHarm: boolean;
  /** Only the heal ended it, so in production it lasts until a person acts. */
  lastsUntilHeal?: boolean;
  /** It is the consequence of this harm in the same drill, and so has its causes. */
  follows?: HarmKind;
  misses?: ObjectiveName | undefined;
  /** The run cannot tell, so nothing is claimed. */
  doubt?: string | undefined;
  /** The harm rests on this, which the files do not decide. So its objective is neither met nor missed. */
  assumption?: string | undefined;
  /** The twin's name of the node that it is about. */
  node?: string | undefined;
  logLine?: string | undefined;
  /** The path in the layout that the log line points to. */
  setting?: string | undefined;
  /** Of a `failed-check`: its name. */
  check?: string | undefined;
}

export interface DrillRun extends Standard {
  result: RunResult;
  drill: Drill;
}

/** Why a check could not tell. A harm that it has seen all the same stands. */
export function doubtOf({ checks }: RunResult, ...names: string[]): string | undefined {
  return checks.find(({ name, verdict }) => names.includes(name) && verdict === 'inconclusive')?.reason;
}

export function occurred(kind: HarmKind, isHarm: boolean, short: string, text: string): Measure {
  return { kind, value: Number(isHarm), unit: 'times', short, text, isHarm };
}

/** A deadline that has passed proves little if the machine was saturated for half of the time. */
export function busyDuring(
  { beganAtMs, endedAtMs }: Pick<StepSummary, 'beganAtMs' | 'endedAtMs'>,
  { harness }: RunResult,
): string | undefined {
  const endMs = endedAtMs ?? beganAtMs;
  const busyMs = (harness.machine?.doubtfulSpells ?? harness.machine?.spells ?? [])
    .map(({ fromMs, toMs }) => Math.max(0, Math.min(toMs, endMs) - Math.max(fromMs, beganAtMs)))
    .reduce((sum, ms) => sum + ms, 0);
  const why = harness.machine?.spells.length === 0 ? "The engine's load was unknown" : 'The machine could not keep up';
  return busyMs > (endMs - beganAtMs) / 2 ? `${why} during the wait.` : undefined;
}
