import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { formatInterval, signed } from '../../../campaign/format-measures.js';
import { leftOutBecause, planRound } from '../../../campaign/round.js';
import { shiftOf } from '../../../campaign/stats/shift.js';
import { Cleanup } from '../../../core/cleanup.js';
import { raiseOwnPriority } from '../../../core/priority.js';
import { connectEngine, type Engine } from '../../../docker/engine.js';
import { ensureImages } from '../../../images/images.js';
import { formatCount, formatOutage } from '../../../report/format.js';
import { sweepKilledRuns } from '../../../run/killed-runs.js';
import { runScenario } from '../../../run/run.js';
import { isFit, StackPool } from '../../../run/stack-pool.js';
import { startStack } from '../../../run/start-stack.js';
import { findScenario } from '../../../scenario/find.js';
import { loadToRun } from '../../../scenario/to-run.js';
import { resolveStack } from '../../../topology/resolve-stack.js';
import { median } from '../median.js';
import { joinEngines } from './join-engines.js';
import { startSpread } from './start-spread.js';
import { connectNodes, startSwarm } from './swarm.js';

/**
 * Compares the write outage of leader-kill on one bridge with that on an overlay network over the three engines of a
 * trial Swarm. The two stacks take turns, with the same seeds. Usage: `npm run overlay`. `-- --runs 20` is for more
 * rounds. `-- --manager "$(npx patroni-chaos swarm 3)"` uses a Swarm that is up, and leaves it.
 */
const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '8' },
    seed: { type: 'string', default: '1' },
    manager: { type: 'string' },
    out: { type: 'string', default: join('reports', 'overlay') },
  },
});

/** A stack, and how long writes were down on it in each round that counts. */
interface Side {
  name: string;
  engine: Engine;
  stacks: StackPool;
  outagesMs: number[];
}

const say = (line: string) => void process.stdout.write(`${line}\n`);
const stop = new AbortController();
const { signal } = stop;
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => stop.abort(new Error(name)));
const cleanup = new Cleanup();
const engine = await connectEngine();
const images = await ensureImages(engine, { log: say, signal });
await sweepKilledRuns(engine);
try {
  const nodes = await connectNodes(values.manager ?? (await startSwarm(cleanup)));
  const bridge = sideOf('bridge', engine, startStack);
  const overlay = sideOf('overlay', joinEngines(nodes), startSpread(nodes));
  await measure([bridge, overlay]);
  const shift = shiftOf([{ before: bridge.outagesMs, after: overlay.outagesMs }]);
  if (shift) say(`overlay against bridge: ${signed(shift.estimate)} (95 % CI ${formatInterval(shift.interval)})`);
} finally {
  for (const left of await cleanup.close()) say(`not released: ${left}`);
}
// A timer left behind by a library must not keep the process alive.
process.exit(0);

function sideOf(name: string, on: Engine, start: typeof startStack): Side {
  const stacks = new StackPool({ engine: on, images, signal }, say, start);
  cleanup.add(`the stack on the ${name}`, () => stacks.close());
  return { name, engine: on, stacks, outagesMs: [] };
}

async function measure(sides: readonly Side[]): Promise<void> {
  const scenario = await loadToRun(await findScenario('leader-kill'), {});
  const stack = await resolveStack(scenario.stack);
  raiseOwnPriority();
  for (let round = 1; round <= Number(values.runs); round += 1) {
    const { seed, loopShare } = planRound(Number(values.seed), round);
    // Before the first fault, so that no stack comes up while the other one is measured.
    for (const { stacks } of sides) await stacks.ensure({ ...stack, seed });
    for (const { name, engine: on, stacks, outagesMs } of sides) {
      const shared = { ...stack, engine: on, images, stacks, signal, keep: false };
      const outcome = await runScenario({ scenario, ...shared, seed, loopShare, out: join(values.out, name) });
      signal.throwIfAborted();
      const { writeOutageMs } = outcome.result.timings;
      const leftOut = leftOutBecause(outcome.result);
      if (leftOut === null && writeOutageMs !== null) outagesMs.push(writeOutageMs);
      say(`round ${round}, ${name}: ${leftOut ?? formatOutage(writeOutageMs)}`);
      if (!isFit(outcome)) await stacks.replace();
    }
  }
  for (const { name, outagesMs } of sides) {
    const middle = outagesMs.length === 0 ? null : median(outagesMs);
    say(`${name}: ${formatOutage(middle)} in the median of ${formatCount(outagesMs.length, 'round')}`);
  }
}
