import { durationOf, longest, type Interval } from '../../core/interval.js';
import { upgradeTarget } from '../../history/upgrade.js';
import { isFilterRemark, toFilterChange } from '../../scenario/file/upgrade.js';
import { findBrokenPart } from '../explain/broken-part.js';
import type { Decisions } from '../explain/decisions/decisions.js';
import type { Excerpt } from '../explain/decisions/excerpt.js';
import { describeTest } from '../explain/heading/heading.js';
import type { RunResult } from '../explain/run-result.js';
import type { Failover, OutageTotals, Timings } from '../measure/results.js';
import type { ClientOutcome } from '../measure/routes/clients.js';
import { findLoadRoute } from '../explain/outage-end.js';
import { recordWait, summarizeOutage, type EndKind, type OutageSummary } from '../measure/outage/record.js';
import { isExplainedByMachine } from '../checks/turning-doubts.js';
import type { Check } from '../checks/result.js';
import { upgradeDrillResult } from './upgrade-drill.js';
import type { NodeNames } from '../../core/node-names.js';
import { listFormerLogs, upgradeNames } from '../../history/upgrade-names.js';

type Lacking<T, Keys extends keyof T> = Omit<T, Keys> & Partial<Pick<T, Keys>>;

type AddedLater = 'act' | 'tags' | 'broke' | 'hazard' | 'conditions' | 'knownBugs' | 'failovers' | 'outages';

/** A run.json of any release. */
export type StoredResult = Lacking<Omit<RunResult, 'timings' | 'decisions' | 'checks'>, AddedLater> & {
  checks: StoredCheck[];
  timings: StoredTimings;
  nodeNames?: Record<string, string>;
  decisions?: Lacking<Omit<Decisions, 'excerpt'>, 'faultMs'> & { excerpt?: Lacking<Excerpt, 'lines'> };
};

type StoredCheck = Check & { explainedByMachine?: true; failedOnBusyMachine?: true };

type StoredTimings = Lacking<Timings, 'writeOutages'> & {
  otherWriteOutages?: Interval[];
  otherWriteOutagesMs?: number;
  worstCase?: { outageMs: number; of: string };
  isEndless?: true;
  isReadOutageAtLeast?: true;
};

/**
 * Gives a stored run.json today's shape, and leaves one of today as it is. It derives a field only from what that
 * release measured. A list that the release did not keep is empty, and a measurement that it lacks stays absent.
 */
export function upgradeResult({ decisions, nodeNames, ...stored }: StoredResult): RunResult {
  const faults = stored.faults.map((fault) => ({ ...fault, target: upgradeTarget(fault.target) }));
  const result = moveOutageOfTest({
    act: null,
    tags: [],
    hazard: null,
    conditions: [],
    knownBugs: [],
    ...stored,
    faults,
    ...(stored.clients && { clients: stored.clients.map(upgradeClient) }),
    checks: stored.checks.map(upgradeCheck),
    broke: stored.broke ?? findBrokenPart(faults),
    timings: upgradeTimings(stored.timings),
    outages: upgradeOutages(stored),
    failovers: stored.failovers ?? listMainFailover(stored),
    ...(decisions && { decisions: upgradeDecisions(decisions, faults) }),
  });
  return upgradeNodeNames(upgradeDrillResult(moveFilterRemark(result)), nodeNames);
}

/** These come from the user's files, options and tests, or had the members' names already. */
const OF_USER: ReadonlySet<string> = new Set<keyof RunResult | 'mistake'>([
  'mistake',
  'questions',
  'laterQuestions',
  'notTested',
  'seen',
  'accepted',
  'changes',
  'understood',
  'scope',
  'userOptions',
  'stackFile',
  'title',
  'headline',
  'testErrors',
]);

/** Up to 0.16, the fields had the keys of the nodes, and `nodeNames` the name for each. */
function upgradeNodeNames(result: RunResult, names: NodeNames): RunResult {
  if (!names) return result;
  // The fix of a mistake was written for the user's files too.
  const isKept = (field: string, parent: object): boolean =>
    OF_USER.has(field) || (field === 'fixes' && 'mistake' in parent);
  return { ...upgradeNames(result, names, isKept), logFiles: listFormerLogs(names) };
}

function moveFilterRemark(result: RunResult): RunResult {
  const { notTested = [], changes = [], ...rest } = result;
  const remark = notTested.find(isFilterRemark);
  if (!remark) return result;
  const others = notTested.filter((one) => one !== remark);
  return { ...rest, changes: [...changes, toFilterChange(remark)], ...(others.length > 0 && { notTested: others }) };
}

/** Until 0.17.0, only a service could have a doubt, and had it among its own fields. */
function upgradeClient(client: ClientOutcome & { service?: Pick<ClientOutcome, 'doubt'> }): ClientOutcome {
  if (!client.service?.doubt) return client;
  const { doubt, ...service } = client.service;
  return { ...client, service, doubt };
}

function upgradeTimings(stored: StoredTimings): Timings {
  const { writeOutages = addUpOutages(stored) } = stored;
  return { ...stored, writeOutages };
}

type StoredOutages = Pick<StoredResult, 'outages' | 'timings' | 'route' | 'routes'>;

