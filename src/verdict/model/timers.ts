import { HAPROXY_MODEL } from '../../cluster/components/haproxy/model.js';
import type { ProgramSetting } from '../../cluster/components/bound.js';
import { predictMasterDownMs } from '../../cluster/components/keepalived/master-down.js';
import type { Polling } from '../../cluster/components/router-model.js';
import { routerModelOf } from '../../cluster/components/router-models.js';
import type { EffectiveConfig } from '../../history/events.js';
import { routeOf } from '../../history/route.js';
import type { FailureMode, TimerInput } from './bound.js';
import { recommendWriteTimeoutMs } from './client-timeout.js';
import { findRenewalMs } from './lease.js';
import { leaderDropOf } from './silent-nodes.js';
import { estimateRewindWaitMs } from './standby-reply.js';
import { sumTerms, type Term } from './terms.js';

/**
 * The one list of the timers that writes can wait for. Their sum is the estimate before a run. A prediction adds margins
 * to it, and a run's worst case adds to the measurement what the run has not used of each.
 */

/** Patroni's timeout for a member's REST API when it asks which is ahead; hard-coded (ha.py, fetch_node_status). */
const DEAD_PEER_MS = 2000;
/** What a promotion and the first write take on an idle machine, with a nearly empty database. */
const PROMOTION_MS = 500;

/** The leader stops renewing its key, and does not give it up. */
export const KEY_EXPIRES: readonly FailureMode[] = ['gone', 'isolated', 'frozen', 'orphaned', 'cut-from-dcs'];
export const CRASHES: readonly FailureMode[] = ['crash-in-place', 'crash-failover', 'crash-unstartable'];

interface Row extends Omit<Term, 'name' | 'of' | 'settings' | 'longestMs' | 'isEndless'> {
  of: string | ((input: TimerInput) => string);
  settings: (input: TimerInput) => readonly ProgramSetting[];
  longestMs: (input: TimerInput) => number;
  isEndless?: (input: TimerInput) => boolean;
}

const ofPatroni = (...names: string[]): ProgramSetting[] => names.map((name) => ({ program: 'Patroni', name }));

