import { HAPROXY_MODEL } from '../../cluster/components/haproxy/model.js';
import type { ProgramSetting } from '../../cluster/components/bound.js';
import { predictMasterDownMs } from '../../cluster/components/keepalived/master-down.js';
import { pollsShutdown } from '../../cluster/components/patroni/versions.js';
import type { Polling } from '../../cluster/components/router-model.js';
import { routerModelOf } from '../../cluster/components/router-models.js';
import type { DurationRange } from '../../core/units.js';
import type { EffectiveConfig } from '../../history/events.js';
import type { FailureMode, TimerInput } from './bound.js';
import { findRenewalMs, nameEarlyEnd } from './lease.js';
import { listAwaitedWork, sumWorkMs } from './recovery-work.js';
import { estimateRewindWaitMs } from './standby-reply.js';
import { sumTerms, type Term } from './terms.js';

/**
 * The one list of the timers that writes can wait for. `failures.ts` says which of them run in which failure, and a
 * run's worst case adds to the measurement what the run has not used of each.
 */

/** Patroni's timeout for a member's REST API when it asks which is ahead; hard-coded (ha.py, fetch_node_status). */
export const DEAD_PEER_MS = 2000;
/** What a promotion and the first write take on an idle machine, with a nearly empty database. */
const PROMOTION_MS = 500;
/** Patroni renews the leader key once per cycle, at a point that varies by about this much. */
const CYCLE_JITTER_MS = 500;
/** Patroni checks once a second whether PostgreSQL has stopped (postgresql/__init__.py, STOP_POLLING_INTERVAL). */
const STOP_POLL_MS = 1000;
/** That check, one more second for the replicas to catch up (ha.py, on_shutdown), and the deletion of the key. */
const SHUTDOWN_MS = STOP_POLL_MS + 1500;
/** What a leader takes to give its key up after a crash, and also for a start of PostgreSQL that fails. */
const CRASH_STEP_MS = 1000;
/** In failsafe mode the leader first asks all members, twice for 2 s (ha.py, call_failsafe_member). */
const ASKS_MEMBERS_MS = 4000;
/** Assumed for the start and the crash recovery of a nearly empty database. */
const RESTART_MS = 2500;
/** PostgreSQL's default wal_retrieve_retry_interval. */
export const STANDBY_RETRY_MS = 5000;
/** Assumed for an election beside a leader that goes on writing. No rule bounds their number, and runs have had two. */
const FURTHER_ROUNDS = 2;

/** The leader stops renewing its key, and does not give it up. */
export const KEY_EXPIRES: readonly FailureMode[] = ['gone', 'isolated', 'frozen', 'orphaned', 'cut-from-dcs'];
export const CRASHES: readonly FailureMode[] = ['crash-in-place', 'crash-failover', 'crash-unstartable'];

interface Row extends Omit<Term, 'name' | 'of' | 'when' | 'settings' | 'longestMs' | 'isEndless'> {
  of: string | ((input: TimerInput) => string);
  when?: string | ((input: TimerInput) => string);
  settings: (input: TimerInput) => readonly ProgramSetting[];
  longestMs: (input: TimerInput) => number;
  /** The least that it runs; without this, 0. */
  shortestMs?: (input: TimerInput) => number;
  isEndless?: (input: TimerInput) => boolean;
}

const ofPatroni = (...names: string[]): ProgramSetting[] => names.map((name) => ({ program: 'Patroni', name }));

