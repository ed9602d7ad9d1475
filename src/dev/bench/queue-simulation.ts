import { seededRandom } from '../../core/random.js';

/** What the two parts can do that all workers of a campaign share; measured by `npm run tool -- queue-load`. */
interface Capacities {
  /** Statements that the database of the queue answers in a second, with the archives of the results. */
  statementsPerSecond: number;
  /** How long the coordinator takes to fetch a result and to put it into the campaign's directory. */
  collectMs: number;
}

interface Simulated {
  roundsPerHour: number;
  /** The shares of the time for which the database and the coordinator were busy. */
  queueBusy: number;
  collectorBusy: number;
}

/** What a round of leader-kill takes, ± 10 %. */
const ROUND_MS = 55_000;
/** As in queue/worker.ts. */
const LOOK_MS = 2000;
const ROUNDS_EACH = 20;
/** Of a worker: to take a round; to deliver it, and say that it is finished; to look at an empty queue. */
const STATEMENTS = { take: 1, deliver: 2, look: 2 };
export const STATEMENTS_PER_ROUND = STATEMENTS.take + STATEMENTS.deliver;

/** Rounds an hour if no worker ever waited. */
export function idealPerHour(workers: number): number {
  return (workers * 3_600_000) / ROUND_MS;
}

/** The number of workers from which on a part is always busy. */
export function limitsOf({ statementsPerSecond, collectMs }: Capacities): { queue: number; collector: number } {
  const queueMs = (STATEMENTS_PER_ROUND * 1000) / statementsPerSecond;
  return { queue: ROUND_MS / queueMs, collector: ROUND_MS / collectMs };
}

/** A campaign of 20 rounds for each worker, in simulated time. Database and coordinator do one thing after another. */
export function simulateCampaign(workers: number, { statementsPerSecond, collectMs }: Capacities): Simulated {
  const random = seededRandom(workers);
  const rounds = workers * ROUNDS_EACH;
  /** When each worker does something next. They do not start at the same moment. */
  const next = Array.from({ length: workers }, () => random() * LOOK_MS);
  const hasRound = new Set<number>();
  let [left, collected, statements, queueFreeAt, collectorFreeAt] = [rounds, 0, 0, 0, 0];
  /** Returns when the database has answered. */
  const ask = (atMs: number, count: number) => {
    statements += count;
    queueFreeAt = Math.max(queueFreeAt, atMs) + (count * 1000) / statementsPerSecond;
    return queueFreeAt;
  };
  while (collected < rounds) {
    const worker = earliest(next);
    const nowMs = next[worker] ?? 0;
    if (hasRound.delete(worker)) {
      const deliveredAt = ask(nowMs, STATEMENTS.deliver);
      next[worker] = deliveredAt;
      collectorFreeAt = Math.max(collectorFreeAt, deliveredAt) + collectMs;
      collected += 1;
    } else if (left > 0) {
      next[worker] = ask(nowMs, STATEMENTS.take) + ROUND_MS * (0.9 + 0.2 * random());
      hasRound.add(worker);
      left -= 1;
    } else next[worker] = ask(nowMs, STATEMENTS.look) + LOOK_MS;
  }
  return {
    roundsPerHour: (rounds * 3_600_000) / collectorFreeAt,
    queueBusy: (statements * 1000) / statementsPerSecond / collectorFreeAt,
    collectorBusy: (rounds * collectMs) / collectorFreeAt,
  };
}

/** The index of the smallest value. */
function earliest(times: readonly number[]): number {
  let first = 0;
  for (let index = 1; index < times.length; index += 1) {
    if ((times[index] ?? 0) < (times[first] ?? 0)) first = index;
  }
  return first;
}
