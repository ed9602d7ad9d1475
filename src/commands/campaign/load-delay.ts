import { formatDuration } from '../../core/units.js';
import type { Attempt, Cell, Round } from './campaign.js';
import { isUnended } from './round.js';
import { formatList } from '../../core/words.js';
import { hasTag } from '../../verdict/checks/index.js';
import { formatLength } from '../../verdict/report/lower-bounds.js';
import { nameCell } from './names.js';

/**
 * The most that good repeats can blame on a busy machine. An outage consists mostly of timers, which load does not
 * stretch. A round that is further off may have met a race, and no seed brings a race back.
 */
const LOAD_DELAY_MS = 5000;

/** The other runs of a round: those that were replaced, and its confirmations. */
export function listOtherAttempts({ replaced = [], confirmations = [] }: Round): Attempt[] {
  return [...replaced, ...confirmations];
}

/** The limits that these runs have missed on a busy machine. */
function listMisses(attempts: readonly Attempt[]): { check: string; miss: string; excessMs: number }[] {
  const doubts = attempts.flatMap((attempt) => attempt.doubts ?? []);
  return doubts.flatMap(({ check, miss, excessMs = Infinity }) =>
    miss === undefined ? [] : { check, miss, excessMs },
  );
}

/** Why good repeats do not clear a round, as sentences; undefined if they do. */
export function describeUnclearedMiss(round: Round): string | undefined {
  // A stall that cost a leader its key explains a whole further failover.
  const attempts = [round, ...listOtherAttempts(round)].filter(
    ({ failovers = 0, isDisturbed, doubts = [] }) =>
      failovers <= (round.failovers ?? 0) && !(isDisturbed && doubts.some(({ check }) => hasTag(check, 'course'))),
  );
  const found = listMisses(attempts).find(({ excessMs }) => excessMs > LOAD_DELAY_MS);
  return found && `${found.miss} The machine was busy, but a good repeat excuses at most ${LOAD_DELAY_MS / 1000} s.`;
}

/** Names each round that missed a limit on a busy machine and did not fail, with its worst miss, the worst first. */
export function describeBusyMisses(cell: Cell, verdict: 'pass' | 'inconclusive'): string[] {
  const byExcess = (a: { excessMs: number }, b: { excessMs: number }): number =>
    Math.sign(b.excessMs - a.excessMs) || 0;
  const misses = cell.rounds
    .filter((round) => round.verdict === verdict)
    .flatMap((round) => {
      const all = listMisses([round, ...listOtherAttempts(round)]);
      const [worst] = all.filter(({ excessMs }) => Number.isFinite(excessMs)).sort(byExcess);
      return [worst ?? all[0]].flatMap((one) => (one ? { ...one, round } : []));
    });
  const where = cell.name === '' ? '' : ` with ${nameCell(cell)}`;
  const end = verdict === 'pass' ? 'but met it when repeated' : 'and could not be decided';
  return misses.sort(byExcess).map(({ round, check, excessMs, miss }) => {
    const amount = Number.isFinite(excessMs) ? ` by up to ${formatDuration(excessMs)}` : '';
    const isUnlimited = check === 'write-outage' && round.outageLimitMs === undefined;
    const what = isUnlimited ? 'missed the expected outage' : 'missed a limit';
    return `Round ${round.round}${where} ${what}${amount} on a busy machine, ${end}: ${miss}${describeRepeats(round)}`;
  });
}

/** The outages of a round's runs that missed nothing, as a further sentence; empty without any. */
function describeRepeats(round: Round): string {
  const good = [round, ...listOtherAttempts(round)].filter(
    (one) => one.leftOut === null && listMisses([one]).length === 0,
  );
  const lengths = good.map((one) => formatLength(one.writeOutageMs, isUnended(one)));
  return good.length === 0
    ? ''
    : ` In its ${good.length > 1 ? 'repeats' : 'repeat'}, writes were down for ${formatList(lengths)}.`;
}

/** A busy round without the time that its repeat can blame on load. Its lost writes and failed recoveries stay. */
export function deductLoadDelay(round: Round): Round {
  const [repeat] = round.confirmations ?? [];
  // No delay can be deducted from an outage that has no length.
  if (!repeat || isUnended(round)) return round;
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