const TIMERS = {
  'dcs-election': {
    of: "the DCS's election",
    when: "if the DCS's own election is slow, and the key lives its longest",
    phase: 'detection',
    settings: listElectionSettings,
    longestMs: ({ dcs, config, dcsLeaderLostMs }) => findRenewalMs(dcs.model.timing, config.dcs, dcsLeaderLostMs),
  },
  'leader-key': {
    of: 'the leader key',
    when: 'if the leader fails right after renewing its key',
    phase: 'detection',
    settings: listKeySettings,
    longestMs: findKeyMs,
    shortestMs: (input) => Math.max(0, findLeastKeyMs(input) - input.config.patroni.loopWaitMs - CYCLE_JITTER_MS),
  },
  shutdown: {
    of: "the leader's shutdown",
    phase: 'detection',
    settings: () => [],
    longestMs: () => SHUTDOWN_MS,
    // Patroni first looks at once, when PostgreSQL has hardly begun to stop.
    shortestMs: ({ patroniVersion }) =>
      patroniVersion === undefined || pollsShutdown(patroniVersion) ? STOP_POLL_MS : 0,
  },
  demotion: {
    of: "the leader's demotion",
    phase: 'detection',
    settings: () => ofPatroni('loop_wait', 'retry_timeout'),
    longestMs: ({ dcs, config }) => -dcs.model.timing.demotion(config.patroni, dcs.members).minMs,
    // This and the key both count from the last renewal, so the key's shortest time is a cycle too short here.
    shortestMs: ({ dcs, config: { patroni } }) =>
      patroni.loopWaitMs -
      dcs.model.timing.demotion(patroni, dcs.members).maxMs -
      (patroni.failsafeMode ? ASKS_MEMBERS_MS : 0),
  },
  'router-gives-up': {
    of: nameChecks,
    when: "if the router's check comes right after the fault, and ends the writes sooner",
    phase: 'detection',
    isOfRouter: true,
    settings: ({ config }) => findPolling(config)?.dropSettings ?? [],
    longestMs: (input) => -findGiveUp(input).minMs,
    // Clients go on writing to the old leader unless the router ends their sessions.
    shortestMs: (input) => (routerModelOf(input.config).endsSessions ? -findGiveUp(input).maxMs : -Infinity),
  },
  /** PostgreSQL ends the WAL sender of a silent standby, if its member key has not expired by then. */
  'standby-key': {
    of: "the standby's key",
    when: 'if the standby fails right after renewing its key',
    phase: 'detection',
    settings: (input) => [...listKeySettings(input), { program: 'PostgreSQL', name: 'wal_sender_timeout' }],
    longestMs: (input) => {
      const renewedMs = findRenewalMs(input.dcs.model.timing, input.config.dcs, input.dcsLeaderLostMs);
      return Math.min(
        renewedMs + findKeyMs(input),
        input.senderTimeoutMs ?? Infinity,
        input.config.patroni.senderTimeoutMs ?? Infinity,
      );
    },
  },
  /** Neither a crash of PostgreSQL nor the loss of a standby wakes Patroni (postgresql/sync.py, _ReplicaList). */
  'leader-loop': {
    of: "the leader's HA loop",
    when: "if the leader's Patroni has just ended a cycle, and acts only in its next",
    phase: 'detection',
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ config }) => config.patroni.loopWaitMs,
  },
  restart: {
    of: "PostgreSQL's restart",
    phase: 'promotion',
    isAllowance: true,
    settings: () => [],
    longestMs: () => RESTART_MS,
  },
  'failed-start': {
    of: 'a start of PostgreSQL that fails',
    phase: 'detection',
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ config }) => CRASH_STEP_MS + config.patroni.loopWaitMs,
  },
  handover: { of: 'the handover', phase: 'detection', settings: () => [], longestMs: () => CRASH_STEP_MS },
  /** It counts as it was measured. Without any bound, a delay that the data does not explain would pass too. */
  'data-work': {
    of: "the leader's work on its data",
    phase: 'promotion',
    isAllowance: true,
    settings: () => [],
    longestMs: ({ mode, work }) => sumWorkMs(listAwaitedWork(mode, work)),
  },
  /**
   * Replicas follow a leader in failsafe mode for ttl, even if its key is free, and then look in their next cycle (ha.py,
   * Failsafe.update_cluster; docs/reference/findings.md#after-failsafe). Its last call may have been a cycle earlier.
   */
  failsafe: {
    of: 'the end of failsafe mode',
    phase: 'election',
    settings: () => ofPatroni('ttl', 'loop_wait'),
    longestMs: ({ config: { patroni }, sinceFailsafeMs = Infinity }) =>
      sinceFailsafeMs < patroni.ttlMs ? patroni.ttlMs - sinceFailsafeMs + patroni.loopWaitMs : 0,
    shortestMs: ({ config: { patroni }, sinceFailsafeMs = Infinity }) =>
      Math.max(0, patroni.ttlMs - sinceFailsafeMs - patroni.loopWaitMs - patroni.retryTimeoutMs - CYCLE_JITTER_MS),
  },
  'replica-loop': {
    of: "the replicas' HA loop",
    when: 'if the replicas notice the free key only in their next cycle',
    phase: 'election',
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ dcs, config, mode, patroniVersion }) =>
      dcs.model.timing.noticeMs(config.patroni.loopWaitMs, KEY_EXPIRES.includes(mode), patroniVersion),
  },
  'dead-peer': {
    of: "the question to the old leader's REST API",
    phase: 'election',
    settings: () => [],
    longestMs: () => DEAD_PEER_MS,
  },
  /**
   * While the old leader sends WAL, each replica finds the other ahead, and both wait for their next cycle (ha.py,
   * _is_healthiest_node). They do so once if they find a primary that is about to demote itself.
   */
  'further-rounds': {
    of: 'further rounds of the election',
    phase: 'election',
    isAllowance: true,
    settings: () => ofPatroni('loop_wait'),
    longestMs: (input) => {
      const roundMs = input.config.patroni.loopWaitMs + (input.mode === 'frozen' ? DEAD_PEER_MS : 0);
      return outlivesKey(input) ? roundMs * (input.mode === 'cut-from-dcs' ? 1 : FURTHER_ROUNDS) : 0;
    },
  },
  /**
   * A replica sits out the cycles that begin within loop_wait of the key's loss, and further ones while WAL arrives
   * (ha.py, process_unhealthy_cluster).
   */
  'race-backoff': {
    of: "the replicas' back-off",
    when: 'if the replicas back off for as long as they may',
    phase: 'election',
    settings: () => ofPatroni('primary_race_backoff', 'loop_wait'),
    longestMs: (input) => {
      const { raceBackoffMs = 0, loopWaitMs } = input.config.patroni;
      return raceBackoffMs > 0 ? loopWaitMs + Math.max(loopWaitMs, outlivesKey(input) ? raceBackoffMs : 0) : 0;
    },
  },
  promotion: {
    of: 'the promotion',
    phase: 'promotion',
    track: 'node',
    settings: () => [],
    longestMs: () => PROMOTION_MS,
  },
  'standby-rewind': {
    of: "the remaining standby's rewind",
    when: 'if the remaining standby needs pg_rewind, since commits wait for it',
    phase: 'client',
    track: 'node',
    settings: () => [
      ...ofPatroni('synchronous_mode_strict', 'loop_wait'),
      { program: 'PostgreSQL', name: 'wal_receiver_status_interval' },
    ],
    longestMs: ({ config }) => estimateRewindWaitMs(config.patroni),
    isEndless: ({ standbyAhead }) => standbyAhead === 'stays-out',
  },
  /** A standby that asks the new leader too early, as before its slot is there, pauses until its next attempt. */
  'standby-reconnect': {
    of: "a standby's reconnection",
    when: "if commits wait for a standby's second attempt to connect",
    phase: 'client',
    track: 'node',
    settings: () => [{ program: 'PostgreSQL', name: 'wal_retrieve_retry_interval' }],
    longestMs: ({ standbyRetryMs = STANDBY_RETRY_MS }) => standbyRetryMs,
  },
  /** The new leader's key wakes a standby's Patroni, which may still need a second cycle to follow it. */
  'standby-loop': {
    of: "a standby's HA loop",
    phase: 'client',
    track: 'node',
    isAllowance: true,
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ config }) => config.patroni.loopWaitMs,
  },
  /** In strict mode with two members, the old leader is the only standby that there can be. */
  'old-leader': {
    of: "the old leader's return",
    phase: 'client',
    track: 'alongside',
    settings: () => ofPatroni('synchronous_mode_strict'),
    longestMs: ({ oldLeaderBackMs = Infinity }) => oldLeaderBackMs,
  },
  'standby-choice': {
    of: "the new leader's choice of a standby",
    when: 'if the new leader names its standby only in its next cycle',
    phase: 'client',
    track: 'node',
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ config }) => config.patroni.loopWaitMs,
  },
  'quorum-change': {
    of: 'the new leader to give up its lost standby',
    when: 'if the new leader gives up its lost standby only in its next cycle',
    phase: 'client',
    track: 'node',
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ config }) => config.patroni.loopWaitMs,
  },
  'router-checks': {
    of: nameChecks,
    when: (input) => `if ${nameChecks(input)} have just missed the leader`,
    phase: 'routing',
    track: 'router',
    isOfRouter: true,
    settings: ({ config }) => findPolling(config)?.settings ?? [],
    longestMs: ({ config }) => {
      const { intervalMs = 0, confirmMs = 0 } = findPolling(config) ?? {};
      return Math.max(intervalMs + confirmMs, config.vip?.keepalived?.followMs ?? 0);
    },
    shortestMs: ({ config }) => routerModelOf(config).leastRoutingMs?.(config) ?? 0,
  },
  'unread-router': {
    of: 'the route',
    phase: 'routing',
    isOfRouter: true,
    isAllowance: true,
    settings: () => [],
    longestMs: ({ config }) => (findPolling(config) ? 0 : (routerModelOf(config).assumedMs ?? 0)),
  },
  /** A host that lives on keeps the virtual IP until its check has failed `fall` times. */
  'address-leaves': {
    of: "keepalived's checks",
    phase: 'routing',
    track: 'alongside',
    isOfRouter: true,
    settings: () => ['interval', 'fall', 'advert_int'].map((name) => ({ program: 'keepalived', name })),
    longestMs: ({ config }) => config.vip?.keepalived?.leaveMs ?? 0,
  },
  /** A backup takes the virtual IP of a dead host once it has missed its advertisements. */
  'holder-silence': {
    of: "keepalived's takeover",
    when: 'if the holder of the virtual IP fails right after an advertisement',
    phase: 'routing',
    isOfRouter: true,
    settings: () => [{ program: 'keepalived', name: 'advert_int' }],
    longestMs: ({ config }) => findMasterDownMs(config.vip),
  },
  'pooler-retry': {
    of: "PgBouncer's next attempt",
    when: "if PgBouncer's last connection has failed just before the leader is ready",
    phase: 'client',
    track: 'router',
    isOfRouter: true,
    settings: () => [{ program: 'PgBouncer', name: 'server_login_retry' }],
    longestMs: ({ config }) => findPolling(config)?.retryMs ?? 0,
  },
  /** A connection may first wait for silent hosts, or for the pause of a pooler that `pooler-retry` does not count. */
  'next-attempt': {
    of: "a client's next attempt",
    phase: 'client',
    isOfRouter: true,
    isAllowance: true,
    settings: () => [],
    longestMs: ({ config, mode }) =>
      Math.max(0, (routerModelOf(config).attemptMs?.(config, mode) ?? 0) - (findPolling(config)?.retryMs ?? 0)),
  },
  /** Sessions hang at a silent leader until the router drops it, however soon another node leads. */
  'leader-drop': {
    of: "HAProxy's removal of the silent leader",
    when: 'if a session waits at the silent old leader until HAProxy drops it',
    phase: 'routing',
    track: 'alongside',
    isOfRouter: true,
    settings: ({ config }) => findPolling(config)?.dropSettings ?? [],
    longestMs: ({ config, mode, isFrozen = false }) => {
      // Beside a frozen Patroni, PostgreSQL goes on. Its commits hang only when their standby has left it.
      const hangs = mode === 'gone' || mode === 'isolated' || (mode === 'frozen' && config.patroni.synchronousMode);
      return hangs ? (routerModelOf(config).untilDropped?.(config, isFrozen || mode === 'frozen')?.maxMs ?? 0) : 0;
    },
  },
  /** An old leader that is back as a replica gets writes until the router drops it. */
  'replica-drop': {
    of: "HAProxy's removal of the old leader",
    when: 'if the old leader refuses writes until HAProxy drops it',
    phase: 'routing',
    track: 'alongside',
    isOfRouter: true,
    settings: ({ config }) =>
      findPolling(config)?.dropSettings?.filter(({ name }) => !name.startsWith('timeout')) ?? [],
    longestMs: ({ config }) => (config.haproxy ? HAPROXY_MODEL.untilGivenUp(config, 'refused').maxMs : 0),
  },
} as const satisfies Record<string, Row>;

