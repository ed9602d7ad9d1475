import { DCS_OF_PODS, type StackDcs } from '../../cluster/components/dcs-models.js';
import { mergeSettings, type TableSettings } from '../../cluster/components/settings.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { chosenSettings } from '../../cluster/topology/replication.js';
import { topologyOf } from '../../cluster/topology/topology.js';
import { PATRONI_START_MS, SUPERVISOR_MS } from '../../cluster/topology/twin/unit.js';
import { Duration } from '../../core/duration.js';
import { formatDuration } from '../../core/units.js';
import { traitsOf } from '../faults/registry.js';
import { findPart } from '../faults/selectors.js';
import { stepTraits } from '../steps/registry.js';
import {
  createCase,
  findFailureMode,
  findKilledPatroni,
  findKilledProxy,
  listDepartures,
  losesDcs,
  type Case,
} from './departures.js';
import { findMissingPremise } from './premise.js';
import type { Adaptation, Scenario } from './schema.js';
import { singleSteps, waitsForFailover, type SingleStep } from './steps.js';
import { BRIEF_BELOW_MS, DEMOTED_WITHIN_MS, findReactionMs, isLasting } from './worst-case.js';

/**
 * Fits the steps of a built-in scenario to another configuration, and notes each change in `adapted`. It leaves
 * `expect` alone: the judge decides which of those limits still hold (verdict/checks/limits/list-limits.ts).
 */
export async function adaptToConfiguration(scenario: Scenario, builtIn: Scenario): Promise<void> {
  const [own, written] = await Promise.all([readSettings(scenario), readSettings(builtIn)]);
  const { services } = scenario.stack.project ?? (await topologyOf(scenario.stack));
  const found = createCase({ scenario, services, own, written });
  delete scenario.adapted;
  scenario.isBuiltIn = true;
  scenario.departures = listDepartures(found);
  const missing = await findMissingPremise(found, builtIn);
  if (missing !== undefined) scenario.missingPremise = missing;
  for (const adapt of [byTimers, byFailsafeMode, byStartTimeout, byPatroniRestart, byProxyRestart]) adapt(found);
}

/** Returns the settings of a scenario's stack: those of its profile, with its own on top. */
export async function readSettings({ stack }: Scenario): Promise<TableSettings> {
  return mergeSettings(await loadProfile(stack.profile), chosenSettings(stack));
}

/** Notes a change for the report. `why` is a sentence without its full stop. */
function noteAdaptation(
  scenario: Scenario,
  why: string,
  changes: readonly string[],
  more: Partial<Adaptation> = {},
): void {
  if (changes.length > 0) scenario.adapted = [...(scenario.adapted ?? []), { what: changes.join('; '), why, ...more }];
}

/** By then Patroni has acted on any fault: the leader key has expired, or the leader has given up on its DCS. */
function reactionMs({ ttl, loopWait, retryTimeout }: TableSettings, dcs: StackDcs | null): number {
  const timers = { ttlMs: 1000 * ttl, loopWaitMs: 1000 * loopWait, retryTimeoutMs: 1000 * retryTimeout };
  return Math.max(findReactionMs(timers), dcs?.model.timing.demotion(timers, dcs.members).maxMs ?? 0);
}

function seconds(ms: number): Duration {
  const whole = Math.ceil(ms / 1000);
  return new Duration(1000 * whole, `${whole}s`);
}

/** Makes a step last that long, and returns the change in words. */
function holdFor({ steps }: Scenario, step: SingleStep, ms: number): string[] {
  const { hold } = stepTraits(step);
  const number = 1 + (singleSteps(steps).find((one) => one.step === step)?.index ?? 0);
  if (!hold || (hold.until instanceof Duration && hold.until.ms >= ms)) return [];
  Object.assign(step, { [hold.key]: seconds(ms) });
  return [`step ${number} lasts ${seconds(ms).text} instead of ${String(hold.until)}`];
}

