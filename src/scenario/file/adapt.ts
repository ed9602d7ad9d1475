import { DCS_OF_PODS, findDcs, isDcs, type StackDcs } from '../../cluster/components/dcs-models.js';
import { PROXY_NAMES } from '../../cluster/components/router-models.js';
import { mergeSettings, type TableSettings } from '../../cluster/components/settings.js';
import { loadProfile } from '../../cluster/topology/profile.js';
import { type ProjectDescription, runsElsewhere } from '../../cluster/topology/project.js';
import { chosenSettings } from '../../cluster/topology/replication.js';
import { Comparison } from '../../core/comparison.js';
import { Duration } from '../../core/duration.js';
import { peersOf, traitsOf } from '../faults/registry.js';
import { isSelector, PART_OF_ROLE, roleNamed } from '../faults/selectors.js';
import { stepTraits } from '../steps/registry.js';
import { expectInstead, LOSS_BY_MODE, noteAdaptation, type Expectations } from './adaptation.js';
import type { FaultStep, Scenario } from './schema.js';
import { isFault, singleSteps, waitsForFailover, type SingleStep } from './steps.js';
import { topologyOf, type Topology } from '../../cluster/topology/topology.js';
import { downtimeMs, sparesPostgres } from '../../cluster/topology/twin/unit.js';
import { sectionOf } from '../../cluster/components/patroni/values.js';

/** A built-in scenario on a user's cluster. */
interface Case {
  scenario: Scenario;
  faults: FaultStep[];
  services: readonly Pick<Topology['services'][number], 'name' | 'role' | 'host'>[];
  dcs: StackDcs | null;
  /** The settings in force. */
  own: TableSettings;
  /** Those that the scenario was written for. */
  written: TableSettings;
}

/** A leader that has demoted itself needs this long to come up read-only, and to be seen so. */
export const DEMOTED_WITHIN_MS = 8000;

/** Where the settings foretell no single course. Writes must still come back, and no two nodes may take them. */
const ANY_COURSE = { leader: 'any', timeline: 'any', readOnly: undefined } as const;

/**
 * Fits a scenario to the settings of the user's cluster, and notes each change in `adapted`. What shows only in the run
 * is left to the judge (cluster/adapt-to-run.ts).
 * @param builtIn The built-in scenario that it is. Without one it is the user's own, and stays as it is written.
 */
export async function adaptToCluster(
  scenario: Scenario,
  project: ProjectDescription,
  builtIn: Scenario | undefined,
): Promise<void> {
  // The file of an earlier run is the user's own, too.
  delete scenario.isBuiltIn;
  delete scenario.adapted;
  const { staleWrites } = scenario.expect;
  // In containers a hazard is there to be shown.
  if (runsElsewhere(project) && (!staleWrites.holds(0) || (builtIn && staleWrites.holds(1)))) {
    expectInstead(scenario, 'On hosts and pods two primaries are never a pass', { staleWrites: 0 });
    delete scenario.hazard;
  }
  if (!builtIn) return;
  const found = await readCase(scenario, builtIn, project.services);
  scenario.isBuiltIn = true;
  for (const adapt of [...BY_SETTINGS, bySharedHosts, withoutHarm, byRejoin]) adapt(found);
}

/** Fits a built-in scenario to the settings of a user's stack file. What those do not decide is still expected. */
export async function adaptToStackFile(scenario: Scenario, builtIn: Scenario): Promise<void> {
  const found = await readCase(scenario, builtIn, (await topologyOf(scenario.stack)).services);
  delete scenario.adapted;
  scenario.isBuiltIn = true;
  for (const adapt of [...BY_SETTINGS, byPatroniRestart, byProxyRestart, allowNewCopy]) adapt(found);
}

const BY_SETTINGS = [byTimers, byFailsafeMode, byStartTimeout, byReplication];

async function readCase(scenario: Scenario, builtIn: Scenario, services: Case['services']): Promise<Case> {
  const [own, written] = await Promise.all([settingsOf(scenario), settingsOf(builtIn)]);
  const faults = singleSteps(scenario.steps)
    .filter(isFault)
    .map(({ step }) => step);
  return { scenario, faults, services, dcs: findDcs(services), own, written };
}

async function settingsOf({ stack }: Scenario): Promise<TableSettings> {
  return mergeSettings(await loadProfile(stack.profile), chosenSettings(stack));
}

