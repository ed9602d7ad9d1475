import type { RunResult } from '../../explain/run-result.js';
import { plural } from '../../../core/units.js';
import { checkVerdict, count, duration, formatVersions } from '../format.js';
import { askToRepeat } from '../retracted.js';
import { describeCampaigns } from '../trend/section.js';
import type { Row, RunIndex } from './run-index.js';
import { WORST_FIRST } from '../../checks/fold.js';
import { findRouteEnd } from '../../explain/outage-end.js';
import { describeLoadWorstCase, findEndlessWait, findLoadWorstCase } from '../../explain/load-outages.js';
import { describeChanges } from './changes.js';

/** "55 of 58 runs passed: 2 fail, 1 inconclusive.", followed by other important facts. */
export function headlineOf(index: RunIndex): string {
  const usual = index.rows.filter(({ isPlanted }) => !isPlanted);
  const planted = index.rows.filter(({ isPlanted }) => isPlanted);
  const sentences = [
    describeChanges(index.changes),
    passedSentence(usual),
    describeAssumed(usual),
    describeRetracted(usual),
    describeCampaigns(index.series),
    plantedSentence(planted),
    unreadableSentence(index.unreadable.length),
  ];
  return sentences.filter((sentence) => sentence !== '').join(' ');
}

function passedSentence(rows: readonly Row[]): string {
  if (rows.length === 0) return '';
  const passed = rows.filter(({ isAsExpected }) => isAsExpected).length;
  if (passed === rows.length) return rows.length === 1 ? 'The run passed.' : `All ${count(rows.length)} runs passed.`;
  const others = WORST_FIRST.filter((verdict) => verdict !== 'pass').flatMap((verdict) => {
    const many = rows.filter(({ result }) => result.verdict === verdict).length;
    return many === 0 ? [] : [`${count(many)} ${verdict}`];
  });
  return `${count(passed)} of ${plural(rows.length, 'run')} passed: ${others.join(', ')}.`;
}

/** Whether a run passed on a restart that the user's files do not show. */
export function isPassAssumed({ result }: Row): boolean {
  return result.verdict === 'pass' && result.restart?.isAssumed === true;
}

function describeAssumed(rows: readonly Row[]): string {
  const { length } = rows.filter(isPassAssumed);
  if (length === 0) return '';
  return `${plural(length, 'pass assumes', 'passes assume')} that a killed program is restarted.`;
}

function describeRetracted(rows: readonly Row[]): string {
  const { length } = rows.filter(({ isRetracted }) => isRetracted);
  return length === 0 ? '' : askToRepeat(length, 'run');
}

function plantedSentence(rows: readonly Row[]): string {
  if (rows.length === 0) return '';
  const found = rows.filter(({ isAsExpected }) => isAsExpected).length;
  return `${count(found)} of ${plural(rows.length, 'planted bug')} found.`;
}

function unreadableSentence(many: number): string {
  return many === 0 ? '' : `${plural(many, 'run directory', 'run directories')} could not be read.`;
}

export interface Totals {
  acknowledged: number;
  lost: number;
  /** Direct writes that are missing. */
  erased: number;
  /** Number of runs that lost more than their scenario allows. */
  lostBeyond: number;
  stale: number;
  staleBeyond: number;
  /** The outage with the longest worst case. */
  longest: { ms: number; scenario: string; worst: string | undefined; isMissed: boolean } | null;
  /** Some outage did not end by itself, so the longest is a lower bound. */
  hasOpenOutage: boolean;
  /** Number of runs with a load whose write outage is unknown. */
  unmeasured: number;
}

/** Sums over all runs that count, without planted bugs. */
export function totals(index: RunIndex): Totals {
  const results = index.rows.filter(({ isPlanted }) => !isPlanted).map(({ result }) => result);
  const sum = (of: (result: RunResult) => number) => results.reduce((total, result) => total + of(result), 0);
  const failing = (name: string) =>
    results.filter(({ checks }) => checks.some((check) => check.name === name && check.verdict === 'fail')).length;
  const outages = results.flatMap((result) => {
    const { timings, scenario, interrupted } = result;
    const ms = timings.writeOutages?.longestMs ?? 0;
    const judgedMs = findEndlessWait(result)
      ? Number.MAX_VALUE
      : Math.max(ms, findLoadWorstCase(result)?.outageMs ?? 0);
    const isMissed = checkVerdict(result, 'write-outage') === 'fail';
    return ms > 0 && !interrupted
      ? [{ ms, judgedMs, scenario, isMissed, worst: describeLoadWorstCase(result, ms) }]
      : [];
  });
  return {
    acknowledged: sum(({ writes }) => writes.acknowledged),
    lost: sum(({ writes }) => writes.lost),
    erased: sum(({ writes }) => writes.erased?.count ?? 0),
    lostBeyond: failing('lost-writes'),
    stale: sum(({ splitBrain }) => splitBrain.staleWrites),
    staleBeyond: failing('stale-writes'),
    longest: outages.sort((a, b) => b.judgedMs - a.judgedMs)[0] ?? null,
    hasOpenOutage: results.some((result) => !result.interrupted && findRouteEnd(result) !== undefined),
    unmeasured: results.filter(
      ({ timings, writes, interrupted }) => writes.attempted > 0 && (interrupted || !timings.writeOutages),
    ).length,
  };
}

