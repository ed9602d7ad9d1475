import type { DurationRange } from '../../../core/units.js';
import type { EffectiveConfig } from '../../../history/events.js';
import { formatBound } from '../../../core/units.js';
import type { Bound } from '../bound.js';
import type { ProxyModel } from '../process-model.js';
import type { SettingKnob, RouterModel, RoutingPolicy } from '../router-model.js';
import { acceptsLeaderOnly, passedBy } from './health-check.js';

type HaproxyConfig = NonNullable<EffectiveConfig['haproxy']>;

/** The total time that HAProxy's checks may take to be answered while Patroni promotes. */
const CHECK_ANSWERS_MS = 1000;
/** For an attempt to connect that is under way when HAProxy routes to the new leader. */
const CLIENT_CONNECT_MS = 1000;

/** @throws Error (a bug) for a configuration without HAProxy. */
function settingsIn({ haproxy }: EffectiveConfig): HaproxyConfig {
  if (!haproxy) throw new Error('the configuration in force has no settings of HAProxy');
  return haproxy;
}

/** T6 → T7. At least 0: the check follows the lock, so HAProxy may see the new leader from T4 on. */
function routing(config: EffectiveConfig): Bound {
  const { downinterMs, fastinterMs, rwRise } = settingsIn(config);
  return {
    minMs: 0,
    maxMs: downinterMs + riseMs(config) + CHECK_ANSWERS_MS,
    rule:
      `0 (HAProxy's check follows the lock, which comes before the promotion) … ` +
      `downinter ${formatBound(downinterMs)} + (rise ${rwRise} − 1) × fastinter ${formatBound(fastinterMs)} + ` +
      '1 s for the answers',
  };
}

/** How long a server that was down takes from its first successful check to UP. */
function riseMs(config: EffectiveConfig): number {
  const { rwRise, fastinterMs } = settingsIn(config);
  return Math.max(0, rwRise - 1) * fastinterMs;
}

type Checks = Pick<HaproxyConfig, 'interMs' | 'fastinterMs' | 'fall'>;

/**
 * Until `fall` checks have failed, each after `checkMs`. The first may begin at once or after `inter`. A pause counts
 * from the end of the check before it.
 */
export function fallingMs({ interMs, fastinterMs, fall }: Checks, checkMs: number): DurationRange {
  const minMs = fall * checkMs + Math.max(0, fall - 1) * fastinterMs;
  return { minMs, maxMs: interMs + minMs };
}

/** How long HAProxy routes to a leader whose Patroni lets each check time out, or refuses it at once. */
function untilGivenUp(config: EffectiveConfig, rest: 'silent' | 'refused'): DurationRange {
  const settings = settingsIn(config);
  return fallingMs(settings, rest === 'silent' ? settings.timeoutCheckMs : 0);
}

/**
 * How long a check waits for a host that accepts no connection: `inter`, or `timeout connect` if that is shorter and
 * `timeout check` is set (tcpcheck.c, tcpcheck_eval_connect). An unset `timeout check` is recorded as `inter`.
 */
export function unansweredCheckMs({
  interMs,
  timeoutCheckMs,
  timeoutConnectMs,
}: Pick<HaproxyConfig, 'interMs' | 'timeoutCheckMs' | 'timeoutConnectMs'>): number {
  return timeoutCheckMs === interMs ? interMs : Math.min(interMs, timeoutConnectMs);
}

function untilDropped({ haproxy }: EffectiveConfig, isFrozen: boolean): Bound | undefined {
  if (!haproxy) return undefined;
  const { interMs, fastinterMs, fall, timeoutCheckMs } = haproxy;
  const checkMs = isFrozen ? timeoutCheckMs : unansweredCheckMs(haproxy);
  const rule =
    `inter ${formatBound(interMs)} + fall ${fall} × ${formatBound(checkMs)} for a check to time out + ` +
    `(fall − 1) × fastinter ${formatBound(fastinterMs)}`;
  return { ...fallingMs(haproxy, checkMs), rule };
}

/**
 * How long HAProxy may take to mark a server DOWN whose checks fail at once: `fall` checks, at most `inter` apart.
 */
function noticeMs(config: EffectiveConfig): number {
  const { fall, fastinterMs, interMs } = settingsIn(config);
  return fall * Math.max(fastinterMs, interMs);
}

function policyOf(check: string): RoutingPolicy {
  return {
    text: check,
    leaderOnly: acceptsLeaderOnly(check),
    replicasOnly: passedBy(check) === 'replicas' && check.includes('/replica'),
  };
}

type NumericKey = {
  [K in keyof HaproxyConfig]-?: HaproxyConfig[K] extends number ? K : never;
}[keyof HaproxyConfig];

const knob = (
  setting: string,
  key: NumericKey,
  values: readonly number[],
  cost: string,
  isCount = false,
): SettingKnob => ({
  setting,
  cost: () => cost,
  isCount,
  values,
  read: (config) => settingsIn(config)[key],
  write: (config, value) => ({ ...config, haproxy: { ...settingsIn(config), [key]: value } }),
});

const CHECKS = 'a shorter one asks the REST API of Patroni more often';

/** What HAProxy contributes to predictions and verdicts. */
export const HAPROXY_MODEL: RouterModel = {
  title: 'HAProxy',
  hasView: true,
  endsSessions: true,
  routing,
  leastRoutingMs: (config) => (acceptsLeaderOnly(settingsIn(config).rwCheck) ? riseMs(config) : 0),
  polling: (config) =>
    config.haproxy && { title: 'HAProxy', intervalMs: config.haproxy.downinterMs, confirmMs: riseMs(config) },
  untilGivenUp,
  untilDropped,
  noticeMs,
  attempt: () => ({ maxMs: CLIENT_CONNECT_MS, rule: '1 s for an attempt that was under way' }),
  writePolicy: (config) => policyOf(settingsIn(config).rwCheck),
  readPolicy: (config) => policyOf(settingsIn(config).roCheck),
  describeEndpoint: (port) => `port ${port}`,
  knobs: [
    knob('HAProxy downinter', 'downinterMs', [500, 1000, 2000, 5000], CHECKS),
    knob('HAProxy fastinter', 'fastinterMs', [250, 500, 1000, 2000], CHECKS),
    knob('HAProxy rise', 'rwRise', [1, 2, 3], 'a smaller one trusts a server after fewer answers', true),
  ],
};

export const HAPROXY_PROCESS: ProxyModel = {
  title: 'HAProxy',
  pgrep: '-x haproxy',
  command: /^(\S*\/)?haproxy( |$)/,
  roles: ['haproxy'],
  isServer: true,
  isServedByChildren: true,
  canBeKeptDown: true,
  usualPorts: [5000, 5001, 5432, 5433, 5434],
  observer: 'haproxy-stats',
};
