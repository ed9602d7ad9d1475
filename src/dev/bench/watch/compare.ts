import type { DurationRange } from '../../../core/units.js';
import type { RunResult } from '../../../verdict/explain/run-result.js';
import { median } from '../../../core/median.js';
import type { MilestoneName, Timings } from '../../../verdict/measure/results.js';

/** What the comparison needs of run.json. */
export type Measured = Pick<RunResult, 'scenario' | 'startedAt'> & {
  timings: Pick<Timings, 'milestones' | 'phases' | 'writeOutageMs' | 'writeOutageBetween'>;
};

/** The phases that both can see; `routing` is a part of `client` for an outsider. */
export const COMPARED = ['detection', 'election', 'promotion', 'client', 'write outage'] as const;
/** When things happened, on the wall clock. They show which end of a phase differs. */
export const MOMENTS = ['T0', 'T1', 'T3', 'T4', 'T6', 'T8'] as const satisfies readonly MilestoneName[];

type Compared = (typeof COMPARED)[number];
type Differences<Name extends string> = Partial<Record<Name, number>>;

/** What `watch` measured minus what the run measured, in ms; absent where one of them has no value. */
export interface Comparison {
  scenario: string;
  phases: Differences<Compared>;
  /** How far the range of the one is from that of the other, in ms; 0: they overlap. */
  apart: Differences<Compared>;
  moments: Differences<(typeof MOMENTS)[number]>;
}

/** The report of `watch` about the failover of this run; undefined: there is none. */
export function reportOf<Report extends Measured>(run: Measured, reports: readonly Report[]): Report | undefined {
  const takenMs = wallOf(run, 'T4');
  if (takenMs === undefined) return undefined;
  return reports.find((report) => Math.abs((wallOf(report, 'T4') ?? Number.NaN) - takenMs) < SAME_MS);
}

/** Two failovers of one cluster are further apart. */
const SAME_MS = 5000;

export function compare(run: Measured, report: Measured): Comparison {
  const ofRun = lengthsOf(run.timings);
  const ofReport = lengthsOf(report.timings);
  return {
    scenario: run.scenario,
    phases: differences(COMPARED, (name) => [ofReport[name]?.ms, ofRun[name]?.ms]),
    apart: Object.fromEntries(
      COMPARED.flatMap((name) => {
        const [a, b] = [ofReport[name], ofRun[name]];
        return a && b ? [[name, Math.max(0, a.minMs - b.maxMs, b.minMs - a.maxMs)]] : [];
      }),
    ),
    moments: differences(MOMENTS, (name) => [wallOf(report, name), wallOf(run, name)]),
  };
}

/**
 * The median and the worst absolute difference of each phase, how many are above `limitMs`, and how many of those are
 * so whatever the true values within both ranges are.
 */
export function summaryOf(comparisons: readonly Comparison[], limitMs: number) {
  return COMPARED.map((phase) => {
    const sizes = comparisons.flatMap(({ phases }) => (phases[phase] === undefined ? [] : [Math.abs(phases[phase])]));
    const above = sizes.filter((size) => size > limitMs).length;
    const apart = comparisons.filter((one) => (one.apart[phase] ?? 0) > limitMs).length;
    return { phase, compared: sizes.length, medianMs: median(sizes), worstMs: Math.max(...sizes), above, apart };
  });
}

/** A measured length with its range. */
interface Length extends DurationRange {
  ms: number;
}

function lengthsOf({ phases, writeOutageMs, writeOutageBetween }: Measured['timings']) {
  const found: Partial<Record<Compared, Length>> = {};
  for (const name of ['detection', 'election', 'promotion', 'client'] as const) {
    const phase = phases[name];
    if (phase) found[name] = lengthOf(phase.measuredMs, phase.uncertaintyMs);
  }
  const { routing } = phases;
  if (found.client && routing) {
    const client = phases.client?.uncertaintyMs ?? 0;
    found.client = lengthOf(found.client.ms + routing.measuredMs, client + routing.uncertaintyMs);
  }
  if (writeOutageMs !== null && writeOutageBetween)
    found['write outage'] = { ms: writeOutageMs, ...writeOutageBetween };
  return found;
}

function lengthOf(ms: number, uncertaintyMs: number): Length {
  return { ms, minMs: ms - uncertaintyMs, maxMs: ms + uncertaintyMs };
}

function wallOf({ startedAt, timings }: Measured, name: MilestoneName): number | undefined {
  const at = timings.milestones[name]?.atMs;
  return at === undefined ? undefined : Date.parse(startedAt) + at;
}

function differences<Name extends string>(
  names: readonly Name[],
  pairOf: (name: Name) => [number | undefined, number | undefined],
): Differences<Name> {
  const found: Differences<Name> = {};
  for (const name of names) {
    const [ofReport, ofRun] = pairOf(name);
    if (ofReport !== undefined && ofRun !== undefined) found[name] = ofReport - ofRun;
  }
  return found;
}
