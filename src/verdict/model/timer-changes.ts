import type { DcsModel } from '../../cluster/components/dcs.js';
import { predictMasterDownMs } from '../../cluster/components/keepalived/master-down.js';
import type { VrrpTimers } from '../../history/effective-config.js';
import { formatList } from '../../core/words.js';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { getProcedure } from '../../cluster/procedures/registry.js';
import { byHand, setDynamic, setProxy, type Edit } from '../../cluster/source/edit.js';
import type { EffectiveConfig } from '../../history/events.js';
import { ENOUGH_RETRY_TIMEOUT_S } from '../hazards/promises.js';
import { LEAST_RETRY_S, listShorterTimers, timersOf, type Timers } from './patroni-timers.js';

/** The one list of the changes that shorten a timer. `adviser.ts` chooses among them. */

/** As in deployment/fix.ts. Where an `unverified` one is false, the change does harm. */
interface Precondition {
  text: string;
  state: 'caveat' | 'verified' | 'unverified';
}

export interface TimerChange {
  name: 'pooler' | 'admission' | 'drop' | 'address' | 'election' | 'sender' | 'patroni' | 'fail-over';
  edits: readonly Edit[];
  apply: (config: EffectiveConfig) => EffectiveConfig;
  /** Its risk and effort, beside those of the others. */
  price: number;
  /** The same in sentences. */
  costs: readonly string[];
  preconditions: readonly [Precondition, ...Precondition[]];
}

/** The cluster whose timers are changed. */
export interface TimedCluster {
  config: EffectiveConfig;
  dcs: DcsModel;
  patroniVersion: string;
  /** The longest that the DCS takes to elect its own leader. Absent: it has no elections that we know of. */
  dcsElectionMs?: number | undefined;
  /** The HAProxy of `config` is one that we have added. */
  isProxyOurs?: boolean | undefined;
  /** Commits wait too long for a silent standby, and the cluster has no other. */
  hasLostOnlyStandby?: boolean | undefined;
}

/** The keys of Patroni's dynamic configuration that a change can set. */
export const DYNAMIC_SETTINGS = [
  'ttl',
  'loop_wait',
  'retry_timeout',
  'failsafe_mode',
  'primary_start_timeout',
  'postgresql.parameters.wal_sender_timeout',
];

/** The pause of a check, or of a pooler, after a change. */
const QUICK_MS = 1000;
const SENDER_TIMEOUTS_S = [20, 10];
/** So many checks that each take a second, a second apart, end well within the shortest ttl. */
const MOST_FALL = 5;
/** Two checks, and the silence after which a host of the lowest priority takes the address. */
const QUICK_MOVE_MS = 2 * QUICK_MS + predictMasterDownMs(QUICK_MS, 1, 3);

type Checks = Pick<NonNullable<EffectiveConfig['haproxy']>, `${'inter' | 'downinter' | 'fastinter'}Ms` | 'fall'>;

/** Lists the changes outside Patroni that would shorten something. */
export function listChanges(cluster: TimedCluster): TimerChange[] {
  const { config, isProxyOurs } = cluster;
  const checks = isProxyOurs ? undefined : config.haproxy;
  const ofProxy = checks ? [admitSooner(checks), dropSooner(checks)] : [];
  const ofSender = cluster.hasLostOnlyStandby ? SENDER_TIMEOUTS_S.map(endSenderSooner) : [];
  return [...ofSender, electSooner(cluster), retrySooner(config), ...ofProxy, moveSooner(config)].filter(
    (one) => one !== undefined,
  );
}

/** Lists the changes of Patroni's own timers, of which a fix has one at most. `others` are made too. */
export function listPatroniChanges(cluster: TimedCluster, others: readonly TimerChange[]): TimerChange[] {
  const { config, dcs, patroniVersion, dcsElectionMs = 0 } = cluster;
  const electionMs = others.some(({ name }) => name === 'election') ? findQuickElectionMs(dcs) : dcsElectionMs;
  // Only failsafe mode makes a short retry_timeout safe.
  const safeS = isSince(patroniVersion, '3.0') ? LEAST_RETRY_S : ENOUGH_RETRY_TIMEOUT_S;
  const all = listShorterTimers(timersOf(config.patroni), Math.max(safeS, Math.ceil(electionMs / 1000)));
  return all.map((timers) => setPatroniTimers(config.patroni, timers));
}