/** By then Patroni has acted on any fault: the leader key has expired, or the leader has given up on its DCS. */
function reactionMs({ ttl, loopWait, retryTimeout }: TableSettings, dcs: StackDcs | null): number {
  const timers = { ttlMs: 1000 * ttl, loopWaitMs: 1000 * loopWait, retryTimeoutMs: 1000 * retryTimeout };
  return Math.max(timers.ttlMs + timers.loopWaitMs, dcs?.model.timing.demotion(timers, dcs.members).maxMs ?? 0);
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
    const isOfDcs = faults.length === 1 && 'fault' in step && losesDcs(step, found);
    const longerMs = until.ms >= 1000 * written.ttl ? until.ms + laterMs : 0;
    return holdFor(scenario, step, Math.max(longerMs, isOfDcs ? reactionMs(own, dcs) + DEMOTED_WITHIN_MS : 0));
  });
  const timers = `ttl ${own.ttl}, loop_wait ${own.loopWait} and retry_timeout ${own.retryTimeout}`;
  noteAdaptation(scenario, `With ${timers}, Patroni may take ${reactionMs(own, dcs) / 1000} s to act`, changes);
}

function partOf(target: string): string | undefined {
  return isSelector(target) ? PART_OF_ROLE[target] : undefined;
}

function isWholeDcs(target: string): boolean {
  return isSelector(target) && ['all-dcs', 'dcs-majority'].includes(roleNamed(target));
}

/** Whether the leader cannot renew its key during the fault. */
function losesDcs(step: FaultStep, { dcs }: Case): boolean {
  if (partOf(step.target) === 'dcs') return isWholeDcs(step.target) || (dcs?.members ?? 0) < 3;
  return partOf(step.target) === 'leader' && peersOf(step).some(({ peers }) => isWholeDcs(peers));
}

/** The advice and the hazard were written for another course. */
function changeCourse(scenario: Scenario, why: string, wanted: Expectations): void {
  const count = scenario.adapted?.length;
  expectInstead(scenario, why, wanted);
  if (scenario.adapted?.length === count) return;
  delete scenario.act;
  delete scenario.hazard;
}

/** A failover that the settings rule out is not waited for. */
function withoutFailover({ scenario, own, dcs }: Case, step: FaultStep): void {
  if (!waitsForFailover(step)) return;
  noteAdaptation(scenario, 'No failover is due', holdFor(scenario, step, reactionMs(own, dcs) + DEMOTED_WITHIN_MS));
}

function byFailsafeMode(found: Case): void {
  const { scenario, faults, services, own, written } = found;
  const lost = faults.find((step) => losesDcs(step, found));
  if (!lost) return;
  const isCut = partOf(lost.target) === 'leader';
  // Advice to rebuild etcd would erase all of Kubernetes.
  if (services.some(({ role }) => role === DCS_OF_PODS) && !isCut) delete scenario.act;
  // Until then the replicas take part in no election, which the next run would count as a slow failover.
  if (own.failsafeMode && scenario.after.ms < 1000 * own.ttl) {
    scenario.after = seconds(1000 * own.ttl);
    const why = 'After failsafe mode the replicas follow their leader for ttl, whatever happens';
    noteAdaptation(scenario, why, [`the load goes on for ${scenario.after.text} after the recovery`]);
  }
  const isAsWritten = own.failsafeMode === written.failsafeMode && (isCut || isWholeDcs(lost.target));
  const mode = `failsafe_mode is ${own.failsafeMode ? 'on' : 'off'}`;
  if (faults.length > 1) {
    if (!isAsWritten)
      changeCourse(scenario, mode, { ...ANY_COURSE, writeOutage: 'promised', lostWrites: LOSS_BY_MODE });
  } else if (own.failsafeMode) {
    if (written.failsafeMode) return;
    const goesOn = { leader: 'stays', writeOutage: '< 5s', timeline: 'same', lostWrites: 0 } as const;
    const why = `${mode}, so the leader has to go on without the DCS`;
    changeCourse(scenario, why, { ...goesOn, readOnly: undefined, rejoin: undefined });
    withoutFailover(found, lost);
  } else if (isCut) {
    const failover = { leader: 'changes', writeOutage: 'predicted', timeline: '+1', lostWrites: LOSS_BY_MODE } as const;
    changeCourse(scenario, `${mode}, so a replica has to take over`, failover);
  } else {
    const why = `${mode}, so the leader has to demote itself without a majority of the DCS, and any node may be the leader afterwards`;
    const adapt = isAsWritten ? expectInstead : changeCourse;
    adapt(scenario, why, { ...ANY_COURSE, writeOutage: 'any', readOnly: 'everywhere' });
  }
}