export type TimerName = keyof typeof TIMERS;

/** Returns one timer as it runs in this failure. */
export function createTerm(name: TimerName, input: TimerInput): Term {
  const { of, when, settings, longestMs, shortestMs: _shortestMs, isEndless, ...row }: Row = TIMERS[name];
  return {
    ...row,
    name,
    of: typeof of === 'string' ? of : of(input),
    when: typeof when === 'function' ? when(input) : when,
    settings: settings(input),
    longestMs: (config) => longestMs({ ...input, config }),
    ...(isEndless?.(input) && { isEndless: true }),
  };
}

/** The longest that these timers take together, with the settings of the input. */
export function sumTimers(input: TimerInput, ...names: TimerName[]): number {
  const terms = names.map((name) => createTerm(name, input));
  return sumTerms(terms, input.config);
}

/** The least that these timers take together. */
export function sumShortest(input: TimerInput, names: readonly TimerName[]): number {
  const rows: Row[] = names.map((name) => TIMERS[name]);
  return rows.reduce((sum, { shortestMs }) => sum + (shortestMs?.(input) ?? 0), 0);
}

/** The history has no priorities. The time to admit a host includes this wait, and the lowest priority bounds it. */
function findMasterDownMs({ vrrp, admission }: TimerInput['config']['vip'] = {}): number {
  if (!vrrp) return 0;
  const ofAdmission = admission ? admission.confirmMs - (vrrp.rise - 1) * admission.intervalMs : Infinity;
  return Math.min(ofAdmission, predictMasterDownMs(vrrp.advertMs, 1, vrrp.advertMs > 1000 ? 3 : 2));
}

