import { findDcs, isDcs, type StackDcs } from '../../cluster/components/dcs-models.js';
import { PROXY_NAMES } from '../../cluster/components/router-models.js';
import type { TableSettings } from '../../cluster/components/settings.js';
import type { Topology } from '../../cluster/topology/topology.js';
import {
  findPatroniDowntimeMs,
  findProxyDowntimeMs,
  LONGEST_RESTART_MS,
  racesKey,
  sparesPostgres,
} from '../../cluster/topology/twin/unit.js';
import type { FailureMode } from '../faults/failure-mode.js';
import { peersOf, traitsOf } from '../faults/registry.js';
import { findPart } from '../faults/selectors.js';
import { hitsSite } from '../faults/target-schema.js';
import type { Departure } from './built-in-schema.js';
import type { FaultStep, Scenario } from './schema.js';
import { listFaults, singleSteps } from './steps.js';

/** A built-in scenario on another configuration than the one that it was written for. */
export interface Case {
  scenario: Scenario;
  faults: FaultStep[];
  services: readonly Pick<Topology['services'][number], 'name' | 'role' | 'host' | 'zone'>[];
  dcs: StackDcs | null;
  /** The settings in force. */
  own: TableSettings;
  /** Those that the scenario was written for. */
  written: TableSettings;
}

export function createCase(given: Omit<Case, 'faults' | 'dcs'>): Case {
  return { ...given, faults: listFaults(given.scenario.steps), dcs: findDcs(given.services) };
}

/** Returns the ways in which the configuration makes the failure take another course than on our stack. */
export function listDepartures(found: Case): Departure[] {
  const finders = [
    byFailsafeMode,
    byStartTimeout,
    byReplication,
    bySharedHosts,
    bySites,
    byPatroniRestart,
    byProxyRestart,
  ];
  return finders.flatMap((find) => find(found));
}

function isWholeDcs(target: string): boolean {
  return ['all-dcs', 'dcs-majority'].includes(target);
}

function isReplica(target: string): boolean {
  return findPart(target) === 'replica' || findPart(target) === 'sync-standby';
}

/** Whether the leader cannot renew its key during the fault. */
export function losesDcs(step: FaultStep, dcsMembers: number): boolean {
  if (findPart(step.target) === 'dcs') return isWholeDcs(step.target) || dcsMembers < 3;
  return findPart(step.target) === 'leader' && peersOf(step).some(({ peers }) => isWholeDcs(peers));
}

export function findFailureMode(step: FaultStep, settings: TableSettings): FailureMode | null {
  const { failsafeMode, primaryStartTimeout } = settings;
  return traitsOf(step).failureMode({ failsafeMode, primaryStartTimeoutMs: 1000 * primaryStartTimeout });
}

function byFailsafeMode({ faults, dcs, own, written }: Case): Departure[] {
  const lost = faults.find((step) => losesDcs(step, dcs?.members ?? 0));
  if (!lost) return [];
  const wasLostAsWritten = losesDcs(lost, 3);
  if (wasLostAsWritten && own.failsafeMode === written.failsafeMode) return [];
  const why = `The leader loses its DCS, and failsafe_mode is ${own.failsafeMode ? 'on' : 'off'}`;
  return [
    { kind: 'leader', why },
    { kind: 'pause', why },
  ];
}

function byStartTimeout({ faults, own, written }: Case): Departure[] {
  const withOurTimeout = { ...own, primaryStartTimeout: written.primaryStartTimeout };
  const differs = (step: FaultStep): boolean => findFailureMode(step, own) !== findFailureMode(step, withOurTimeout);
  if (!faults.some((step) => step.target === 'leader' && differs(step))) return [];
  return [{ kind: 'leader', why: `primary_start_timeout is ${own.primaryStartTimeout}` }];
}

function byReplication({ scenario, faults, own, written }: Case): Departure[] {
  if (!own.synchronousMode) {
    const gentle = [null, 'graceful', 'switchover', 'crash-in-place'];
    const isAbrupt = faults.some((step) => step.target === 'leader' && !gentle.includes(findFailureMode(step, own)));
    return written.synchronousMode && isAbrupt ? [{ kind: 'loss', why: 'synchronous_mode is off' }] : [];
  }
  const isStricter =
    !written.synchronousMode ||
    (own.synchronousModeStrict && !written.synchronousModeStrict) ||
    own.synchronousNodeCount > written.synchronousNodeCount;
  const ofCommands = singleSteps(scenario.steps).flatMap(({ step }) => ('exec' in step ? step.target : []));
  const ofFaults = faults.flatMap((step) => [step.target, ...peersOf(step).map(({ peers }) => peers)]);
  const away = [...ofFaults, ...ofCommands].filter(isReplica);
  if (!isStricter || away.length === 0 || scenario.expect.writeOutage === 'predicted') return [];
  const why = `synchronous_mode${own.synchronousModeStrict ? '_strict' : ''} is on, so commits wait for a standby`;
  return [{ kind: away.includes('all-replicas') ? 'stop' : 'pause', why }];
}