function setPatroniTimers(patroni: EffectiveConfig['patroni'], timers: Timers): TimerChange {
  const old = timersOf(patroni);
  const changed = (['ttl', 'loop_wait', 'retry_timeout'] as const).filter((name) => timers[name] < old[name]);
  const { ttl, loop_wait: loop, retry_timeout: retry } = timers;
  const isRetryShort = retry < old.retry_timeout && retry < ENOUGH_RETRY_TIMEOUT_S;
  const needsFailsafe = isRetryShort && !patroni.failsafeMode;
  // Among the same settings, the smaller change is the cheaper one.
  const weigh = (name: keyof Timers, price: number): number =>
    changed.includes(name) ? price * (1 + (1 - timers[name] / old[name]) / 4) : 0;
  const costs = [
    retry < old.retry_timeout && `A leader that cannot reach the DCS for ${retry} s may demote itself.`,
    retry === old.retry_timeout &&
      ttl < old.ttl &&
      `A leader whose Patroni stalls for ${ttl - loop} s may lose its key.`,
    retry === old.retry_timeout && loop < old.loop_wait && 'Each Patroni asks the DCS more often.',
  ];
  const isSafe = retry === old.retry_timeout || patroni.failsafeMode || needsFailsafe;
  return {
    name: 'patroni',
    edits: [
      ...changed.map((name) => setDynamic(name, timers[name])),
      ...(needsFailsafe ? [setDynamic('failsafe_mode', true)] : []),
    ],
    apply: (config) => ({
      ...config,
      patroni: { ...config.patroni, ttlMs: 1000 * ttl, loopWaitMs: 1000 * loop, retryTimeoutMs: 1000 * retry },
    }),
    price: weigh('loop_wait', 2) + weigh('ttl', 3) + weigh('retry_timeout', 3) + (isRetryShort ? 6 : 0),
    costs: costs.filter((text) => text !== false),
    preconditions: [
      {
        text: `Patroni's logs show no request to the DCS that took ${retry} s, and its REST API answers within a second.`,
        state: isSafe ? 'verified' : 'unverified',
      },
      ...(needsFailsafe ? [{ text: getProcedure('failsafe-mode').needs, state: 'caveat' } as const] : []),
    ],
  };
}

/**
 * Patroni's timers alone leave the WAL sender of the silent standby running. Once that node is back, Patroni names it
 * again, and commits wait for TCP's next retransmission.
 */
function endSenderSooner(seconds: number, index: number): TimerChange {
  return {
    name: 'sender',
    edits: [setDynamic('postgresql.parameters.wal_sender_timeout', `${seconds}s`)],
    apply: (config) => ({ ...config, patroni: { ...config.patroni, senderTimeoutMs: 1000 * seconds } }),
    price: 1 + index / 2,
    costs: [`PostgreSQL disconnects a replica or a logical subscriber that is silent for ${seconds} s.`],
    preconditions: [
      { text: `No replica or logical subscriber pauses for ${seconds} s in normal work.`, state: 'unverified' },
    ],
  };
}

function retrySooner({ pgbouncer, pooler }: EffectiveConfig): TimerChange | undefined {
  if (Math.max(pgbouncer?.serverLoginRetryMs ?? 0, pooler?.loginRetryMs ?? 0) <= QUICK_MS) return undefined;
  return {
    name: 'pooler',
    edits: [
      byHand('set `server_login_retry = 1` under [pgbouncer], and reload PgBouncer', {
        program: 'PgBouncer',
        name: 'server_login_retry',
      }),
    ],
    apply: (config) => ({
      ...config,
      ...(config.pgbouncer && { pgbouncer: { ...config.pgbouncer, serverLoginRetryMs: QUICK_MS } }),
      ...(config.pooler && { pooler: { ...config.pooler, loginRetryMs: QUICK_MS } }),
    }),
    price: 1,
    costs: ['PgBouncer connects more often to a server that is down, or that refuses its login.'],
    preconditions: [
      { text: 'PostgreSQL can take one more connection attempt a second for each pool.', state: 'caveat' },
    ],
  };
}

/** Makes HAProxy take a new leader in sooner. */
export function admitSooner(checks: Checks): TimerChange | undefined {
  return changeChecks('admission', listSlowPauses(checks, 'downinter', 'fastinter'), false);
}

/** Makes HAProxy drop a silent leader before any ttl is over. */
export function dropSooner(checks: Checks): TimerChange | undefined {
  return changeChecks('drop', listSlowPauses(checks, 'inter', 'fastinter'), checks.fall > MOST_FALL);
}

type Pause = 'inter' | 'downinter' | 'fastinter';

function listSlowPauses(checks: Checks, ...names: Pause[]): Pause[] {
  return names.filter((name) => checks[`${name}Ms`] > QUICK_MS);
}

function changeChecks(name: 'admission' | 'drop', pauses: Pause[], lowersFall: boolean): TimerChange | undefined {
  if (pauses.length === 0 && !lowersFall) return undefined;
  const apply = (config: EffectiveConfig): EffectiveConfig => {
    if (!config.haproxy) return config;
    const { interMs, timeoutCheckMs, hasTimeoutCheck = timeoutCheckMs !== interMs } = config.haproxy;
    const haproxy = { ...config.haproxy, hasTimeoutCheck, ...(lowersFall && { fall: MOST_FALL }) };
    for (const pause of pauses) haproxy[`${pause}Ms`] = QUICK_MS;
    return { ...config, haproxy: hasTimeoutCheck ? haproxy : { ...haproxy, timeoutCheckMs: haproxy.interMs } };
  };
  return {
    name,
    edits: [
      ...pauses.map((pause) => setProxy('write', pause, '1s')),
      ...(lowersFall ? [setProxy('write', 'fall', String(MOST_FALL))] : []),
    ],
    apply,
    price: name === 'admission' ? 1.5 : 2.5,
    costs: ['HAProxy asks Patroni more often, and drops a slow node sooner.'],
    preconditions: [{ text: "Patroni's REST API answers within a second.", state: 'caveat' }],
  };
}