const TIMERS = {
  'dcs-election': {
    of: "the DCS's election",
    phase: 'detection',
    settings: listElectionSettings,
    longestMs: ({ dcs, config, dcsLeaderLostMs }) => findRenewalMs(dcs.model.timing, config.dcs, dcsLeaderLostMs),
  },
  'leader-key': { of: 'the leader key', phase: 'detection', settings: listKeySettings, longestMs: findKeyMs },
  demotion: {
    of: "the leader's demotion",
    phase: 'detection',
    settings: () => ofPatroni('loop_wait', 'retry_timeout'),
    longestMs: ({ dcs, config }) => -dcs.model.timing.demotion(config.patroni, dcs.members).minMs,
  },
  'router-gives-up': {
    of: nameChecks,
    phase: 'detection',
    isOfRouter: true,
    settings: ({ config }) => findPolling(config)?.dropSettings ?? [],
    longestMs: ({ config, mode }) =>
      -routerModelOf(config).untilGivenUp(config, mode === 'frozen' ? 'silent' : 'refused').minMs,
  },
  /** PostgreSQL ends the WAL sender of a silent standby, if its member key has not expired by then. */
  'standby-key': {
    of: "the standby's key",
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
    phase: 'detection',
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ config }) => config.patroni.loopWaitMs,
  },
  'replica-loop': {
    of: "the replicas' HA loop",
    phase: 'election',
    settings: () => ofPatroni('loop_wait'),
    longestMs: (input) => findNotice(input).maxMs,
  },
  'dead-peer': {
    of: "the question to the old leader's REST API",
    phase: 'election',
    settings: () => [],
    longestMs: () => DEAD_PEER_MS,
  },
  /** A replica sits out the cycles that begin within loop_wait of the key's loss (ha.py, process_unhealthy_cluster). */
  'race-backoff': {
    of: "the replicas' back-off",
    phase: 'election',
    settings: () => ofPatroni('primary_race_backoff', 'loop_wait'),
    longestMs: ({ config: { patroni } }) => ((patroni.raceBackoffMs ?? 0) > 0 ? 2 * patroni.loopWaitMs : 0),
  },
  promotion: {
    of: 'the promotion',
    phase: 'promotion',
    track: 'node',
    settings: () => [],
    longestMs: () => PROMOTION_MS,
  },
  'standby-rewind': {
    of: "a standby's rewind",
    phase: 'client',
    track: 'node',
    settings: () => [...ofPatroni('loop_wait'), { program: 'PostgreSQL', name: 'wal_receiver_status_interval' }],
    longestMs: ({ config }) => estimateRewindWaitMs(config.patroni),
    isEndless: ({ standbyAhead }) => standbyAhead === 'stays-out',
  },
  'standby-choice': {
    of: "the new leader's choice of a standby",
    phase: 'client',
    track: 'node',
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ config }) => config.patroni.loopWaitMs,
  },
  'quorum-change': {
    of: 'the new leader to give up its lost standby',
    phase: 'client',
    track: 'node',
    settings: () => ofPatroni('loop_wait'),
    longestMs: ({ config }) => config.patroni.loopWaitMs,
  },
  'router-checks': {
    of: nameChecks,
    phase: 'routing',
    track: 'router',
    isOfRouter: true,
    settings: ({ config }) => findPolling(config)?.settings ?? [],
    longestMs: ({ config }) => {
      const { intervalMs = 0, confirmMs = 0 } = findPolling(config) ?? {};
      return Math.max(intervalMs + confirmMs, config.vip?.keepalived?.followMs ?? 0);
    },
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
    phase: 'routing',
    isOfRouter: true,
    settings: () => [{ program: 'keepalived', name: 'advert_int' }],
    longestMs: ({ config }) => findMasterDownMs(config.vip),
  },
  'pooler-retry': {
    of: "PgBouncer's next attempt",
    phase: 'client',
    track: 'router',
    isOfRouter: true,
    settings: () => [{ program: 'PgBouncer', name: 'server_login_retry' }],
    longestMs: ({ config }) => findPolling(config)?.retryMs ?? 0,
  },
  /** Sessions hang at a silent leader until the router drops it, however soon another node leads. */
  'leader-drop': {
    of: "HAProxy's checks of a silent server",
    phase: 'routing',
    track: 'alongside',
    isOfRouter: true,
    settings: ({ config }) => findPolling(config)?.dropSettings ?? [],
    longestMs: (input) => leaderDropOf(input)?.maxMs ?? 0,
  },
  /** A session that is open at a silent host itself waits until its client gives up. */
  'client-timeout': {
    of: "the clients' own timeout",
    phase: 'client',
    track: 'alongside',
    settings: ({ config }) => (config.patroni.synchronousMode ? ofPatroni('ttl', 'loop_wait') : []),
    longestMs: ({ config }) =>
      routeOf(config).writeTimeoutMs === undefined ? 0 : recommendWriteTimeoutMs(config.patroni),
  },
  /** An old leader that is back as a replica gets writes until the router drops it. */
  'replica-drop': {
    of: "HAProxy's checks of the old leader",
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
  const { of, settings, longestMs, isEndless, ...row }: Row = TIMERS[name];
  return {
    ...row,
    name,
    of: typeof of === 'string' ? of : of(input),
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

/** The timers from the death of the leader's host until the first write of its successor. */
export function listFailoverTimers({ standbyAhead, lacksQuorum, awaitsChoice }: TimerInput): TimerName[] {
  const ofElection = ['replica-loop', 'dead-peer', 'race-backoff'] as const;
  const ofNode: TimerName[] = ['promotion'];
  if (standbyAhead) ofNode.push('standby-rewind');
  if (awaitsChoice) ofNode.push('standby-choice');
  if (lacksQuorum) ofNode.push('quorum-change');
  const ofRoute = ['router-checks', 'pooler-retry', 'leader-drop', 'client-timeout'] as const;
  return ['dcs-election', 'leader-key', ...ofElection, ...ofNode, ...ofRoute];
}

/** The timers until the leader has given up a synchronous standby that has fallen silent. */
export const SILENT_STANDBY_TIMERS: readonly TimerName[] = ['standby-key', 'leader-loop'];

/** How long a replica may sleep on after the leader key has gone. */
export function findNotice({ dcs, config, mode, patroniVersion }: TimerInput): { maxMs: number; rule: string } {
  return dcs.model.timing.notice(config.patroni.loopWaitMs, KEY_EXPIRES.includes(mode), patroniVersion);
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

function findPolling(config: EffectiveConfig): Polling | undefined {
  return routerModelOf(config).polling?.(config);
}

function nameChecks({ config }: TimerInput): string {
  return `${findPolling(config)?.title ?? 'the router'}'s checks`;
}