function findKeyMs({ dcs, config }: TimerInput): number {
  return dcs.model.timing.expiry(config.patroni, config.dcs).maxMs;
}

/** How long the key lives at least, from its last renewal. */
function findLeastKeyMs({ dcs, config }: TimerInput): number {
  return nameEarlyEnd(config.dcs) === undefined ? dcs.model.timing.expiry(config.patroni, config.dcs).minMs : 0;
}

/** Whether the old leader may still be a primary, and send WAL, when its key expires. */
function outlivesKey(input: TimerInput): boolean {
  const { dcs, config, mode } = input;
  if (mode !== 'cut-from-dcs') return mode === 'frozen' || mode === 'orphaned';
  return dcs.model.timing.demotion(config.patroni, dcs.members).maxMs > findLeastKeyMs(input);
}

/** etcd grants no lease that is shorter than its elections. */
function listKeySettings(input: TimerInput): ProgramSetting[] {
  const { patroni, dcs } = input.config;
  const isRaised = input.dcs.model.timing.expiry(patroni, dcs).minMs > patroni.ttlMs;
  return [...ofPatroni('ttl'), ...(isRaised ? listElectionSettings(input) : [])];
}

function listElectionSettings({ dcs: { model } }: TimerInput): ProgramSetting[] {
  const name = model.timing.electionSetting;
  return name === undefined ? [] : [{ program: model.title, name }];
}

function findGiveUp({ config, mode }: TimerInput): DurationRange {
  return routerModelOf(config).untilGivenUp(config, mode === 'frozen' ? 'silent' : 'refused');
}

function findPolling(config: EffectiveConfig): Polling | undefined {
  return routerModelOf(config).polling?.(config);
}

function nameChecks({ config }: TimerInput): string {
  return `${findPolling(config)?.title ?? 'the router'}'s checks`;
}
