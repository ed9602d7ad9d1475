import { existsSync } from 'node:fs';
import { Duration } from '../../core/duration.js';
import { timeout } from '../../core/timeouts.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';
import type { Input } from '../../deployment/input/input.js';
import { tabulateCluster } from '../../deployment/input/tabulate-input.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import { findPart } from '../../scenario/faults/selectors.js';
import { hitsSite } from '../../scenario/faults/target-schema.js';
import type { WantedPlacement } from '../../scenario/file/placement.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { listFaults } from '../../scenario/file/steps.js';
import { hasSharedHosts } from '../../scenario/file/worst-case.js';
import { readAcceptances } from '../weigh/acceptances.js';
import { listUntestedParts } from '../weigh/untested.js';
import { applySet } from '../weigh/apply-set.js';
import { describeTimers } from './describe-fix.js';
import { listFileDoubts } from './list-doubts.js';
import { listProxyRemarks } from './list-proxy-remarks.js';
import { listUnsaved } from './list-unsaved.js';
import { findReachableRtoMs } from './reachable-rto.js';
import { listAccepted, listUntested } from './list-untested.js';
import { listFileWarnings } from './list-warnings.js';
import { formQuestion, type Question } from './question.js';
import { findFailoverWaitMs } from './durations.js';
import { listSettingLines } from './setting-lines.js';
import { findWorstLeader, placeWithDcsLeader } from './worst-placement.js';
import { outlastRtoOnCluster } from './fit-failure.js';

/**
 * Adds to a scenario what the rules know about the user's cluster: the warnings and doubts that concern its failure, and
 * the worst placement of the roles. `read` is what was read of the user's files; the scenario's stack overrules it.
 * @throws UsageError for a bad file of answers
 */
export async function applyRules(scenario: Scenario, read: Partial<Input> = {}): Promise<void> {
  const formed = await askRules(scenario, read);
  const question = { ...formed, reachableRtoMs: await findReachableRtoMs(formed) };
  const cluster = scenario.stack.project ? undefined : await tabulateCluster(question.input);
  scenario.filesSay = {
    ...(cluster && { cluster }),
    warnings: listFileWarnings(question),
    doubts: listFileDoubts(question),
    settingLines: listSettingLines(question),
    timers: describeTimers(question),
    untested: [...(await listUnsaved(scenario, read.stack)), ...listUntested(question), ...listProxyRemarks(question)],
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
  const firstLeader = scenario.stack.firstLeader ?? findWorstLeader(failure, scenario.stack, standard);
  if (firstLeader !== undefined) scenario.stack = { ...scenario.stack, firstLeader };
  const placement =
    hasSharedHosts(scenario.stack) || listFaults(scenario.steps).some(hitsSite)
      ? findWorstPlacement(question)
      : undefined;
  if (placement) scenario.placement ??= placement;
  // An outage that misses the RTO is still measured, up to twice the RTO.
  const twiceMs = Math.min(2 * (scenario.userOptions?.rtoMs ?? 0), timeout('failover'));
  const waitS = Math.ceil(Math.max(findFailoverWaitMs(standard), twiceMs) / 1000);
  scenario.failoverTimeout ??= new Duration(1000 * waitS, `${waitS}s`);
}

function findWorstPlacement({ scenario, failure, standard }: Question): WantedPlacement | undefined {
  const { situations } = failure;
  const faults = listFaults(scenario.steps);
  // A scenario that hits the DCS's leader and another node means two hosts.
  if (faults.some(({ target }) => findPart(target) === 'dcs'))
    // The leader's Patroni may know only the member on its own host.
    return faults.length === 1 ? { target: 'leader', dcsLeader: 'same-host' } : undefined;
  if (!situations.includes('host-lost')) return undefined;
  // Sessions that a virtual IP leaves behind are excused, which would hide a proxy that lets them hang.
  const isCut = faults.some((step) => traitsOf(step).container === 'runs');
  const showsHang = situations.includes('leader-silent') && (isCut || Boolean(standard.promises.sessionHangMs));
  if (situations.includes('leader-gone'))
    return placeWithDcsLeader('leader', showsHang ? 'other-host' : 'same-host', standard);
  if (situations.includes('other-site-lost')) return placeWithDcsLeader('remote-replica', 'other-host', standard);
  const hitsStandby = faults.some(({ target }) => target === 'commit-standby' || target === 'sync-standby');
  return hitsStandby ? placeWithDcsLeader('commit-standby', 'other-host', standard) : undefined;
}