/** Before 0.14.0, only the timings listed the load's outages, and gave the worst case of the longest. */
function recordWriteOutages(stored: StoredOutages): OutageSummary[] {
  const { writeOutage, writeOutageMs, otherWriteOutages = [], worstCase, isEndless } = stored.timings;
  const end = writeOutageMs === null ? 'never' : isEndless && 'endless';
  const all = [...(writeOutage ? [writeOutage] : []), ...otherWriteOutages];
  return all
    .sort((a, b) => durationOf(b) - durationOf(a))
    .map((time, index) => ({
      ...summarizeOutage(recordWait(findLoadRoute(stored) ?? 'load', time, [])),
      kind: 'route',
      ...(time === writeOutage && end && { end }),
      ...(index === 0 &&
        worstCase && {
          worstMs: worstCase.outageMs,
          unused: [{ of: worstCase.of, ms: worstCase.outageMs - durationOf(time) }],
        }),
    }));
}

/** Until 0.15.0, only the timings listed the single outages of a record. */
function addParts(record: OutageSummary, stored: StoredOutages): OutageSummary {
  const { writeOutage, otherWriteOutages } = stored.timings;
  const isOfLoad = record.kind === 'route' && record.sender === (findLoadRoute(stored) ?? record.sender);
  if (!isOfLoad || !otherWriteOutages) return record;
  const parts = [...(writeOutage ? [writeOutage] : []), ...otherWriteOutages]
    .filter(({ fromMs, toMs }) => fromMs >= record.fromMs && toMs <= record.toMs)
    .sort((a, b) => a.fromMs - b.fromMs);
  return parts.length > 1 ? { parts, ...record } : record;
}

/** Reads had no records until 0.15.0. The timings told of an outage without an end. */
function upgradeOutages(stored: StoredOutages): OutageSummary[] {
  const { writeOutage, readOutage, isEndless, isReadOutageAtLeast } = stored.timings;
  const outages = stored.outages?.map((one) => addParts(one, stored)) ?? recordWriteOutages(stored);
  const record = (kind: OutageSummary['kind'], time: Interval | null, end: EndKind | undefined): OutageSummary[] =>
    time && end && !outages.some((one) => one.kind === kind)
      ? [{ ...summarizeOutage(recordWait(findLoadRoute(stored) ?? 'load', time, [])), kind, end }]
      : [];
  return [
    ...outages,
    ...record('route', writeOutage, isEndless && 'endless'),
    ...record('reads', readOutage, isReadOutageAtLeast && 'healed'),
  ];
}

/** 0.1.0 had the main outage and the others, but no totals. */
function addUpOutages(stored: StoredTimings): OutageTotals | null {
  const { writeOutage: main, writeOutageMs, otherWriteOutages = [], otherWriteOutagesMs = 0 } = stored;
  if (main === null && writeOutageMs === null) return null;
  const all = [...(main ? [main] : []), ...otherWriteOutages];
  const worst = longest(all);
  return {
    count: all.length,
    longestMs: worst ? durationOf(worst) : (writeOutageMs ?? 0),
    totalMs: (main ? durationOf(main) : 0) + otherWriteOutagesMs,
  };
}

/** 0.1.0 measured only the failover that `timings` and `leader` are about. */
function listMainFailover({ leader, timings }: Pick<StoredResult, 'leader' | 'timings'>): Failover[] {
  const { before, after, timelineBefore, timelineAfter } = leader;
  if (after === null || after === before) return [];
  const { writeOutageMs, writeOutage, writeOutagePredicted, writeOutageBetween, milestones, phases } = timings;
  const leaders = { leaderBefore: before, leaderAfter: after, timelineBefore, timelineAfter };
  const outage = {
    writeOutageMs,
    writeOutage,
    writeOutagePredicted,
    ...(writeOutageBetween && { writeOutageBetween }),
  };
  return [{ ...leaders, ...outage, milestones, phases }];
}

/** Before checks had doubts, two flags said that the machine's load had left one undecided. */
function upgradeCheck({ explainedByMachine, failedOnBusyMachine, ...check }: StoredCheck): Check {
  if (!explainedByMachine || isExplainedByMachine(check)) return check;
  const doubts = [...(check.doubts ?? []), { kind: 'load' as const, reason: check.reason ?? '' }];
  return { ...(failedOnBusyMachine && { found: { verdict: 'fail' } }), ...check, doubts };
}

/** The excerpt once had its quotes only by node, and a result showed the clock of the run. */
function upgradeDecisions(
  { excerpt, ...stored }: NonNullable<StoredResult['decisions']>,
  faults: RunResult['faults'],
): Decisions {
  const [faultMs = stored.fromMs] = faults.flatMap(({ effectiveAtMs }) => effectiveAtMs ?? []).sort((a, b) => a - b);
  const decisions = { faultMs, ...stored };
  if (!excerpt) return decisions;
  const byNode = excerpt.nodes.flatMap(({ node, quotes }) => quotes.map((quote, rank) => ({ ...quote, node, rank })));
  return { ...decisions, excerpt: { lines: byNode, ...excerpt } };
}

/** Before 0.15.0, the headline of a user's test told of the outage, which now opens the details. */
function moveOutageOfTest(result: RunResult): RunResult {
  const headline = describeTest(result);
  if (headline === null || result.headline.startsWith(headline)) return result;
  return { ...result, headline, details: [result.headline, result.details].filter(Boolean).join(' ') };
}
