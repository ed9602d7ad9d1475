import { describeCutOff } from '../../../history/cluster-state.js';
import { formatList, sentence } from '../checks/check.js';
import { findDefinition, hasTag, type CheckName } from '../checks/index.js';
import type { ClientOutcome } from '../routes/clients.js';
import type { Check, RunResult } from '../run-result.js';
import { tellingCheck } from '../verdict.js';
import { firstLine } from '../../../core/errors.js';
import { tellClient, tellWrites } from './tell-outage.js';

export interface Headline {
  text: string;
  /** Whose outage it tells. The row of that outage then leaves the figures out. */
  tells?: 'writes' | ClientOutcome | undefined;
}

/** A failed check in a few words without a figure, where its definition has no `failureSummary` that fits. */
const FAILURES: Readonly<Partial<Record<CheckName, (result: RunResult) => string | false>>> = {
  'lost-writes': (result) => hasLoss(result) && LOSS,
  leader: describeLeader,
  timeline: describeLeader,
  rejoin: ({ rejoin: { node, ms }, nodeNames }) =>
    node !== null && `${nodeNames?.[node] ?? node} did not come back${ms === null ? '' : ' as expected'}.`,
  convergence: () => 'A node did not recover fully.',
  'read-outage': ({ timings }) => timings.readOutageMs !== 0 && 'Reads were down for too long.',
  'stale-reads': () => 'Reads were not as fresh as expected.',
  'failed-writes': ({ writes }) => writes.rejected + writes.indeterminate > 0 && 'Writes failed.',
  misroutes: ({ misroutes }) => misroutes.writeSessionsOnReplica > 0 && 'Writes were sent to a replica.',
  'hung-sessions': () => 'Open sessions hung.',
  'never-answered': () => 'Some connections were not answered in time.',
  routes: () => 'A further route to the cluster missed its limit.',
  steps: () => 'A step did not end as the scenario expects.',
};

const LOSS = 'Acknowledged writes were lost.';
const SPLIT_BRAIN = 'Two nodes took writes (split-brain).';

/** Whether the run ended so early that only its cause is worth telling. */
export function hasOnlyCause({ checks, writes, cause, interrupted, noCluster }: RunResult): boolean {
  return interrupted || noCluster !== undefined || (cause !== null && checks.length === 0 && writes.attempted === 0);
}

/** The result of a user's test; null if there is none, or the cluster's result has to lead. */
export function describeTest({ isApplicationTest, verdict, testErrors: [first] = [] }: RunResult): string | null {
  if (isApplicationTest && verdict === 'pass') return 'The test reported no error, and the cluster passed its checks.';
  if (!first) return null;
  return `${first.isUncaught ? 'An uncaught error would have ended the application' : 'The test failed'}: ${firstLine(first.message)}`;
}

/**
 * The answer in a sentence or two: what has failed, and the outage that is nearest to the user beside its limit. Every
 * output takes its heading from here. A run without a measurement has its own sentence in `headline` already.
 */
export function writeHeadline(result: RunResult, isMeasured = !hasOnlyCause(result)): Headline {
  const test = describeTest(result);
  const writes = isMeasured ? tellWrites(result) : undefined;
  const hadNoSteps = result.verdict === 'inconclusive' && result.harness.phasesMs['faults'] === undefined;
  const isUnjudged = result.verdict === 'error' || result.verdict === 'skipped' || hadNoSteps;
  if (test !== null || !writes || (isUnjudged && result.headline !== '')) return { text: test ?? result.headline };
  const failed = result.checks.filter(({ verdict }) => verdict === 'fail');
  const has = (name: CheckName): boolean => failed.some((check) => check.name === name);
  const client = findNearestClient(result, has('clients'));
  const isOutageTold = result.verdict !== 'fail' || has('write-outage') || has('clients');
  const tells = !isOutageTold ? undefined : client && (has('clients') || !has('write-outage')) ? client : 'writes';
  const outage = tells === 'writes' ? writes : tells && tellClient(tells, result);
  const harms = [result.splitBrain.staleWrites > 0 && SPLIT_BRAIN, hasLoss(result) && LOSS];
  const others = failed.filter(({ name }) => name !== 'write-outage' && !(name === 'clients' && client));
  const deciding = tellingCheck('fail', others);
  // A missed limit says enough. The files' ruling then stands with the causes.
  const isTold = deciding?.name === 'configuration' && failed.length > 1;
  const failure = deciding && !isTold && describeFailure(deciding, result);
  const sentences =
    result.verdict === 'fail'
      ? [failure, ...harms, outage?.sentence]
      : [outage?.sentence, ...harms, describeDoubt(result), describeLeftOut(result)];
  const text = [...new Set([describeCutOff(result.differences), ...sentences])].filter(Boolean).join(' ');
  return { text: text || writes.sentence, tells };
}

/** The worst service, or else the worst driver. After a failure, it is one that has missed a limit. */
function findNearestClient({ clients = [], checks }: RunResult, hasFailed: boolean): ClientOutcome | undefined {
  const missed = checks.flatMap(({ limits = [] }) => limits).filter(({ verdict }) => verdict === 'fail');
  // A service that never noticed the outage may not use this database.
  const known = clients.filter(({ name, state, service }) =>
    hasFailed
      ? missed.some(({ client }) => client === name)
      : state !== 'unknown' && !(state === 'recovered' && (service?.unnoticed || service?.doubt)),
  );
  return known.find(({ service }) => service) ?? known[0];
}

function hasLoss({ writes, clients = [] }: RunResult): boolean {
  return writes.lost > 0 || clients.some(({ lost }) => lost);
}

function describeFailure({ name }: Check, result: RunResult): string {
  if (hasTag(name, 'split-brain') && result.splitBrain.staleWrites > 0) return SPLIT_BRAIN;
  if (name === 'configuration') {
    const limits = result.causes?.flatMap(({ mistake }) => mistake?.rulesOut ?? []) ?? [];
    return `Your configuration rules out ${[...new Set(limits)].join(' and ') || 'a pass'}.`;
  }
  const summary = findDefinition(name)?.failureSummary;
  const own = FAILURES[name as CheckName]?.(result) ?? (summary && sentence(summary.replace(/^a /, 'A ')));
  return own || 'The run did not go as the scenario expects.';
}

function describeLeader({ leader, failovers = [], nodeNames }: RunResult): string {
  const { before, after, timelineBefore, timelineAfter } = leader;
  if (after === null) return 'No node took over.';
  if (after === before && failovers.every(({ leaderAfter }) => leaderAfter === before))
    return timelineAfter === timelineBefore
      ? 'No failover happened.'
      : `No other node took over, but ${nodeNames?.[after] ?? after} was promoted again.`;
  return 'The leader changed, and not as the scenario expects.';
}

/** A heading is quoted alone, so that of a pass names the parts which the run went without. */
function describeLeftOut({ verdict, accepted = [] }: RunResult): string | false {
  const names = accepted.flatMap(({ name, isLeftOut }) => (isLeftOut ? name : []));
  return verdict === 'pass' && names.length > 0 && `Measured without ${formatList(names)}.`;
}

function describeDoubt({ verdict, checks, questions = [], harness }: RunResult): string | false {
  if (verdict !== 'inconclusive') return false;
  const isLoadUnknown = harness.machine?.unknownMs !== undefined && harness.machine.spells.length === 0;
  if (!isLoadUnknown && checks.some(({ explainedByMachine }) => explainedByMachine))
    return 'The machine was too busy for a verdict.';
  if (questions.length === 0) return 'This run cannot give a verdict.';
  return `The verdict depends on your answer${questions.length > 1 ? 's' : ''} below.`;
}