/** A step that was written to outlast the leader key has to outlast the user's. So has a sole fault on the DCS. */
function byTimers(found: Case): void {
  const { scenario, faults, own, written, dcs } = found;
  const laterMs = reactionMs(own, dcs) - reactionMs(written, dcs);
  const changes = singleSteps(scenario.steps).flatMap(({ step }) => {
    const until = stepTraits(step).hold?.until;
    if (!(until instanceof Duration)) return [];
    const isOfDcs = faults.length === 1 && 'fault' in step && isLasting(step) && losesDcs(step, dcs?.members ?? 0);
    const longerMs = until.ms >= 1000 * written.ttl ? until.ms + laterMs : 0;
    return holdFor(scenario, step, Math.max(longerMs, isOfDcs ? reactionMs(own, dcs) + DEMOTED_WITHIN_MS : 0));
  });
  const timers = `ttl ${own.ttl}, loop_wait ${own.loopWait} and retry_timeout ${own.retryTimeout}`;
  noteAdaptation(scenario, `With ${timers}, Patroni may take ${reactionMs(own, dcs) / 1000} s to act`, changes, {
    holdsLonger: true,
  });
}

/** Makes a fault last until Patroni has acted on it, whatever it does. */
function holdUntilReaction({ scenario, own, dcs }: Case, step: SingleStep, why: string): void {
  noteAdaptation(scenario, why, holdFor(scenario, step, reactionMs(own, dcs) + DEMOTED_WITHIN_MS));
}

function byFailsafeMode(found: Case): void {
  const { scenario, faults, services, dcs, own, written } = found;
  const lost = faults.find((step) => losesDcs(step, dcs?.members ?? 0));
  if (!lost) return;
  // Advice to rebuild etcd would erase all of Kubernetes.
  if (services.some(({ role }) => role === DCS_OF_PODS) && findPart(lost.target) !== 'leader') delete scenario.act;
  if (!own.failsafeMode) return;
  // Until then the replicas take part in no election, which the next run would count as a slow failover.
  if (scenario.after.ms < 1000 * own.ttl) {
    scenario.after = seconds(1000 * own.ttl);
    const why = 'After failsafe mode the replicas follow their leader for ttl, whatever happens';
    noteAdaptation(scenario, why, [`the load goes on for ${scenario.after.text} after the recovery`]);
  }
  if (faults.length === 1 && !written.failsafeMode && waitsForFailover(lost))
    holdUntilReaction(found, lost, 'No failover is due');
}

function byStartTimeout(found: Case): void {
  const [step, other] = found.faults;
  if (!step || other || !waitsForFailover(step)) return;
  if (findFailureMode(step, found.own) === 'crash-in-place') holdUntilReaction(found, step, 'No failover is due');
}

/** A killed Patroni stays down for as long as the user's unit leaves it down. */
function byPatroniRestart(found: Case): void {
  const [[step], restart] = [found.faults, findKilledPatroni(found)];
  if (!step || !restart) return;
  if (restart.returns) {
    const why = `Your unit restarts Patroni after ${formatDuration(restart.downMs)}`;
    if (restart.downMs > SUPERVISOR_MS)
      noteAdaptation(found.scenario, why, holdFor(found.scenario, step, restart.downMs + PATRONI_START_MS));
    return;
  }
  // An earlier heal would hide the failover, and a second primary.
  if (step.target === 'leader') holdUntilReaction(found, step, 'Nothing restarts Patroni in time');
  found.scenario.act =
    'Start Patroni again, since nothing else does. Then give its unit or container a restart policy.';
}

/** A killed proxy stays down for as long as the user's unit leaves it down. */
function byProxyRestart(found: Case): void {
  const proxy = findKilledProxy(found);
  if (!proxy) return;
  const { step, downMs, returns } = proxy;
  if (traitsOf(step).killsOnce !== 'container') {
    if (downMs <= SUPERVISOR_MS) return;
    Object.assign(step, { signal: 'keep-down', hold: seconds(BRIEF_BELOW_MS) });
    if (!returns)
      noteAdaptation(found.scenario, 'Nothing restarts your proxy in time', ['it stays down until the heal']);
  }
  if (!returns) return;
  step.hold = new Duration(downMs, `${downMs}ms`);
  noteAdaptation(found.scenario, 'Your proxy is started again after a crash', [
    `it stays down for ${formatDuration(downMs)}`,
  ]);
}