function byStartTimeout(found: Case): void {
  const { scenario, faults, own, written } = found;
  const [step] = faults;
  if (!step || faults.length > 1 || step.target !== 'leader') return;
  const [now, was] = [own, written].map(({ failsafeMode, primaryStartTimeout }) =>
    traitsOf(step).failureMode({ failsafeMode, primaryStartTimeoutMs: 1000 * primaryStartTimeout }),
  );
  const why = `primary_start_timeout is ${own.primaryStartTimeout}, so a crashed PostgreSQL`;
  if (now === 'crash-failover' && was === 'crash-in-place') {
    changeCourse(scenario, `${why} is replaced`, { leader: 'changes', timeline: '+1', lostWrites: LOSS_BY_MODE });
  } else if (now === 'crash-in-place' && was === 'crash-failover') {
    changeCourse(scenario, `${why} is restarted`, { leader: 'stays', timeline: 'same', lostWrites: 0 });
    withoutFailover(found, step);
  }
}

function isOfReplica(target: string): boolean {
  return partOf(target) === 'replica' || partOf(target) === 'sync-standby';
}

/** Whether the leader can be replaced before its last WAL has reached a replica. */
function mayLoseWal({ faults, scenario, own }: Case): boolean {
  const settings = { failsafeMode: own.failsafeMode, primaryStartTimeoutMs: 1000 * own.primaryStartTimeout };
  const isAbrupt = (step: FaultStep): boolean =>
    ![null, 'graceful', 'switchover', 'crash-in-place'].includes(traitsOf(step).failureMode(settings));
  return scenario.expect.leader !== 'stays' && faults.some((step) => step.target === 'leader' && isAbrupt(step));
}

function byReplication(found: Case): void {
  const { scenario, faults, own, written } = found;
  if (!own.synchronousMode) {
    if (written.synchronousMode && mayLoseWal(found))
      expectInstead(scenario, 'synchronous_mode is off', { lostWrites: LOSS_BY_MODE });
    return;
  }
  if (!scenario.expect.staleWrites.holds(0))
    changeCourse(scenario, 'synchronous_mode is on, so a replaced leader can acknowledge no write', { staleWrites: 0 });
  const isStricter =
    !written.synchronousMode ||
    (own.synchronousModeStrict && !written.synchronousModeStrict) ||
    own.synchronousNodeCount > written.synchronousNodeCount;
  const ofCommands = singleSteps(scenario.steps).flatMap(({ step }) => ('exec' in step ? step.target : []));
  const ofFaults = faults.flatMap((step) => [step.target, ...peersOf(step).map(({ peers }) => peers)]);
  const away = [...ofFaults, ...ofCommands].filter(isOfReplica);
  const { writeOutage } = scenario.expect;
  if (!isStricter || away.length === 0 || ['any', 'predicted'].includes(String(writeOutage))) return;
  const why = `synchronous_mode${own.synchronousModeStrict ? '_strict' : ''} is on, so commits wait for a standby`;
  changeCourse(scenario, why, { writeOutage: away.includes('all-replicas') ? 'any' : 'promised' });
}

/** A replica's host may carry a proxy of the load, and a member of the DCS. */
function bySharedHosts({ scenario, faults, services }: Case): void {
  const hosts = services.flatMap(({ role, host }) => (role === 'patroni' && host) || []);
  const beside = services.filter(({ host = '' }) => hosts.includes(host)).map(({ role }) => role);
  const gone = faults.filter((step) => isOfReplica(step.target) && traitsOf(step).takesNodeAway);
  if (gone.some(({ target }) => target === 'all-replicas') && beside.some(isDcs)) {
    const why = "The replicas' hosts take members of the DCS with them";
    changeCourse(scenario, why, { ...ANY_COURSE, writeOutage: 'any' });
  } else if (
    gone.length > 0 &&
    scenario.expect.writeOutage === 'none' &&
    PROXY_NAMES.some((one) => beside.includes(one))
  ) {
    expectInstead(scenario, "A replica's host takes its proxy with it", { writeOutage: 'promised' });
  }
}

function isDemand(limit: unknown): boolean {
  return limit instanceof Comparison && !limit.holds(0);
}

