import { describeCutOff } from '../../../history/cluster-state.js';
import { formatList } from '../../../core/words.js';
import { findCheck, type CheckName } from '../../checks/index.js';
import type { ClientOutcome } from '../../measure/routes/clients.js';
import { describeLightLoad } from '../../measure/rejoin/background-rate.js';
import { describeHarmlessCut } from '../../measure/failover/harmless-cut.js';
import type { RunResult } from '../run-result.js';
import { tellingCheck } from '../../checks/verdict.js';
import { firstLine } from '../../../core/errors.js';
import { describeSplitBrain, hasLoss, LOSS } from './harms.js';
import { tellClient, tellWrites } from './tell-outage.js';
import { describeFailure } from './failures.js';
import { isExplainedByMachine } from '../../checks/turning-doubts.js';

export interface Headline {
  text: string;
  /** Whose outage it tells. The row of that outage then leaves the figures out. */
  tells?: 'writes' | ClientOutcome | undefined;
}

/** Whether the run ended so early, or had such trouble of its own, that only its cause is worth telling. */
export function hasOnlyCause(result: RunResult): boolean {
  const { checks, writes, cause, interrupted, noCluster, crashes, verdict, harness } = result;
  if (crashes || (harness.suspensions && verdict !== 'pass')) return true;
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
  if (test !== null && result.verdict === 'pass' && writes)
    return { text: `${test} ${writes.sentence}`, tells: 'writes' };
  if (test !== null || !writes || (isUnjudged && result.headline !== '')) return { text: test ?? result.headline };
  const failed = result.checks.filter(({ verdict }) => verdict === 'fail');
  const has = (name: CheckName): boolean => failed.some((check) => check.name === name);
  const client = findNearestClient(result, has('clients'));
  const isOutageTold = result.verdict !== 'fail' || has('write-outage') || has('clients');
  // Sturdier timers take longer cuts, so the outage of such a run would rank them backwards.
  const cut = result.verdict === 'fail' ? '' : describeHarmlessCut(result.timings.harmlessCut ?? null);
  const nearest = client && (has('clients') || !has('write-outage')) ? client : 'writes';
  const tells = isOutageTold && cut === '' ? nearest : undefined;
  const outage = tells === 'writes' ? writes : tells && tellClient(tells, result);
  const harms = [describeSplitBrain(result), hasLoss(result) && LOSS];
  const others = failed.filter(({ name }) => name !== 'write-outage' && !(name === 'clients' && client));
  const deciding = tellingCheck('fail', others);
  // A missed limit says enough. The files' ruling then stands with the causes.
  const isTold = deciding?.name === 'configuration' && failed.length > 1;
  const failure = deciding && !isTold && describeFailure(deciding, result);
  const sentences =
    result.verdict === 'fail'
      ? [failure, ...harms, outage?.sentence, hasMissedFault(result) && 'The run ended before its fault.']
      : [cut, outage?.sentence, ...harms, describeDoubt(result), describeLeftOut(result)];
  const text = [...new Set([describeCutOff(result.differences), ...sentences])].filter(Boolean).join(' ');
  return { text: text || writes.sentence, tells };
}

/** The outage that an interrupted run had seen by then. */
export function describeInterruptedOutage(result: RunResult): string | undefined {
  return result.interrupted && result.timings.writeOutages?.count ? tellWrites(result)?.sentence : undefined;
}

function hasMissedFault({ harness, checks }: RunResult): boolean {
  return harness.phasesMs['faults'] === undefined && findCheck(checks, 'fault-effective')?.verdict === 'inconclusive';
}

/** The worst service, or else the worst driver. After a failure, it is one that has missed a limit. */
function findNearestClient({ clients = [], checks }: RunResult, hasFailed: boolean): ClientOutcome | undefined {
  const missed = checks.flatMap(({ limits = [] }) => limits).filter(({ verdict }) => verdict === 'fail');
  // A service that never noticed the outage may not use this database.
  const known = clients.filter(({ name, state, service, doubt }) =>
    hasFailed
      ? missed.some(({ client }) => client === name)
      : state !== 'unknown' && !(state === 'recovered' && (service?.unnoticed || doubt)),
  );
  return known.find(({ service }) => service) ?? known[0];
}

/** A heading is quoted alone, so that of a pass names the parts which the run went without. */
function describeLeftOut({ verdict, accepted = [] }: RunResult): string | false {
  const names = accepted.flatMap(({ name, isLeftOut }) => (isLeftOut ? name : []));
  return verdict === 'pass' && names.length > 0 && `Measured without ${formatList(names)}.`;
}

function describeDoubt({ verdict, checks, questions = [], harness, data }: RunResult): string | false {
  if (verdict !== 'inconclusive') return false;
  const light = describeLightLoad(data?.background);
  if (light !== undefined) return `There is no verdict, because ${light}.`;
  const isLoadUnknown = harness.machine?.unknownMs !== undefined && harness.machine.spells.length === 0;
  if (!isLoadUnknown && checks.some(isExplainedByMachine)) return 'The machine was too busy for a verdict.';
  if (questions.length === 0) return 'This run cannot give a verdict.';
  return `The verdict depends on your answer${questions.length > 1 ? 's' : ''} below.`;
}
