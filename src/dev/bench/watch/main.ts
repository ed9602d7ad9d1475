import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Duration } from '../../../core/duration.js';
import { seededRandom } from '../../../core/random.js';
import { connectEngine } from '../../../infra/docker/engine.js';
import type { HistoryEvent } from '../../../history/events.js';
import { ensureImages } from '../../../infra/images/images.js';
import { runScenario } from '../../../run/run.js';
import { isFit, StackPool } from '../../../run/stack/stack-pool.js';
import { findScenario } from '../../../scenario/file/find.js';
import { loadToRun } from '../../../scenario/file/to-run.js';
import { resolveStack } from '../../../cluster/topology/resolve-stack.js';
import { markdownTable } from '../../tables/readme-sections.js';
import { COMPARED, compare, MOMENTS, reportOf, summaryOf, type Comparison } from './compare.js';
import { SOURCES, startWatcher, storedIn, type Watcher } from './watchers.js';

/**
 * Runs failovers with a `watch` beside them that knows only URLs, and compares what both measured.
 * Usage: `npm run tool -- watch-check` for 20 failovers. Add `--runs 5` for 5 more, or `--runs 0` for only the tables.
 */
const MIX = ['leader-kill', 'leader-stop', 'switchover', 'leader-network-loss', 'patroni-freeze'];
/**
 * Where ten clients come back at once, a new session takes up to a second on two cores, and the run and the watch get
 * theirs at different moments of it. The check compares the instruments, not the places in that queue.
 */
const POOL = { writers: 2, readers: 1 };
/** For each `watch` to start, and to see the cluster as it was. */
const STEADY = new Duration(10_000, '10s');
/** What the two may differ by in any phase. */
const LIMIT_MS = 100;

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '20' },
    out: { type: 'string', default: join('reports', 'watch-check') },
  },
});
const interrupted = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => interrupted.abort(new Error(name)));
if (Number(values.runs) > 0) await runAll(Number(values.runs), interrupted.signal);
printComparison();

async function runAll(count: number, signal: AbortSignal): Promise<void> {
  const engine = await connectEngine();
  const prepared = await Promise.all(
    MIX.map(async (name) => {
      const scenario = await loadToRun(await findScenario(name), {});
      scenario.steady = STEADY;
      scenario.load = { ...scenario.load, ...POOL };
      return { scenario, ...(await resolveStack(scenario.stack)) };
    }),
  );
  const images = await ensureImages(engine, { log: notify, signal });
  const stacks = new StackPool({ engine, images, signal }, notify);
  const random = seededRandom(1);
  try {
    for (let seed = 1; seed <= count && !signal.aborted; seed += 1) {
      const one = prepared[(seed - 1) % prepared.length];
      if (!one) break;
      const { cluster } = await stacks.ensure({ ...one, seed });
      // Not before: a stack is made ready for the next run once no client is left.
      let watcher: Promise<Watcher> | undefined;
      // One at a time: each takes CPU and new sessions from the cluster when a run measures its return.
      const source = SOURCES[seed % SOURCES.length] ?? 'dcs';
      const onEvent = (event: HistoryEvent) => {
        if (event.kind === 'phase' && event.phase === 'steady') watcher = startWatcher(cluster, values.out, source);
      };
      const shared = { engine, images, stacks, signal, out: values.out, keep: false, onEvent };
      const outcome = await runScenario({ ...one, ...shared, seed, loopShare: random() });
      await (await watcher)?.stop();
      const { scenario, verdict, headline } = outcome.result;
      notify(`${seed}/${count} ${scenario}: ${verdict}. ${headline}`);
      if (!isFit(outcome)) await stacks.replace();
    }
  } finally {
    await stacks.close();
  }
}

function printComparison(): void {
  const runs = MIX.flatMap((name) => storedIn(join(values.out, name)));
  const reports = SOURCES.flatMap((source) =>
    storedIn(join(values.out, source, 'watch')).map((report) => ({ ...report, source })),
  );
  const comparisons: Comparison[] = [];
  const rows = runs.map((run) => {
    const report = reportOf(run, reports);
    if (!report) return [run.startedAt, run.scenario, 'no report'];
    const comparison = compare(run, report);
    comparisons.push(comparison);
    const { phases, moments } = comparison;
    const differences = [...COMPARED.map((name) => phases[name]), ...MOMENTS.map((name) => moments[name])];
    return [run.startedAt, run.scenario, report.source, ...differences.map((ms) => ms?.toFixed(0) ?? '–')];
  });
  const summary = summaryOf(comparisons, LIMIT_MS).map(({ phase, compared, medianMs, worstMs, above, apart }) => {
    return [phase, ...[compared, medianMs, worstMs, above, apart].map((value) => value.toFixed(0))];
  });
  const tables = [
    markdownTable(['started', 'scenario', 'key by', ...COMPARED, ...MOMENTS], rows),
    markdownTable(['phase', 'compared', 'median', 'worst', `above ${LIMIT_MS} ms`, 'beyond both ranges'], summary),
  ];
  process.stdout.write(`\n${['What `watch` measured minus what the run measured, ms', ...tables].join('\n\n')}\n`);
}

function notify(text: string): void {
  process.stderr.write(`${text}\n`);
}