/** The time in which any of the runs went on, and the sum of their lengths. They differ if runs overlapped. */
export function sumDurations({ rows }: RunIndex): { elapsedMs: number; totalMs: number } {
  const runs = rows.map(({ result }) => ({ fromMs: Date.parse(result.startedAt), ms: result.durationMs }));
  let [elapsedMs, totalMs, endMs] = [0, 0, -Infinity];
  for (const { fromMs, ms } of runs.toSorted((a, b) => a.fromMs - b.fromMs)) {
    elapsedMs += ms - Math.min(ms, Math.max(0, endMs - fromMs));
    totalMs += ms;
    endMs = Math.max(endMs, fromMs + ms);
  }
  return { elapsedMs, totalMs };
}

/** Runs with the same versions on the same kind of machine. */
export interface Surroundings {
  versions: string;
  profile: string;
  machine: string;
  runs: number;
  /** Whether the machine kept up with these runs. */
  keptUp: string;
}

/** Versions and machines of all runs that count, most frequent first. */
export function surroundings(index: RunIndex): Surroundings[] {
  const groups = new Map<string, RunResult[]>();
  for (const { result } of index.rows) {
    const key = JSON.stringify([formatVersions(result.versions), result.profile, describeHost(result)]);
    groups.set(key, [...(groups.get(key) ?? []), result]);
  }
  return [...groups.values()]
    .flatMap((results) => {
      const [first] = results;
      if (!first) return [];
      const { versions, profile } = first;
      return [
        {
          versions: formatVersions(versions),
          profile,
          machine: describeHost(first),
          runs: results.length,
          keptUp: describeSaturation(results),
        },
      ];
    })
    .sort((a, b) => b.runs - a.runs);
}

const GIB = 1024 ** 3;

function describeHost({ host }: RunResult): string {
  if (!host) return 'unknown';
  const { name, cores, memoryBytes, architecture, docker } = host;
  const size = `${plural(cores, 'core')}, ${(memoryBytes / GIB).toFixed(1)} GiB`;
  return `${name === undefined ? '' : `${name}: `}${size}, ${architecture}, Docker ${docker}`;
}

function describeSaturation(results: readonly RunResult[]): string {
  const measured = results.flatMap(({ harness }) => harness.machine ?? []);
  if (measured.length === 0) return 'not measured';
  const saturated = measured.filter(({ spells }) => spells.length > 0);
  const unknown = measured.filter(({ doubtfulSpells = [] }) => doubtfulSpells.length > 0);
  if (saturated.length === 0) return unknown.length === 0 ? 'yes' : `unknown in ${plural(unknown.length, 'run')}`;
  const ms = saturated.flatMap(({ spells }) => spells).reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
  return `not in ${plural(saturated.length, 'run')}, for ${duration(ms)} in all`;
}

/** The start of the first run and the end of the last: "2026-01-01 12:00 UTC" or "2026-01-01 12:00 – 12:40 UTC". */
export function describeSpan(index: RunIndex): string {
  const campaigns = index.series.flatMap(({ points }) =>
    points.map(({ campaign }) => ({ ...campaign, durationMs: 0 })),
  );
  const times = [...index.rows.map(({ result }) => result), ...campaigns].flatMap(({ startedAt, durationMs }) => {
    const begin = Date.parse(startedAt);
    return Number.isNaN(begin) ? [] : [begin, begin + durationMs];
  });
  if (times.length === 0) return '';
  const format = (ms: number) => new Date(ms).toISOString().slice(0, 16).replace('T', ' ');
  const from = format(Math.min(...times));
  const to = format(Math.max(...times));
  const sameDay = from.slice(0, 10) === to.slice(0, 10);
  return from === to ? `${from} UTC` : `${from} – ${sameDay ? to.slice(11) : to} UTC`;
}

/** States how many earlier runs do not count, by verdict; empty if there are none. */
export function describeEarlier({ rows }: RunIndex): string {
  const earlier = rows.flatMap((row) => row.earlier);
  if (earlier.length === 0) return '';
  const counts = WORST_FIRST.flatMap((verdict) => {
    const many = earlier.filter(({ result }) => result.verdict === verdict).length;
    return many === 0 ? [] : [`${count(many)} ${verdict}`];
  });
  if (rows.some((row) => row.stands && row.earlier.length > 0)) return 'A failed run counts even if its repeat passed.';
  const verb = earlier.length === 1 ? 'does' : 'do';
  return (
    `Of several runs of a scenario with the same configuration, limits and versions, the newest counts: ${plural(earlier.length, 'earlier run')} ${verb} not ` +
    `(${counts.join(', ')}).`
  );
}
