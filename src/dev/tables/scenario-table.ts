import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scenariosDirectory } from '../../core/paths.js';
import { formatDuration, plural } from '../../core/units.js';
import { findFault } from '../../scenario/faults/registry.js';
import { durationOf } from '../../core/interval.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { upgradeResult, type StoredResult } from '../../verdict/report/upgrade-result.js';
import { formatWriteOutages } from '../../verdict/report/format.js';
import { fileOfScenario, loadScenarios } from '../../scenario/file/find.js';
import { median } from '../../core/median.js';
import { markdownTable } from './readme-sections.js';
import { storedRows, subjectOf, writeSubject } from './subject-sections.js';
import { writeSections } from './write-page.js';
import { derivedSections } from './derived-sections.js';
import { describeExpected } from './expected-cells.js';
import { scenarioLink } from './scenario-link.js';

/**
 * Writes the tables of scenarios in docs/reference/results.md, and all derived sections. A scenario without a run keeps its row,
 * or gets one with what its file expects. Also writes durations.json, by which the suite distributes scenarios.
 * Usage: `npm run tool -- table DIR`.
 */
const out = process.argv[2] ?? 'reports/ci/catalogue';
const DURATIONS = join(scenariosDirectory(), 'tests', 'support', 'durations.json');
const HEAD = ['scenario', 'write outage', 'leader', 'then'];
/** A scenario's duration is the median of this many runs: one in five may wait for a minute where the others do not. */
const LAST_RUNS = 5;
/** A replica that streams again faster than this had never stopped. */
const NOTICEABLE_MS = 50;

const ENDS_WITH_FAULT = ', ends with the fault';

/** Descriptions of the values in run.json. */
const MEANS: Readonly<Record<string, string>> = {
  rewind: 'back by pg_rewind',
  restart: 'back without rewind',
  basebackup: 'back by base backup',
};

/** The bugs of the track record have a table of their own. */
const found = (await loadScenarios(scenariosDirectory())).filter(({ scenario }) => !scenario.bug);
const measured = found.map(({ scenario }) => {
  const { name, tags } = scenario;
  const planted = tags.includes('planted');
  return { name, planted, runs: newestFirst(join(out, name), planted ? 'fail' : 'pass') };
});
const before = storedRows();
const rows = measured.map(({ name, planted, runs: [result] }) => {
  const file = fileOfScenario(name) ?? name;
  const cells = result
    ? [outagesOf(result), leaderOf(result), findingsOf(result, planted)]
    : (before.get(name)?.slice(1) ?? describeExpected(readFileSync(file, 'utf8')));
  const subject = subjectOf(file);
  return { subject, cells: [scenarioLink(name), ...cells] };
});
const durations = measured.flatMap(({ name, runs }) => {
  const lastMs = runs.slice(0, LAST_RUNS).map(({ durationMs }) => durationMs);
  return lastMs.length > 0 ? [[name, Math.round(median(lastMs) / 1000)]] : [];
});
const stored = JSON.parse(readFileSync(DURATIONS, 'utf8')) as Record<string, number>;
writeFileSync(DURATIONS, `${JSON.stringify({ ...stored, ...Object.fromEntries(durations) }, null, 2)}\n`);
for (const subject of new Set(rows.map((row) => row.subject))) {
  const own = rows.filter((row) => row.subject === subject).map(({ cells }) => cells);
  await writeSubject(subject, markdownTable(HEAD, own));
}
for (const [page, sections] of Object.entries(derivedSections())) await writeSections(page, sections);
process.stdout.write(
  `docs/reference/results.md: ${measured.filter(({ runs }) => runs.length > 0).length} of ${rows.length} rows anew\n`,
);

/** Runs with the given verdict, newest first. */
function newestFirst(directory: string, wanted: RunResult['verdict']): RunResult[] {
  const runs = existsSync(directory)
    ? readdirSync(directory)
        .filter((name) => name !== 'latest')
        .sort()
        .reverse()
    : [];
  const results = runs
    .map((run) => join(directory, run, 'run.json'))
    .filter((file) => existsSync(file))
    .map((file) => upgradeResult(JSON.parse(readFileSync(file, 'utf8')) as StoredResult));
  return results.filter(({ verdict }) => verdict === wanted);
}

/** The write outages; marked if the longest lasted until its fault was healed, and so says how long the fault did. */
function outagesOf(result: RunResult): string {
  const { writeOutage: longest } = result.timings;
  const isHealedWithin = result.faults.some(({ fault, effectiveAtMs, healingAtMs, healedAtMs }) => {
    if (!longest || findFault(fault)?.returnsFrom === 'injection' || effectiveAtMs === null || healedAtMs === null)
      return false;
    // Writes can be back before the heal has been proven, as when a disk is thawed.
    const isWithin = healedAtMs > longest.fromMs && (healingAtMs ?? healedAtMs) <= longest.toMs;
    return isWithin && 2 * (healedAtMs - effectiveAtMs) > durationOf(longest);
  });
  const busy = result.timings.isMachineBusy ? ' (busy)' : '';
  return `${formatWriteOutages(result)}${isHealedWithin ? ENDS_WITH_FAULT : ''}${busy}`;
}

function leaderOf({ leader: { before, after, timelineBefore, timelineAfter }, failovers }: RunResult): string {
  if (failovers.length > 1) return `${before === after ? 'stays' : 'changes'}, after ${failovers.length} failovers`;
  if (before !== after) return 'changes';
  return timelineBefore === timelineAfter ? 'stays' : 'stays, new timeline';
}

function findingsOf(result: RunResult, planted: boolean): string {
  const { writes, splitBrain, misroutes, rejoin, verdict } = result;
  const means = rejoin.ms === null || rejoin.ms < NOTICEABLE_MS ? undefined : MEANS[rejoin.means];
  return [
    ...(planted ? [`**${verdict}**, as it must`] : []),
    ...(writes.lost > 0 ? [`${plural(writes.lost, 'acknowledged write')} lost`] : []),
    ...(splitBrain.staleWrites > 0
      ? [
          `**${plural(splitBrain.staleWrites, 'stale write')}**` +
            (splitBrain.dualWritableMs > 0
              ? ` for ${formatDuration(splitBrain.dualWritableMs)} with two nodes writable`
              : ''),
        ]
      : []),
    ...(misroutes.writeSessionsOnReplica > 0
      ? [`${plural(misroutes.writeSessionsOnReplica, 'write session')} on replicas`]
      : []),
    ...(means === undefined || rejoin.ms === null ? [] : [`${means} in ${formatDuration(rejoin.ms)}`]),
  ].join(', ');
}
