import { mkdir, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { HostFacts, Campaign, Round } from '../campaign.js';
import { planStored } from '../plan.js';
import { roundFrom, roundJob, type RoundContext } from '../round-job.js';
import { CampaignStore } from '../store.js';
import { asChaosError, messageOf, BaselineError, NotPossibleError, type ChaosError } from '../../../core/errors.js';
import { timeout } from '../../../core/timeouts.js';
import { sleep, waitFor } from '../../../core/wait.js';
import type { Engine } from '../../../infra/docker/engine.js';
import type { StackImages } from '../../../infra/images/images.js';
import { makeRunDirectory } from '../../../run/output/directory.js';
import { noteCellNames } from '../../../run/output/find-round.js';
import { writeReports } from '../../../run/output/reports.js';
import type { RunOutcome } from '../../../run/run.js';
import { LocalExecutor } from '../../../run/jobs/local.js';
import { provideImages } from '../../../infra/setup/stack-images.js';
import { runImageNeeds } from '../../../run/stack/image-needs.js';
import { isForOneHost, type QueueAddress } from './address.js';
import { countsForRoutes } from '../route-analysis.js';
import { openBriefView } from '../../../run/jobs/brief-view.js';
import { holdRound } from './hold.js';
import { measureHost } from './measure-host.js';
import type { RoundQueue, Task } from './round-queue.js';
import { packRun } from './run-files.js';
import type { StoredCampaign } from './tables.js';
import { parseScenario } from '../../../scenario/file/load.js';
import { writeScenario } from '../../../run/output/write-scenario.js';

export interface WorkerOptions {
  queue: RoundQueue;
  address: QueueAddress;
  engine: Engine;
  /** For the run directories of its rounds, until they are delivered. */
  out: string;
  /** Ends after this time without work, in ms. */
  idleMs: number;
  /** Without it, a round with `sql` or `exec` steps is skipped. Nothing in the queue can set it. */
  allowCommands?: boolean | undefined;
  signal: AbortSignal;
  log: (line: string) => void;
  /** Gets the lines about long waits, and about the loading of data. */
  announce?: (line: string) => void;
}

/** Between two looks into an empty queue, and between two attempts to deliver a result. */
const LOOK_MS = 2000;
/** An idle stack goes after this time: it would take cores from the runs of other workers. */
const IDLE_STACK_MS = 10_000;
/** For a restart of the queue's database. One question may hang for a minute of it. */
const RESTART_MS = 180_000;
/** Rounds in a row that could not be run: this host is not able to. */
const MOST_ERRORS = 3;
/** A round that could not begin is offered to other workers this often. */
const MOST_RETURNS = 2;
/** After a round that could not be run or measured here, so that hosts which can get the next ones. */
const REST_MS = 30_000;
/** A job that must not share a stack says so in its scenario. */
const SHARING = { reuseStacks: true };

/** A campaign that this worker takes part in. */
interface Joined extends RoundContext, StoredCampaign {
  id: string;
  images: StackImages;
  /** What this host has measured of itself; absent before, and where there is nothing to compare. */
  hostFacts?: HostFacts | undefined;
}

/** What a worker does after a round. */
interface AfterRound {
  /** The error that the round ended with. */
  failure: ChaosError | null;
  /** Another worker runs it: this host may be the cause. */
  isGivenBack: boolean;
  /** It counts among the errors after which a worker ends. */
  isOfHost: boolean;
  restMs: number;
}

/**
 * Runs rounds until the queue has been empty for a while. Returns how many.
 * @throws InterruptedError once the current round was given back; the last error of a host that can run none.
 */
export async function work(options: WorkerOptions): Promise<number> {
  const { queue, address, engine, idleMs, allowCommands = false, signal, log } = options;
  let [made, errors, busyAt] = [0, 0, performance.now()];
  let joined: Joined | null = null;
  // One for all campaigns and jobs, so that they can share its stack.
  let executor: LocalExecutor | undefined;
  const givenBack = new Set<string>();
  try {
    for (;;) {
      signal.throwIfAborted();
      const task = await take(options);
      if (!task) {
        await queue.takeFromTheDead().catch(() => undefined);
        if (performance.now() - busyAt > idleMs) return made;
        if (performance.now() - busyAt > IDLE_STACK_MS) await executor?.releaseStack();
        await sleep(LOOK_MS, signal);
        continue;
      }
      // Before anything else: images may have to be built first.
      const release = holdRound(address, task.id);
      let after: AfterRound = { failure: null, isGivenBack: false, isOfHost: false, restMs: 0 };
      try {
        if (joined?.id !== task.campaign) joined = await joinCampaign(task, options);
        if (joined) {
          executor ??= new LocalExecutor(
            { engine, images: joined.images, project: null, signal, log },
            { ...SHARING, allowCommands, isQueued: true },
          );
          after = await runTask(task, joined, executor, options);
        }
      } catch (error) {
        after = afterNoResult(asChaosError(error), task, givenBack.has(task.id));
        givenBack.add(task.id);
        const isGivenBack = after.isGivenBack || signal.aborted;
        const reason = messageOf(error);
        await (isGivenBack ? queue.giveBack(task, reason) : queue.giveUp(task, reason)).catch(() => undefined);
        signal.throwIfAborted();
      } finally {
        await release();
      }
      busyAt = performance.now();
      const { failure, restMs } = after;
      if (failure) log(`error: ${failure.message}`);
      else made += 1;
      errors = errorsInARow(errors, after);
      if (failure && errors >= MOST_ERRORS) throw failure;
      await sleep(restMs, signal);
    }
  } finally {
    await executor?.close();
  }
}

/** The next round; null if there is none. The queue may be away for a moment, as while its database restarts. */
function take({ queue, signal }: WorkerOptions): Promise<Task | null> {
  const look = async () => ({ done: true as const, value: await queue.take() });
  return waitFor(look, { what: 'the queue', timeoutMs: RESTART_MS, intervalMs: LOOK_MS, signal });
}

/** Null for a round of a campaign that is over. */
async function joinCampaign(task: Task, { queue, engine, out, signal, log }: WorkerOptions): Promise<Joined | null> {
  const stored = await queue.tables.campaign(task.campaign);
  if (!stored) {
    await queue.finish(task);
    return null;
  }
  const { campaign, argument } = stored;
  const store = new CampaignStore(join(out, task.campaign), argument);
  await mkdir(store.path, { recursive: true });
  const { scenario } = await parseScenario(stored.scenario, store.file('scenario.yaml'));
  await writeScenario(store, scenario);
  // A single job and a repeat come as a campaign of one round, whose number means nothing.
  if (campaign.runs > 1) await noteCellNames(store.path, campaign.cells);
  const cells = await planStored(campaign, scenario, store.file('scenario.yaml'));
  const images = await provideImages(engine, runImageNeeds(cells), { log, signal });
  return { ...stored, id: task.campaign, cells, store, images };
}

/**
 * What this host measures of itself before its first round of a campaign. Undefined where there is nothing to compare:
 * in campaigns of one round, and where all workers share one host.
 * @throws the error of a baseline round: this host cannot run rounds, and none is spent to find that out.
 */
async function hostFactsFor(
  joined: Joined,
  executor: LocalExecutor,
  options: WorkerOptions,
): Promise<HostFacts | undefined> {
  const { queue, address, engine, signal, log } = options;
  const { id, campaign, store } = joined;
  if (campaign.runs === 1 || isForOneHost(address, engine)) return undefined;
  const known = await queue.tables.hostFacts(id, hostname());
  if (known) return known;
  log(`measuring this host before its first round of ${campaign.scenario}`);
  const facts = await measureHost(engine, async (number) => {
    const job = roundJob(joined, 0, number);
    const outcome = await executor.run(job);
    const round = await roundFrom(job, outcome, store);
    await rm(store.file(round.directory), { recursive: true, force: true });
    if (outcome.failure && !isOfOneRound(outcome.failure)) throw outcome.failure;
    return round;
  });
  await send(() => queue.tables.addHostFacts(id, facts), signal);
  return facts;
}

/** Runs a round and delivers it. */
async function runTask(
  task: Task,
  joined: Joined,
  executor: LocalExecutor,
  options: WorkerOptions,
): Promise<AfterRound> {
  const { queue, signal, log, announce = log } = options;
  const { campaign, store, keepAll, job: single } = joined;
  joined.hostFacts ??= await hostFactsFor(joined, executor, options);
  const own = single && { loopShare: single.loopShare, reproduce: single.reproduce, isRepeatedByCaller: false };
  const job = { ...roundJob(joined, task.cell, task.round), ...own };
  const outcome = await executor.run(job, () => openBriefView(job, announce, log));
  signal.throwIfAborted();
  const { directory } = outcome;
  const round = await roundFrom(job, outcome, store);
  // This worker's later rounds take their load from it.
  campaign.cells[task.cell]?.rounds.push(round);
  const isOdd = round.verdict !== 'pass' || round.leftOut !== null;
  if (!keepAll && !isOdd) await keepReports(directory, outcome, job.reproduce);
  const { versions } = outcome.result;
  // Empty where the run ended before it had a stack.
  const known = versions.patroni ? { versions } : {};
  const delivery = {
    campaign: task.campaign,
    cell: task.cell,
    round: { ...round, ...known, hostFacts: joined.hostFacts },
    worker: hostname(),
    files: await packRun(directory),
  };
  await send(async () => {
    await queue.tables.addRound(delivery);
    await queue.finish(task);
  }, signal);
  await rm(directory, { recursive: true, force: true });
  return afterRound(outcome.failure, round, campaign);
}

/** Leaves only the reports of a run, which then have no links to the other files. */
async function keepReports(directory: string, { result, events }: RunOutcome, reproduce?: string): Promise<void> {
  await rm(directory, { recursive: true });
  await writeReports(makeRunDirectory(directory), result, events, reproduce);
}

/** The queue may be away for a while: a result is not thrown away for that. */
async function send(what: () => Promise<void>, signal: AbortSignal): Promise<void> {
  const attempt = async () => {
    await what();
    return { done: true as const, value: undefined };
  };
  await waitFor(attempt, { what: 'the queue', timeoutMs: timeout('queueBack'), intervalMs: LOOK_MS, signal });
}

/** Whether an error says nothing of the next round: a scenario that is skipped or inconclusive. */
function isOfOneRound(failure: ChaosError): boolean {
  return failure instanceof NotPossibleError || failure instanceof BaselineError;
}

/** What follows from a round that was run to its end, or to an error. Either is its result. */
export function afterRound(
  failure: ChaosError | null,
  round: Pick<Round, 'leftOut'>,
  { runs }: Pick<Campaign, 'runs'>,
): AfterRound {
  // Single jobs differ in their scenarios: the error of one says nothing of the next.
  const isOfHost = runs > 1 && failure !== null && !isOfOneRound(failure);
  const isUnmeasured = runs > 1 && !countsForRoutes(round);
  return { failure, isGivenBack: false, isOfHost, restMs: isUnmeasured ? REST_MS : 0 };
}

/**
 * What follows from an error that left no result, as where no image was built. A round that is not given back has failed
 * for all workers: `isOwn`, that this one has given it back before, proves nothing about others.
 */
export function afterNoResult(failure: ChaosError, { retries }: Pick<Task, 'retries'>, isOwn: boolean): AfterRound {
  const isGivenBack = retries < MOST_RETURNS || isOwn;
  return { failure, isGivenBack, isOfHost: !isOfOneRound(failure), restMs: REST_MS };
}

/** The errors of this host in a row, after another round. That of a single job neither counts nor resets them. */
export function errorsInARow(before: number, { failure, isOfHost }: Pick<AfterRound, 'failure' | 'isOfHost'>): number {
  if (isOfHost) return before + 1;
  return failure === null || isOfOneRound(failure) ? 0 : before;
}