/** A scenario may demand a harm, to prove that our stack shows it. A cluster that does better has not failed. */
function withoutHarm(found: Case): void {
  const { scenario } = found;
  const { writeOutage, readOutage, staleReads, misroutes, twoHolders, lostWrites, leader } = scenario.expect;
  const demandsLoss = isDemand(lostWrites instanceof Comparison ? lostWrites : lostWrites.async);
  const why = 'Your cluster need not show what ours does';
  expectInstead(scenario, why, {
    ...(isDemand(writeOutage) && { writeOutage: 'any', ...(leader === 'stays' && { leader: 'any', timeline: 'any' }) }),
    ...(readOutage instanceof Comparison && { readOutage: 'any' }),
    ...(isDemand(staleReads) && { staleReads: undefined }),
    ...(isDemand(misroutes) && { misroutes: undefined }),
    ...(isDemand(twoHolders) && { twoHolders: undefined }),
    ...(demandsLoss && { lostWrites: LOSS_BY_MODE }),
    ...{ winner: undefined, watchdogResets: undefined, bootstrap: undefined, clients: undefined },
  });
  // Such as a failover that only our maximum_lag_on_failover forbids.
  if (isDemand(writeOutage) && leader === 'stays' && mayLoseWal(found))
    expectInstead(scenario, 'A replica may take over', { lostWrites: LOSS_BY_MODE });
}

/** No setting bounds a rejoin. The node still has to be back before the run stops waiting for a whole cluster. */
function byRejoin({ scenario }: Case): void {
  if (scenario.expect.rejoin === undefined) return;
  const why = 'A node has to come back, but how and how soon is up to your cluster';
  expectInstead(scenario, why, { rejoin: { means: 'any', within: '10min' } });
}

/** The built-in scenarios expect a supervisor that restarts Patroni at once, and leaves PostgreSQL running. */
function byPatroniRestart(found: Case): void {
  const { scenario, faults, own, dcs } = found;
  const [step] = faults;
  if (faults.length > 1 || !step || traitsOf(step).killsOnce !== 'patroni') return;
  const units = Object.values(scenario.stack.layout?.nodes ?? {}).flatMap(({ unit }) => unit ?? []);
  const down = units.filter((unit) => !Number.isFinite(downtimeMs(unit)));
  if (down.length === 0 && units.every(sparesPostgres)) return;
  if (step.target === 'leader') {
    const why = down.length > 0 ? 'Nothing restarts Patroni' : 'PostgreSQL ends with Patroni';
    // The judge raises this limit to what the timers and the route allow for a failover.
    const writeOutage = `< ${Math.max(20, own.ttl)}s`;
    changeCourse(scenario, why, { leader: 'any', timeline: 'any', writeOutage, lostWrites: LOSS_BY_MODE });
    // An earlier heal would hide the failover, and a second primary.
    if (down.length > 0)
      noteAdaptation(scenario, why, holdFor(scenario, step, reactionMs(own, dcs) + DEMOTED_WITHIN_MS));
  }
  if (down.length === 0) delete scenario.act;
  else scenario.act = 'Start Patroni again, since nothing else does. Then give its unit or container a restart policy.';
}

/** If nothing restarts the only proxy, the heal stands for a person, and its time says nothing of the cluster. */
function byProxyRestart({ scenario, faults, services }: Case): void {
  const [step] = faults;
  if (faults.length > 1 || !step || traitsOf(step).killsOnce !== 'container') return;
  const name = PROXY_NAMES.find((role) => services.some((one) => one.name === step.target && one.role === role));
  const proxy = name && scenario.stack.layout?.proxies?.[name];
  if (!proxy || proxy.isRestarted || proxy.count > 1) return;
  const why = 'Nothing restarts your only proxy, so any outage would last until a person starts it';
  expectInstead(scenario, why, { writeOutage: 'none' });
}

/** Without pg_rewind, Patroni may be set to replace a diverged node's data. The node still has to come back. */
function allowNewCopy({ scenario }: Case): void {
  const { rejoin } = scenario.expect;
  if (typeof rejoin !== 'object' || sectionOf(scenario.stack.patroni?.['postgresql'])['use_pg_rewind'] !== false)
    return;
  const means = [rejoin.means].flat();
  if (!means.includes('rewind') || means.includes('basebackup')) return;
  expectInstead(scenario, 'use_pg_rewind is off', {
    rejoin: { means: [...means.filter((one) => one !== 'any'), 'basebackup'], within: rejoin.within.text },
  });
}
