import { findCheck, hasTag, nameCheck, type CheckName } from '../../checks/index.js';
import { findRouteEnd } from '../../explain/outage-end.js';
import type { RunResult } from '../../explain/run-result.js';
import { isDoubt, tellingCheck } from '../../checks/verdict.js';
import type { Measurement } from '../document/model.js';
import {
  count,
  describeAbsence,
  describeDual,
  describeMeans,
  duration,
  formatLeaders,
  formatReadOutage,
} from '../format.js';
import { plural } from '../../../core/units.js';
import { isLedgerOpen, leadsAgain, sawTooLittle, wasPromotedAgain } from '../format.js';
import { isLimit, listNodeQuotes } from '../limits.js';
import { SHORT_PAUSE_MS } from '../../measure/outage/outage.js';
import { describeRoute } from '../../measure/routes/describe-route.js';
import { describeErased } from '../../measure/writes/erased-writes.js';
import type { Headline } from '../../explain/heading/heading.js';
import { tellClientOutage, tellWriteOutage } from './outages.js';
import type { Check } from '../../checks/result.js';

/** The rows of a pass, and the further failed checks of any result. The report has all checks. */
const MOST_ROWS = 6;
const MOST_FURTHER = 3;
const OLD_LEADER = 'old leader';
const SINCE = { heal: 'the heal', call: 'the request', leaving: 'it left', fault: 'the fault' };

/**
 * The main measurements with their limits, and each check that has kept the run from passing. `isOnPage`: there is room
 * for an outage of reads that has missed no limit.
 */
export function listMeasurements(result: RunResult, headline: Headline, isOnPage = false): Measurement[] {
  const main = new Map<string, Measurement | undefined>([
    ['lost-writes', measureLoss(result)],
    ['stale-writes', measureSplitBrain(result)],
    ['read-outage', measureReads(result)],
    ['leader', measureLeader(result)],
    ['rejoin', measureRejoin(result)],
  ]);
  const checks = result.checks.filter(({ name }) => !hasTag(name, 'told-apart'));
  const missed = listMissed(result, checks, main);
  const outages = listOutages(result, headline);
  const kept = [...main].flatMap(([name, row]) => (row && !missed.has(name) ? { name, row } : []));
  if (result.verdict !== 'pass') {
    // A failover that only took too long has the same answers as one that passed.
    const isLate = findCheck(result.checks, 'write-outage')?.verdict === 'fail' && !findRouteEnd(result);
    const isOldLeaderBack = (row: Measurement): boolean =>
      isLate && row.name === OLD_LEADER && result.rejoin.ms !== null;
    const showsReads = isOnPage && (result.timings.readOutageMs ?? 0) >= SHORT_PAUSE_MS;
    const answers = kept.filter(
      ({ name, row }) =>
        name === 'lost-writes' ||
        name === 'stale-writes' ||
        (name === 'read-outage' && showsReads) ||
        isOldLeaderBack(row),
    );
    const all = [...listRulings(result), ...outages, ...missed.values(), ...answers.map(({ row }) => row)];
    return all.toSorted(compareVerdicts);
  }
  const others = checks.filter((check) => !main.has(check.name) && check.name !== 'timeline' && !check.isNote);
  const excused = others.filter(({ hazard }) => hazard !== undefined);
  const rows = [...outages, ...mergeFailover(kept, result), ...excused.map(toRow)];
  const limits = others.filter((check) => isLimit(check) && !excused.includes(check));
  // With a limit of the user's, the scenario's own ones are not the question.
  return [...rows, ...(result.userOptions ? [] : limits.slice(0, Math.max(0, MOST_ROWS + 1 - rows.length)).map(toRow))];
}

/** After one failover, the row of the old leader can name the new one too. */
function mergeFailover(kept: readonly { name: string; row: Measurement }[], result: RunResult): Measurement[] {
  const { leader, failovers } = result;
  const isOne = failovers.length <= 1 && leader.after !== null && kept.some(({ row }) => row.name === OLD_LEADER);
  return kept.flatMap(({ name, row }) => {
    if (!isOne || (name !== 'leader' && name !== 'rejoin')) return row;
    return name === 'leader' ? [] : { ...row, text: `replaced by ${leader.after}; ${row.text}` };
  });
}

/** Of a run that was cut short: the failures that were proven by then, unless a cause tells of them. */
export function listProven({ checks, causes = [] }: RunResult): Measurement[] {
  return checks
    .filter(
      ({ name, verdict }) => verdict === 'fail' && name !== 'assertions' && causes.every(({ check }) => check !== name),
    )
    .map(({ name, verdict, reason, measured }) => ({ name: nameCheck(name), verdict, text: reason ?? measured }));
}

