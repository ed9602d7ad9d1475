import type { DurationRange } from '../../../core/units.js';
import type { EffectiveConfig } from '../../../history/events.js';
import type { ProxyModel } from '../process-model.js';
import type { RouterModel, RoutingPolicy } from '../router-model.js';
import { acceptsLeaderOnly, passedBy } from './health-check.js';

type HaproxyConfig = NonNullable<EffectiveConfig['haproxy']>;

/** @throws Error (a bug) for a configuration without HAProxy. */
function settingsIn({ haproxy }: EffectiveConfig): HaproxyConfig {
  if (!haproxy) throw new Error('the configuration in force has no settings of HAProxy');
  return haproxy;
}

type Spread = Pick<HaproxyConfig, 'spreadPercent'>;

/** How long pauses between checks may really take, since `spread-checks` varies each at random (check.c). */
function spreadPauses({ spreadPercent = 0 }: Spread, pausesMs: number): DurationRange {
  const spreadMs = (pausesMs * spreadPercent) / 100;
  return { minMs: pausesMs - spreadMs, maxMs: pausesMs + spreadMs };
}

/** How long a server that is down waits for its next check, and then until it is UP. */
export function findAdmission(checks: Spread & Pick<HaproxyConfig, 'downinterMs' | 'fastinterMs' | 'rwRise'>): {
  interval: DurationRange;
  confirm: DurationRange;
} {
  const { downinterMs, fastinterMs, rwRise } = checks;
  return {
    interval: spreadPauses(checks, downinterMs),
    confirm: spreadPauses(checks, Math.max(0, rwRise - 1) * fastinterMs),
  };
}

type Checks = Pick<HaproxyConfig, 'interMs' | 'fastinterMs' | 'fall' | 'spreadPercent'>;

/**
 * Until `fall` checks have failed, each after `checkMs`. The first may begin at once or after `inter`. A pause counts
 * from the end of the check before it.
 */
export function fallingMs(checks: Checks, checkMs: number): DurationRange {
  const { interMs, fastinterMs, fall } = checks;
  const betweenMs = Math.max(0, fall - 1) * fastinterMs;
  return {
    minMs: fall * checkMs + spreadPauses(checks, betweenMs).minMs,
    maxMs: fall * checkMs + spreadPauses(checks, interMs + betweenMs).maxMs,
  };
}

/** How long HAProxy routes to a leader whose Patroni lets each check time out, or refuses it at once. */
function untilGivenUp(config: EffectiveConfig, rest: 'silent' | 'refused'): DurationRange {
  const settings = settingsIn(config);
  return fallingMs(settings, rest === 'silent' ? settings.timeoutCheckMs : 0);
}

/**
 * How long a check waits for a host that accepts no connection: `inter`, or `timeout connect` if that is shorter and
 * `timeout check` is set (tcpcheck.c, tcpcheck_eval_connect). Where the file was not read, a `timeout check` that
 * equals `inter` is taken to be unset, which gives the longer time.
 */
export function unansweredCheckMs({
  interMs,
  timeoutCheckMs,
  timeoutConnectMs,
  hasTimeoutCheck = timeoutCheckMs !== interMs,
}: Pick<HaproxyConfig, 'interMs' | 'timeoutCheckMs' | 'timeoutConnectMs' | 'hasTimeoutCheck'>): number {
  return hasTimeoutCheck ? Math.min(interMs, timeoutConnectMs) : interMs;
}

function untilDropped({ haproxy }: EffectiveConfig, isFrozen: boolean): DurationRange | undefined {
  return haproxy && fallingMs(haproxy, isFrozen ? haproxy.timeoutCheckMs : unansweredCheckMs(haproxy));
}

/**
 * How long HAProxy may take to mark a server DOWN whose checks fail at once: `fall` checks, at most `inter` apart.
 */
function noticeMs(config: EffectiveConfig): number {
  const settings = settingsIn(config);
  return spreadPauses(settings, settings.fall * Math.max(settings.fastinterMs, settings.interMs)).maxMs;
}

function policyOf(check: string): RoutingPolicy {
  return {
    text: check,
    leaderOnly: acceptsLeaderOnly(check),
    replicasOnly: passedBy(check) === 'replicas' && check.includes('/replica'),
  };
}

/** What HAProxy contributes to predictions and verdicts. */
export const HAPROXY_MODEL: RouterModel = {
  title: 'HAProxy',
  hasView: true,
  endsSessions: true,
  leastRoutingMs: (config) =>
    acceptsLeaderOnly(settingsIn(config).rwCheck) ? findAdmission(settingsIn(config)).confirm.minMs : 0,
  polling: (config) =>
    config.haproxy && {
      title: 'HAProxy',
      intervalMs: findAdmission(config.haproxy).interval.maxMs,
      confirmMs: findAdmission(config.haproxy).confirm.maxMs,
      settings: ['downinter', 'fastinter', 'rise'].map((name) => ({ program: 'HAProxy', name })),
      dropSettings: ['inter', 'fastinter', 'fall', 'timeout check'].map((name) => ({ program: 'HAProxy', name })),
    },
  untilGivenUp,
  untilDropped,
  noticeMs,
  writePolicy: (config) => policyOf(settingsIn(config).rwCheck),
  readPolicy: (config) => policyOf(settingsIn(config).roCheck),
  describeEndpoint: (port) => `port ${port}`,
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
