import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { newCampaign } from '../../commands/campaign/new-campaign.js';
import { planCampaign } from '../../commands/campaign/plan.js';
import { planRound } from '../../commands/campaign/schedule.js';
import type { Campaign, Round } from '../../commands/campaign/campaign.js';
import { CampaignStore } from '../../commands/campaign/store.js';
import { Cleanup } from '../../core/cleanup.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { collectRounds, idOfCampaign } from '../../commands/campaign/queue/collect.js';
import { startQueueServer } from '../../commands/campaign/queue/queue-server.js';
import { recordResults } from '../../commands/campaign/queue/record-results.js';
import { RoundQueue } from '../../commands/campaign/queue/round-queue.js';
import { packRun } from '../../commands/campaign/queue/run-files.js';
import { findScenario } from '../../scenario/file/find.js';
import { loadToRun } from '../../scenario/file/to-run.js';
import { idealPerHour, limitsOf, simulateCampaign, STATEMENTS_PER_ROUND } from './queue-simulation.js';
import { markdownTable } from '../tables/readme-sections.js';

/**
 * How many workers a queue can serve: takes and delivers rounds as fast as it goes, without running any, and collects
 * the results. From these speeds it simulates campaigns with up to 1,000 workers. The clients and the server share this
 * machine, so a server of its own carries more. Usage: `npm run tool -- queue-load`.
 */
const CLIENTS = [1, 4, 16];
const ROUNDS = 600;
/** What a round of leader-kill takes on a stack that is there. */
const ROUND_S = 45;
/** Compressed, of leader-kill: the reports of a round that passed, and a whole run directory. */
const SIZES = { reports: 42_000, 'whole directory': 283_000 };
const SIMULATED = [1, 10, 100, 1000];
const SIMULATION_HEAD = [
  'each round sends',
  'workers',
  'rounds an hour',
  'of the ideal',
  'queue busy',
  'coordinator busy',
  'the first limit',
];

interface Measured {
  /** Rounds that the queue hands out and takes back in a second. */
  perSecond: number;
  collectMs: number;
}

const engine = await connectEngine();
const cleanup = new Cleanup();
const signal = new AbortController().signal;
try {
  const address = await startQueueServer(engine, cleanup, signal);
  const scenario = await loadToRun(await findScenario('leader-kill'), {});
  const cells = await planCampaign(() => Promise.resolve(scenario), []);
  const rows: string[][] = [];
  const simulated: string[][] = [];
  for (const [what, size] of Object.entries(SIZES)) {
    const measured: Measured[] = [];
    for (const count of CLIENTS) {
      const one = await withTemporaryFolder((folder) => measure(count, size, folder));
      const { perSecond, collectMs } = one;
      measured.push(one);
      const speeds = [perSecond.toFixed(0), (perSecond * ROUND_S).toFixed(0), `${collectMs.toFixed(1)} ms`];
      rows.push([what, String(count), ...speeds]);
      process.stderr.write(`${rows.at(-1)?.join('  ') ?? ''}\n`);
    }
    simulated.push(...simulate(what, measured));
  }
  const head = ['each round sends', 'clients', 'rounds a second', `workers, at ${ROUND_S} s a round`, 'to collect one'];
  process.stdout.write(`${markdownTable(head, rows)}\n\n${markdownTable(SIMULATION_HEAD, simulated)}\n`);

  async function measure(count: number, size: number, folder: string): Promise<Measured> {
    const campaign = newCampaign(scenario, cells, { runs: ROUNDS, seed: 1, dimensions: [] });
    const id = idOfCampaign(campaign);
    const coordinator = await RoundQueue.open(address, 'load');
    const queues = await Promise.all(Array.from({ length: count }, () => RoundQueue.open(address, 'load')));
    await coordinator.tables.addCampaign(id, { campaign, scenario: '', argument: '', keepAll: false });
    await coordinator.add(id, campaign);
    const files = await archiveOf(size, join(folder, 'run'));
    const startedAt = performance.now();
    await Promise.all(queues.map((queue) => workOff(queue, id, files)));
    const perSecond = (ROUNDS * 1000) / (performance.now() - startedAt);
    await Promise.all(queues.map((queue) => queue.close()));
    const collectMs = await collect(coordinator, campaign, folder);
    await coordinator.close();
    return { perSecond, collectMs };
  }
} finally {
  for (const left of await cleanup.close()) process.stderr.write(`not released: ${left}\n`);
}

/** A compressed run directory of this size. */
async function archiveOf(size: number, directory: string): Promise<Buffer> {
  await mkdir(directory);
  await writeFile(join(directory, 'report.html'), randomBytes(size));
  return packRun(directory);
}

/** Takes all results of a campaign from the queue, as its coordinator does. Returns the time for each, in ms. */
async function collect(queue: RoundQueue, campaign: Campaign, folder: string): Promise<number> {
  const results = recordResults(campaign, new CampaignStore(folder, campaign.scenario), () => undefined);
  const spread = { campaign, scenario: '', argument: '', isResumable: true, ...results };
  const silent = { notify: () => undefined, checkWorkers: () => undefined };
  const startedAt = performance.now();
  await collectRounds([spread], { queue, coordinator: 'load', keepAll: false, signal, ...silent });
  return (performance.now() - startedAt) / ROUNDS;
}

/** Rows of simulated campaigns, with the best speed of the queue and the worst of the coordinator. */
function simulate(what: string, measured: readonly Measured[]): string[][] {
  const capacities = {
    statementsPerSecond: STATEMENTS_PER_ROUND * Math.max(...measured.map(({ perSecond }) => perSecond)),
    collectMs: Math.max(...measured.map(({ collectMs }) => collectMs)),
  };
  const percent = (share: number) => `${(share * 100).toFixed(0)} %`;
  const { queue, collector } = limitsOf(capacities);
  const first = queue < collector ? 'the queue' : 'the coordinator';
  const limit = `${first}, from ${Math.min(queue, collector).toFixed(0)} workers on`;
  return SIMULATED.map((workers) => {
    const { roundsPerHour, queueBusy, collectorBusy } = simulateCampaign(workers, capacities);
    const shares = [roundsPerHour / idealPerHour(workers), queueBusy, collectorBusy].map(percent);
    return [what, String(workers), roundsPerHour.toFixed(0), ...shares, limit];
  });
}

async function workOff(queue: RoundQueue, id: string, files: Buffer): Promise<void> {
  for (let task = await queue.take(); task; task = await queue.take()) {
    const round: Round = {
      ...planRound({ seed: 1 }, task.round),
      loopOffsetMs: 0,
      sinceLoopMs: null,
      stack: 1,
      directory: '',
      startedAt: '',
      durationMs: 0,
      verdict: 'pass',
      cause: null,
      leftOut: null,
      leader: { before: null, after: null },
      writeOutageMs: 0,
      phases: {},
      writeOutagePredicted: null,
      lostWrites: 0,
      staleWrites: 0,
    };
    await queue.tables.addRound({ campaign: id, cell: task.cell, round, worker: 'load', files });
    await queue.finish(task);
  }
}