/** Sorts what was missed first, and then what is undecided. */
export function compareVerdicts(a: Measurement, b: Measurement): number {
  const rank = ({ verdict }: Measurement): number => (verdict === 'fail' ? 0 : verdict === 'inconclusive' ? 1 : 2);
  return rank(a) - rank(b);
}

function listOutages(result: RunResult, { tells }: Headline): Measurement[] {
  // The table above the result has all drivers.
  const shown = (result.clients ?? []).filter((one) => one.service ?? one.isFunction ?? one === tells);
  const ofClients = shown.map((client) => tellClientOutage(client, result)[client === tells ? 'rest' : 'row']);
  const writes = tellWriteOutage(result);
  if (!writes) return ofClients;
  if (tells === 'writes') return [writes.rest, ...ofClients];
  const isLimitTold = tells?.state === 'recovered' && result.userOptions?.rtoMs === result.limitsMs?.writeOutage;
  return [...ofClients, { ...writes.row, ...(isLimitTold && result.limitsMs && { limit: undefined }) }];
}

/** A limit that only the files have missed gets a row too. Its measurement has a tick. */
function listRulings({ checks, causes = [] }: RunResult): Measurement[] {
  const failed = checks.filter(({ verdict }) => verdict === 'fail');
  if (!failed.some(({ name }) => name === 'configuration')) return [];
  const limits = causes.flatMap(({ check, mistake }) => (check === 'configuration' && mistake?.rulesOut) || []);
  const texts =
    failed.length === 1
      ? ['this run was lucky; another can miss the limit']
      : [...new Set(limits)].map((limit) => `rules out ${limit}`);
  return texts.map((text) => ({ name: 'configuration', verdict: 'fail', text }));
}

/** The check that decides tells what it found. Those that follow from it have only their values. */
function listMissed(
  result: RunResult,
  checks: readonly Check[],
  main: ReadonlyMap<string, Measurement | undefined>,
): Map<string, Measurement> {
  const explained = [tellingCheck('fail', result.checks)?.name, ...(result.causes ?? []).map(({ check }) => check)];
  const missed = checks.filter(
    (check) => check.verdict === 'fail' || (isDoubt(check) && check.found?.verdict === 'fail'),
  );
  const further = missed.filter(({ name }) => !explained.includes(name));
  const rows = [...missed.filter((check) => !further.includes(check)), ...further.slice(0, MOST_FURTHER)].map(
    (check): [string, Measurement] => {
      const reason = further.includes(check) ? undefined : (check.found?.reason ?? check.reason);
      const row = { ...(main.get(check.name) ?? toRow(check)), verdict: check.verdict };
      const erased = check.name === 'lost-writes' && result.writes.erased;
      const more = erased ? ` Besides, ${describeErased(erased)}.` : '';
      const shown = reason ? { ...row, text: dropQuotes(reason, result) + more, limit: undefined } : row;
      const isCutShort = check.doubts?.some(({ kind }) => kind === 'abort');
      return [
        check.name,
        isCutShort ? { ...shown, text: `${shown.text} (the run was stopped early)`, limit: undefined } : shown,
      ];
    },
  );
  const left = further.slice(MOST_FURTHER);
  const more = {
    name: 'other checks',
    verdict: left[0]?.verdict,
    text: left.map(({ name }) => nameCheck(name)).join(', '),
  };
  return new Map(
    [...rows, ...left.map(({ name }, index) => [name, index === 0 ? more : undefined] as const)].filter(
      (entry): entry is [string, Measurement] => entry[1] !== undefined,
    ),
  );
}

/** What the nodes logged, or Patroni answered, stands under the cause. */
function dropQuotes(reason: string, result: RunResult): string {
  const answers = result.faults.flatMap(({ proof }) =>
    proof && result.cause?.includes(`(${proof})`) ? `: ${proof}` : [],
  );
  return [...listNodeQuotes(result), ...answers].reduce((rest, quote) => rest.replace(quote, ''), reason).trim();
}

function toRow(check: Check): Measurement {
  const { name, measured, expected } = check.limits?.find(({ verdict }) => verdict === check.verdict) ?? check;
  const limit = expected === measured ? undefined : `expected ${expected}`;
  return { name: name === check.name ? nameCheck(name) : name, verdict: check.verdict, text: measured, limit };
}