/** Where the history does not have the user's values, each one is set. */
const UNKNOWN_VRRP: VrrpTimers = {
  advertMs: Infinity,
  intervalMs: Infinity,
  rise: Infinity,
  fall: Infinity,
  preemptDelayMs: Infinity,
};

function moveSooner({ vip }: EffectiveConfig): TimerChange | undefined {
  if (!vip?.keepalived && vip?.advertIntMs === undefined) return undefined;
  const { followMs = 0, leaveMs = 0 } = vip.keepalived ?? {};
  const quick = {
    keepalived: { followMs: Math.min(followMs, QUICK_MOVE_MS), leaveMs: Math.min(leaveMs, QUICK_MOVE_MS) },
    admission: { intervalMs: QUICK_MS, confirmMs: QUICK_MOVE_MS - QUICK_MS },
  };
  const { advertMs, intervalMs, rise, fall, preemptDelayMs } = vip.vrrp ?? UNKNOWN_VRRP;
  const changesAdverts = advertMs > QUICK_MS;
  const values = [
    changesAdverts && '`advert_int 1`',
    intervalMs > QUICK_MS && '`interval 1`',
    rise > 2 && '`rise 2`',
    fall > 2 && '`fall 2`',
    preemptDelayMs > 0 && 'no `preempt_delay`',
  ].filter((text) => text !== false);
  if (values.length === 0) return undefined;
  const step = `give keepalived on all hosts ${formatList(values)}, and reload them${changesAdverts ? ' together' : ''}`;
  return {
    name: 'address',
    edits: [byHand(step, { program: 'keepalived', name: 'interval' })],
    apply: (config) => ({ ...config, vip: { ...config.vip, ...quick } }),
    price: 4,
    costs: [
      'A short stall of a host moves the virtual IP.',
      ...(changesAdverts ? ['While `advert_int` differs among the hosts, two of them have it.'] : []),
    ],
    preconditions: [
      {
        text: `Its checks answer within a second${changesAdverts ? ', and you can reload all hosts within a few seconds' : ''}.`,
        state: 'unverified',
      },
    ],
  };
}

/** The DCS's election with the timers that `quickerElection` names. */
function findQuickElectionMs({ timing }: DcsModel): number {
  return timing.election?.({}) ?? 0;
}

function electSooner({ dcs, dcsElectionMs = 0 }: TimedCluster): TimerChange | undefined {
  const { quickerElection, electionSetting = '' } = dcs.timing;
  if (quickerElection === undefined || dcsElectionMs <= findQuickElectionMs(dcs)) return undefined;
  return {
    name: 'election',
    edits: [byHand(quickerElection, { program: dcs.title, name: electionSetting })],
    apply: (config) => {
      const { electionMs: _electionMs, raftMultiplier: _multiplier, isUnread: _isUnread, ...kept } = config.dcs ?? {};
      return { ...config, dcs: kept };
    },
    price: 6,
    costs: ['A slow disk or network makes the DCS elect more often.'],
    preconditions: [
      {
        text: 'The members of the DCS answer each other, and flush to their disks, within a few milliseconds.',
        state: 'unverified',
      },
    ],
  };
}

/** Turns a crash of PostgreSQL into a failover. It is the only change that can lose writes, so no list has it. */
export function failOverOnCrash(keepsWrites: boolean): TimerChange {
  const { needs, costs } = getProcedure('fail-over-on-crash');
  const wouldRather = 'You would rather lose the last writes than wait for a crash recovery.';
  return {
    name: 'fail-over',
    edits: [setDynamic('primary_start_timeout', 0)],
    apply: (config) => config,
    price: Infinity,
    costs: [
      costs,
      ...(keepsWrites ? [] : ['In your cluster it can lose acknowledged writes, which waiting does not.']),
      // patroni/patroni#3121: with a timeout of 0, `recover` in ha.py skips the plain start of a crashed primary.
      'If no replica may take over just then, as when all lag too far, no failover happens: the leader recovers in ' +
        'single-user mode before it starts, which takes longer than with a timeout above 0.',
    ],
    preconditions: [
      { text: needs, state: 'unverified' },
      { text: 'Before Patroni 3.0, you write master_start_timeout.', state: 'caveat' },
      ...(keepsWrites ? [] : [{ text: wouldRather, state: 'unverified' } as const]),
    ],
  };
}

/** What several changes amount to, each edit and sentence once. */
export function joinChanges(changes: readonly TimerChange[]): {
  edits: Edit[];
  cost: string;
  preconditions: Precondition[];
} {
  const keepDistinct = <Item>(items: Item[]): Item[] => [
    ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
  ];
  return {
    edits: keepDistinct(changes.flatMap(({ edits }) => edits)),
    cost: keepDistinct(changes.flatMap(({ costs }) => costs)).join(' '),
    preconditions: keepDistinct(changes.flatMap(({ preconditions }) => preconditions)),
  };
}
