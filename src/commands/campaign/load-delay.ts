import { formatDuration } from '../../core/units.js';
import { formatCount } from '../../verdict/report/format.js';
import type { Attempt, Cell, Round } from './campaign.js';

/**
 * The most that good repeats can blame on a busy machine. An outage consists mostly of timers, which load does not
 * stretch. A round that is further off may have met a race, and no seed brings a race back.
 */
const LOAD_DELAY_MS = 5000;

/** The other runs of a round: those that were replaced, and its confirmations. */
export function listOtherAttempts({ replaced = [], confirmations = [] }: Round): Attempt[] {
  return [...replaced, ...confirmations];
}

/** The limits that any run of a round has missed on a busy machine. */
function listMisses(round: Round): { miss: string; excessMs: number }[] {
  // Load can cost a leader its key, and so a whole further failover.
  const attempts = [round, ...listOtherAttempts(round)].filter(
    ({ failovers = 0 }) => failovers <= (round.failovers ?? 0),
  );
  const doubts = attempts.flatMap((attempt) => attempt.doubts ?? []);
  return doubts.flatMap(({ miss, excessMs = Infinity }) => (miss === undefined ? [] : { miss, excessMs }));
}

/** Why good repeats do not clear a round, as sentences; undefined if they do. */
export function describeUnclearedMiss(round: Round): string | undefined {
  const found = listMisses(round).find(({ excessMs }) => excessMs > LOAD_DELAY_MS);
  return found && `${found.miss} The machine was busy, but a good repeat excuses at most ${LOAD_DELAY_MS / 1000} s.`;
}

/** Names the rounds that missed a limit on a busy machine and did not fail, with the worst miss. */
export function describeBusyMisses({ name, rounds }: Cell, verdict: 'pass' | 'inconclusive'): string[] {
  const missed = rounds.filter((round) => round.verdict === verdict && listMisses(round).length > 0);
  const misses = missed.flatMap((round) => listMisses(round).map((one) => ({ ...one, round: round.round })));
  const [worst] = misses.sort((a, b) => Math.sign(b.excessMs - a.excessMs) || 0);
  if (!worst) return [];
  const subject = missed.length === 1 ? `Round ${worst.round}` : formatCount(missed.length, 'round');
  const where = name === '' ? '' : ` with ${name}`;
  const amount = Number.isFinite(worst.excessMs) ? ` by up to ${formatDuration(worst.excessMs)}` : '';
  const end = verdict === 'pass' ? 'but met it when repeated' : 'and could not be decided';
  return [`${subject}${where} missed a limit${amount} on a busy machine, ${end}: ${worst.miss}`];
}

/** A busy round without the time that its repeat can blame on load. Its lost writes and failed recoveries stay. */
export function deductLoadDelay(round: Round): Round {
  const [repeat] = round.confirmations ?? [];
  if (!repeat) return round;
  const deduct = (ms: number, repeatedMs = ms): number => Math.max(repeatedMs, ms - LOAD_DELAY_MS);
  const { writeOutageMs, writeOutages, clients } = round;
  const deducted: Round = { ...repeat, lostWrites: round.lostWrites, replaced: listOtherAttempts(round) };
  if (writeOutageMs !== null) deducted.writeOutageMs = deduct(writeOutageMs, repeat.writeOutageMs ?? undefined);
  // A further outage that load does not explain keeps its whole length, so that it is still recognized.
  if (writeOutages && writeOutages.totalMs - LOAD_DELAY_MS > (repeat.writeOutages?.totalMs ?? 0))
    deducted.writeOutages = writeOutages;
  deducted.clients = clients?.map((client) => {
    const repeated = repeat.clients?.find(({ name }) => name === client.name);
    return { ...client, outageMs: deduct(client.outageMs, repeated?.outageMs) };
  });
  return deducted;
}
