import { existsSync } from 'node:fs';
import { Duration } from '../../core/duration.js';
import { timeout } from '../../core/timeouts.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';
import type { Input } from '../../deployment/input/input.js';
import { tabulateCluster } from '../../deployment/input/tabulate-input.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { readAcceptances } from '../weigh/acceptances.js';
import { listUntestedParts } from '../weigh/untested.js';
import { applySet } from '../weigh/apply-set.js';
import { describeTimers } from './describe-fix.js';
import { listFileDoubts } from './list-doubts.js';
import { listProxyRemarks } from './list-proxy-remarks.js';
import { describeDifferences, findDifferences } from './list-differences.js';
import { findReachableRtoMs } from './reachable-rto.js';
import { listAccepted, listUntested } from './list-untested.js';
import { listFileWarnings } from './list-warnings.js';
import { formQuestion, type Question } from './question.js';
import { findFailoverWaitMs } from './durations.js';
import { listSettingLines } from './setting-lines.js';
import { placeVirtualIp, rankLeaders } from './worst-placement.js';
import { outlastRtoOnCluster } from './fit-failure.js';

/**
 * Adds to a scenario what the rules know about the user's cluster: the warnings and doubts that concern its failure, and
 * the worst placement of the roles. `read` is what was read of the user's files; the scenario's stack overrules it.
 * @throws UsageError for a bad file of answers
 */
export async function applyRules(scenario: Scenario, read: Partial<Input> = {}): Promise<void> {
  const formed = await askRules(scenario, read);
  const differences = await findDifferences(formed, read);
  const question = { ...formed, differences, reachableRtoMs: await findReachableRtoMs(formed) };
  const cluster = scenario.stack.project ? undefined : await tabulateCluster(question.input);
  scenario.filesSay = {
    ...(cluster && { cluster }),
    warnings: listFileWarnings(question),
    doubts: listFileDoubts(question),
    settingLines: listSettingLines(question),
    timers: describeTimers(question),
    ...(differences && { differences }),
    untested: [...describeDifferences(question), ...listUntested(question), ...listProxyRemarks(question)],
    accepted: listAccepted(question),
  };
  if (scenario.stack.project) outlastRtoOnCluster(scenario, question.standard);
  // On a real cluster, each move would be one more switchover.
  if (scenario.isWorstCase && !scenario.stack.project) arrangeWorstCase(question);
}

/** Applies the rules to the scenario's cluster, with the user's answers. @throws as applyRules */
export async function askRules(scenario: Scenario, read: Partial<Input>): Promise<Question> {
  const ofFiles: Input = { ...read, stack: scenario.stack, ownStack: read.stack };
  const input = scenario.userOptions?.set ? applySet(ofFiles) : ofFiles;
  return formQuestion(scenario, await addAcceptances(input));
}

/** Adds what the user has accepted in the file of answers, unless a command has read that. @throws as applyRules */
export async function addAcceptances(input: Input): Promise<Input> {
  const answersFile = input.answersFile ?? ANSWERS_FILE;
  const acceptFile = !input.stack.project && existsSync(answersFile) ? [answersFile] : [];
  const parts = listUntestedParts(input).map(({ name }) => name);
  return { ...input, answersFile, accepted: input.accepted ?? (await readAcceptances({ acceptFile }, parts)) };
}

function arrangeWorstCase(question: Question): void {
  const { scenario, failure, standard } = question;
  const [firstLeader, ...otherLeaders] = rankLeaders(failure, scenario.stack, standard);
  if (firstLeader !== undefined) scenario.stack = { ...scenario.stack, firstLeader };
  if (otherLeaders.length > 0) scenario.otherLeaders = otherLeaders;
  const virtualIp = placeVirtualIp(question);
  if (scenario.placement && virtualIp) scenario.placement = { virtualIp, ...scenario.placement };
  // An outage that misses the RTO is still measured, up to twice the RTO.
  const twiceMs = Math.min(2 * (scenario.userOptions?.rtoMs ?? 0), timeout('failover'));
  const waitS = Math.ceil(Math.max(findFailoverWaitMs(standard), twiceMs) / 1000);
  scenario.failoverTimeout ??= new Duration(1000 * waitS, `${waitS}s`);
}