/** The verdict of a check and its limit. A check that accepts any value has neither. */
function judgeBy(result: RunResult, name: CheckName): Pick<Measurement, 'name' | 'verdict' | 'limit'> {
  const check = findCheck(result.checks, name);
  if (!check || (check.expected === 'any' && check.verdict === 'pass')) return { name: nameCheck(name) };
  const limit = check.hazard === undefined ? `expected ${check.expected}` : `the known hazard ${check.hazard}`;
  return { name: nameCheck(name), verdict: check.verdict, limit };
}

function measureLoss(result: RunResult): Measurement | undefined {
  const { acknowledged, lost, erased } = result.writes;
  if (acknowledged === 0) return undefined;
  const row = judgeBy(result, 'lost-writes');
  if (isLedgerOpen(result)) return { ...row, text: 'unknown', limit: undefined };
  const isPlain = lost === 0 && (result.userOptions?.rpoMs === undefined || result.userOptions.rpoMs === 0);
  // The first note of a pass says what allows the loss.
  const isInNote =
    lost > 0 && result.verdict === 'pass' && result.userOptions !== undefined && result.userOptions.rpoMs === undefined;
  const limit = isPlain ? result.userOptions?.rpoMs === 0 && 'limit 0' : !isInNote && row.limit;
  const text = `${count(lost)} of ${count(acknowledged)}`;
  if (!erased) return { ...row, text, limit: limit || undefined };
  // The check counts only the writes through routes, so its tick would seem to excuse a split-brain's.
  const verdict = row.verdict === 'pass' && result.splitBrain.staleWrites > 0 ? undefined : row.verdict;
  return {
    ...row,
    verdict,
    text: `${text} ${describeRoute(result)}; ${describeErased(erased)}`,
    limit: limit || undefined,
  };
}

function measureSplitBrain(result: RunResult): Measurement | undefined {
  const { splitBrain, checks, writes } = result;
  const row = judgeBy(result, 'stale-writes');
  if (splitBrain.staleWrites > 0)
    return { ...row, text: `${plural(splitBrain.staleWrites, 'stale write')}, ${describeDual(splitBrain)}` };
  if (writes.acknowledged === 0 || !checks.some(({ name }) => hasTag(name, 'split-brain'))) return undefined;
  const none = splitBrain.provokedWrites ? 'none; only our own probes reached the promoted replica' : 'none';
  return { ...row, text: sawTooLittle(result) ? 'unknown' : none, limit: undefined };
}

function measureReads(result: RunResult): Measurement | undefined {
  const { timings, reads } = result;
  if (reads.attempted === 0) return undefined;
  const row = judgeBy(result, 'read-outage');
  if (timings.readOutageMs === 0) return { ...row, text: 'never down', limit: undefined };
  if (reads.succeeded === 0) return { ...row, text: 'none succeeded' };
  // Reads on the port for writes are down for as long as those.
  const isAsWrites = duration(timings.readOutageMs) === duration(timings.writeOutageMs);
  return { ...row, text: isAsWrites ? 'down for as long as writes' : `down for ${formatReadOutage(result)}` };
}

function measureLeader(result: RunResult): Measurement | undefined {
  const { leader, failovers } = result;
  if (leader.before === null && leader.after === null) return undefined;
  // A leader that is promoted again after its key has expired has had one failover, to itself.
  const isSame = leader.before === leader.after && failovers.length <= Number(wasPromotedAgain(result));
  const same = `${leader.after} ${wasPromotedAgain(result) ? 'leads again, on a new timeline' : 'stayed'}`;
  const text = leader.after === null ? 'none at the end' : isSame ? same : formatLeaders(result);
  return { ...judgeBy(result, 'leader'), text, limit: undefined };
}

function measureRejoin(result: RunResult): Measurement | undefined {
  const { rejoin, leader } = result;
  if (rejoin.node === null || leadsAgain(result)) return undefined;
  const isOldLeader = rejoin.node === leader.before && leader.after !== leader.before;
  const row = { ...judgeBy(result, 'rejoin'), name: isOldLeader ? OLD_LEADER : rejoin.node, limit: undefined };
  if (rejoin.ms === null) {
    const why = rejoin.reason === undefined || row.verdict === 'fail' ? '' : `: ${rejoin.reason}`;
    return { ...row, text: describeAbsence(result) + why };
  }
  if (rejoin.means === 'none') return { ...row, text: `kept its stream, and caught up in ${duration(rejoin.ms)}` };
  const means = rejoin.means === 'restart' && !rejoin.hadDiverged ? 'no rewind' : `by ${describeMeans(rejoin)}`;
  const back = rejoin.since ? `${duration(rejoin.ms)} after ${SINCE[rejoin.since]}` : `in ${duration(rejoin.ms)}`;
  return { ...row, text: `back ${back}, ${means}` };
}
