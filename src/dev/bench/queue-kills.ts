import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readCampaignDirectory } from '../../campaign/store.js';
import { Cleanup } from '../../core/cleanup.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import { sleep } from '../../core/wait.js';
import { connectEngine } from '../../docker/engine.js';
import { startQueueServer } from '../../campaign/queue/queue-server.js';
import { smallScenario, startCli, withTrialSwarm } from './queue-cli.js';

/**
 * Kills workers of a campaign with SIGKILL, one after another, and counts the results: each round has to be there once.
 * Usage: `npm run queue-kills` for 60 rounds and 20 kills of two workers on this machine; with `-- --swarm`, of those
 * on the three engines of a trial Swarm.
 */
const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '60' },
    kills: { type: 'string', default: '20' },
    workers: { type: 'string', default: '2' },
    swarm: { type: 'boolean', default: false },
    out: { type: 'string', default: join('reports', 'queue-kills') },
  },
});
/** Between two kills: a stack comes up in less, so that the others have something to lose, too. */
const PAUSE_MS = 20_000;
const ENGINES = 3;
const WORKERS = { label: ['com.docker.swarm.service.name=patroni-chaos-workers'] };

const say = (line: string) => void process.stdout.write(`${line}\n`);
await withTemporaryFolder(async (folder) => {
  const scenario = await smallScenario('leader-restart', folder, { writers: 4, readers: 2 });
  const request = ['campaign', scenario, '--runs', values.rounds, '--seed', '1', '--out', values.out];
  const killed = await (values.swarm ? killInSwarm(request) : killHere(request));
  const { cells } = await readCampaignDirectory(join(values.out, 'leader-restart', 'campaigns', 'latest'));
  const seeds = cells.flatMap(({ rounds }) => rounds.map(({ seed }) => seed));
  say(`${killed} kills: ${seeds.length} results, ${seeds.length - new Set(seeds).size} of them doubled`);
});

/** Kills workers that it starts itself, and starts others. */
async function killHere(request: readonly string[]): Promise<number> {
  const cleanup = new Cleanup();
  try {
    const { url, connection } = await startQueueServer(await connectEngine(), cleanup, new AbortController().signal);
    const start = (...args: string[]) => startCli([...args, '--queue', url], { PGPASSWORD: connection.password ?? '' });
    const workers = Array.from({ length: Number(values.workers) }, () => start('worker'));
    cleanup.add('the workers', async () => {
      for (const worker of workers) worker.kill('SIGTERM');
      await Promise.all(workers);
    });
    return await killDuring(start(...request), workers.length, (index) => {
      workers[index]?.kill('SIGKILL');
      workers[index] = start('worker');
      return Promise.resolve(true);
    });
  } finally {
    for (const left of await cleanup.close()) say(`not released: ${left}`);
  }
}

/** Kills the containers of workers, which Swarm starts again. */
function killInSwarm(request: readonly string[]): Promise<number> {
  return withTrialSwarm(ENGINES, async (nodes) => {
    const engines = await Promise.all(nodes.map((DOCKER_HOST) => connectEngine({ DOCKER_HOST })));
    const campaign = startCli([...request, '--swarm'], { DOCKER_HOST: nodes[0] ?? '' });
    return killDuring(campaign, ENGINES, async (index) => {
      const docker = engines[index]?.docker;
      const [worker] = (await docker?.listContainers({ filters: WORKERS })) ?? [];
      if (worker) await docker?.getContainer(worker.Id).kill();
      return worker !== undefined;
    });
  });
}

/** Calls `kill` with each worker in turn until the campaign is over. Returns how often it found one to kill. */
async function killDuring(
  campaign: ReturnType<typeof startCli>,
  workers: number,
  kill: (index: number) => Promise<boolean>,
): Promise<number> {
  campaign.stderr.pipe(process.stderr);
  // A worker that is killed while it measures its host begins that again: it would run no round between the kills.
  if (values.swarm) await firstResult(campaign);
  const over = new AbortController();
  void campaign.then(() => over.abort());
  let killed = 0;
  for (let turn = 0; killed < Number(values.kills); turn += 1) {
    await sleep(PAUSE_MS, over.signal).catch(() => undefined);
    if (over.signal.aborted) break;
    if (!(await kill(turn % workers))) continue;
    killed += 1;
    say(`killed worker ${(turn % workers) + 1}, ${killed} kills`);
  }
  await campaign;
  return killed;
}

/** Resolves with the first result of a campaign, or with its end. */
async function firstResult(campaign: ReturnType<typeof startCli>): Promise<void> {
  const result = new Promise<void>((resolve) => {
    campaign.stderr.on('data', (text: Buffer) => {
      if (/^\[ *\d+\/\d+\] /m.test(text.toString())) resolve();
    });
  });
  await Promise.race([result, campaign]);
}
