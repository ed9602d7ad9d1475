import { randomUUID } from 'node:crypto';
import { Cleanup } from '../../../core/cleanup.js';
import { connectEngine, type Engine } from '../../../infra/docker/engine.js';
import { parseQueueUrl, type QueueAddress, urlForSwarm } from './address.js';
import { buildId } from './build-id.js';
import { collectRounds, type Spread } from './collect.js';
import { abandonedRuns, removeAbandoned } from './coordinators.js';
import { holdRound } from './hold.js';
import { startWorkers, type LocalWorkers } from './local-workers.js';
import { startQueueServer } from './queue-server.js';
import { RoundQueue } from './round-queue.js';
import { plural } from '../../../core/units.js';
import { provideImages, type ImageNeeds } from '../../../infra/setup/stack-images.js';
import { sweep } from '../../../run/stack/prepare-engine.js';
import { EnvironmentError } from '../../../core/errors.js';
import { imageName } from '../../../infra/images/build-context.js';
import { ensureWorkerImage } from '../../../infra/images/swarm-images.js';
import { startSwarmWorkers } from './swarm-workers.js';
import { passwordFor } from '../../../core/libpq/connection.js';
import type { SpreadOptions } from '../../request/parts.js';

export interface SpreadContext {
  /** The images of all rounds. */
  needs: readonly ImageNeeds[];
  signal: AbortSignal;
  log: (line: string) => void;
}

/** Has the missing rounds of campaigns run, and takes their results. @throws as collectRounds */
export type Collect = (spread: readonly Spread[]) => Promise<void>;

interface SwarmStart extends SpreadContext {
  /** The queue, if it was given. */
  given: QueueAddress | null;
  flags: readonly string[];
  cleanup: Cleanup;
}

/**
 * Calls `use` with workers that wait for rounds, and ends those that it started afterwards.
 * @throws EnvironmentError without a queue, an engine or a Swarm, and the errors of `use`.
 */
export async function withWorkers<T>(
  { workers = 0, swarm = false, queue: url, keepAll = false, allowCommands }: SpreadOptions,
  { needs, signal, log }: SpreadContext,
  use: (collect: Collect, retireWorker: () => void) => Promise<T>,
): Promise<T> {
  const given = url === undefined ? null : parseQueueUrl(url);
  const cleanup = new Cleanup();
  // Only this command can fill a queue of its own, so its workers may do what it may do itself.
  const flags = allowCommands || (!given && !swarm) ? ['--allow-commands'] : [];
  const coordinator = randomUUID();
  const connect = async () => {
    const engine = await connectEngine();
    await sweep(engine, log);
    cleanup.add('the stacks of killed workers', () => sweep(engine, log));
    return engine;
  };
  let local: LocalWorkers | undefined;
  const startLocal = async () => {
    if (given && workers === 0) return { address: given, checkWorkers: () => undefined };
    const engine = await connect();
    // Before the first run: a build by one worker would disturb the run of another.
    await provideImages(engine, needs, { log, signal });
    const address = given ?? (await startQueueServer(engine, cleanup, signal));
    local = startWorkers({ count: workers, flags }, address, cleanup, log);
    // At a queue that was given, others may go on.
    return { address, checkWorkers: given ? () => undefined : local.check };
  };
  try {
    // First, so that no worker begins with the rounds of a killed command.
    const opened = given && (await openShared(given, coordinator, cleanup, { signal, log }));
    const { address, checkWorkers } = swarm
      ? await startInSwarm(await connect(), { needs, given, flags, cleanup, signal, log })
      : await startLocal();
    const queue = opened ?? (await openQueue(address, cleanup));
    // On this machine nothing has to be sent far.
    const isWhole = keepAll || (given === null && !swarm);
    const options = { queue, coordinator, keepAll: isWhole, signal, notify: log, checkWorkers };
    return await use(
      (spread) => collectRounds(spread, options),
      () => (given ? undefined : local?.retireOne()),
    );
  } finally {
    for (const left of await cleanup.close()) log(`not released: ${left}`);
  }
}

async function openQueue(address: QueueAddress, cleanup: Cleanup): Promise<RoundQueue> {
  const queue = await RoundQueue.open(address, buildId());
  cleanup.add('the session at the queue', () => queue.close());
  return queue;
}

/** Opens a queue that other commands use too. They see that this one lives, and it removes what killed ones left. */
async function openShared(
  address: QueueAddress,
  coordinator: string,
  cleanup: Cleanup,
  { signal, log }: Pick<SpreadContext, 'signal' | 'log'>,
): Promise<RoundQueue> {
  const queue = await openQueue(address, cleanup);
  cleanup.add('the lock of this command', holdRound(address, coordinator));
  const removed = await removeAbandoned(queue, () => abandonedRuns(address), { signal });
  if (removed > 0) log(`removed from the queue what a killed command had left: ${plural(removed, 'run')}`);
  return queue;
}

/**
 * Starts workers on all nodes of the Swarm that the engine manages, and a queue that they reach if none was given.
 * @throws EnvironmentError `NO_SWARM`, or as startQueueServer and startSwarmWorkers
 */
async function startInSwarm(engine: Engine, { needs, given, flags, cleanup, signal, log }: SwarmStart) {
  const host = swarmAddressOf(engine);
  const { ready, tag } = await provideImages(engine, needs, { log, signal });
  const worker = await ensureWorkerImage(engine, { log, signal });
  const address = given ?? (await startQueueServer(engine, cleanup, signal, { host, bindAddress: host }));
  const images = [worker, ...ready.map((target) => imageName(target, tag))];
  const queue = { url: urlForSwarm(address), password: passwordFor(address.connection, address.connection.hosts[0]) };
  return { address, checkWorkers: await startSwarmWorkers(engine, { images, queue, flags }, cleanup, log) };
}

function swarmAddressOf({ swarmAddress, url, product, isRootless }: Engine): string {
  if (swarmAddress !== null) return swarmAddress;
  throw new EnvironmentError(`the engine at ${url} manages no Swarm`, {
    code: 'NO_SWARM',
    hint:
      product === 'Podman' || isRootless
        ? 'A Swarm needs Docker as root. Set DOCKER_HOST to a manager, or use --workers without --swarm.'
        : 'Run "docker swarm init" there, or set DOCKER_HOST to a manager. To try it here: patroni-chaos swarm',
  });
}