/** A replica's host may carry a proxy of the load, and a member of the DCS. */
function bySharedHosts({ scenario, faults, services }: Case): Departure[] {
  const hosts = services.flatMap(({ role, host }) => (role === 'patroni' && host) || []);
  const beside = services.filter(({ host = '' }) => hosts.includes(host)).map(({ role }) => role);
  const takesHost = (step: FaultStep): boolean =>
    scenario.stack.project ? traitsOf(step).takesNodeAway : 'wholeHost' in step && step.wholeHost === true;
  const gone = faults.filter((step) => isReplica(step.target) && takesHost(step));
  if (gone.some(({ target }) => target === 'all-replicas') && beside.some(isDcs)) {
    const why = "The replicas' hosts take members of the DCS with them";
    return [
      { kind: 'leader', why },
      { kind: 'stop', why },
    ];
  }
  const takesProxy = gone.length > 0 && PROXY_NAMES.some((one) => beside.includes(one));
  if (!takesProxy || scenario.expect.writeOutage !== 'none') return [];
  return [{ kind: 'pause', why: "A replica's host takes its proxy with it" }];
}

/** Another site than the leader's may have the proxy through which the load writes. */
function bySites({ scenario, faults, services }: Case): Departure[] {
  const hasProxy = services.some(({ role, zone }) => zone !== undefined && PROXY_NAMES.some((one) => one === role));
  const takesProxy = hasProxy && faults.some(hitsSite) && scenario.expect.writeOutage === 'none';
  return takesProxy ? [{ kind: 'pause', why: 'A site takes its proxies with it' }] : [];
}

/** How long the user's unit leaves a killed program down. */
interface Restart {
  /** Infinity: until a person starts it. */
  downMs: number;
  /** Whether the run lasts until the unit starts it again. */
  returns: boolean;
}

function awaitRestart(downMs: number, { userOptions }: Scenario): Restart {
  return { downMs, returns: downMs <= Math.max(LONGEST_RESTART_MS, userOptions?.rtoMs ?? 0) };
}

/** Returns what becomes of the Patroni that the only fault kills. */
export function findKilledPatroni({ scenario, faults }: Case): Restart | undefined {
  return killsOnlyPatroni(faults) ? awaitRestart(findPatroniDowntimeMs(scenario.stack.layout), scenario) : undefined;
}

function killsOnlyPatroni([step, other]: readonly FaultStep[]): boolean {
  return step !== undefined && other === undefined && traitsOf(step).killsOnce === 'patroni';
}

/** The built-in scenarios expect a supervisor that restarts Patroni at once, and leaves PostgreSQL running. */
function byPatroniRestart(found: Case): Departure[] {
  const { scenario, faults, own } = found;
  const { downMs } = findKilledPatroni(found) ?? {};
  if (downMs === undefined || faults[0]?.target !== 'leader') return [];
  if (!Number.isFinite(downMs)) return [{ kind: 'leader', why: 'Nothing restarts Patroni' }];
  if (racesKey(downMs, { ttlMs: 1000 * own.ttl, loopWaitMs: 1000 * own.loopWait }))
    return [{ kind: 'leader', why: 'The leader key can expire before Patroni is restarted' }];
  const units = Object.values(scenario.stack.layout?.nodes ?? {}).flatMap(({ unit }) => unit ?? []);
  return units.every(sparesPostgres) ? [] : [{ kind: 'leader', why: 'PostgreSQL ends with Patroni' }];
}

interface KilledProxy extends Restart {
  step: FaultStep;
  count: number;
}

/** Returns the proxy that the only fault kills, if the user's files say what then becomes of it. */
export function findKilledProxy({ scenario, faults: [step, other], services }: Case): KilledProxy | undefined {
  if (!step || other) return undefined;
  const { killsOnce } = traitsOf(step);
  const target = step.target === 'active-haproxy' ? 'haproxy' : step.target;
  const killed = killsOnce === 'container' ? (services.find(({ name }) => name === target)?.role ?? target) : killsOnce;
  const name = PROXY_NAMES.find((one) => one === killed);
  const proxy = name && scenario.stack.layout?.proxies?.[name];
  if (!proxy) return undefined;
  return { step, count: proxy.count, ...awaitRestart(findProxyDowntimeMs(proxy), scenario) };
}

/** The heal of a killed proxy stands for whatever starts it again: a supervisor, or a person. */
function byProxyRestart(found: Case): Departure[] {
  const proxy = findKilledProxy(found);
  if (!proxy) return [];
  if (proxy.returns) return [{ kind: 'restart', why: 'Your proxy is started again after a crash' }];
  if (proxy.count > 1 || Number.isFinite(proxy.downMs)) return [];
  return [
    { kind: 'no-restart', why: 'Nothing restarts your only proxy, so any outage would last until a person starts it' },
  ];
}
