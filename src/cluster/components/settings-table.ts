import { z } from 'zod';
import { KB, parseRate, parseSize } from '../../core/size.js';
import { parsed } from '../../core/parsed.js';
import type { ConsumerName } from './consumer-models.js';
import type { DcsName } from './dcs-models.js';
import { PGBOUNCER_SETTINGS } from './pgbouncer/settings.js';
import type { ProxyName, RouterName } from './router-models.js';
import { VIP_SETTINGS } from './vip/settings.js';
import { DCS_SETTINGS } from './dcs-settings.js';
import { rowsOf } from './setting-rows.js';

/**
 * The settings of a stack, one row each, and the only place that describes them. The schema, the variable of the
 * compose file, the body of PATCH /config, the value in force and the report's line come from the row. For Patroni's
 * floors and rules see docs/dynamic_configuration.rst and patroni/config.py. Patroni would adjust a bad value with only
 * a line in its log; here it is refused, so that a run measures what its scenario says.
 */
export interface Setting<Schema extends z.ZodType = z.ZodType> {
  /** The part of the stack that the setting belongs to. */
  component: 'patroni' | DcsName | ProxyName | 'vip' | ConsumerName | 'disk';
  /** The routers of which at least one has to be there, where the component is no role of a service. */
  routers?: readonly RouterName[];
  /** The component's own name of the setting. */
  nativeName: string;
  /** Form, floor and a one-sentence description. */
  schema: Schema;
  /** The text for its variable in the compose file, where the program spells the value otherwise. */
  toVariable?: (value: unknown) => string;
  /** How to read the value in force, for example as whole seconds or as a time in HAProxy notation. */
  unit: 's' | 'ms' | 'bytes' | 'count' | 'haproxy-time' | 'toggle' | 'text';
  /** How a running stack accepts a change: over Patroni's REST API, with a reload of the proxy, or never. */
  takesEffect: 'at-run-time' | 'with-a-reload' | 'never';
  /** The versions from which on a value works. */
  requires?: (value: unknown) => { patroni?: string; postgresql?: string };
  /** The component's default, also for a profile that does not name the setting. */
  defaultValue?: unknown;
  /** The lowest value that the component runs with, whatever it is given. */
  floor?: number;
  /** Its key in the event `config` of the history; without one, the report does not list it. */
  historyKey?: string;
  /** Its line in the report, which settings may share. Default: its own name. */
  reportLabel?: string;
}

const patroni = rowsOf('patroni', 'at-run-time');
const haproxy = rowsOf('haproxy', 'with-a-reload');

export const HAPROXY_TIME = /^(\d+)(us|ms|s|m|h)$/;
const HAPROXY_UNIT_MS: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

const wholeSeconds = { error: 'expected whole seconds, without a unit: 30' };
const silently = (floor: number, what: string) => ({
  error: `expected at least ${floor}: Patroni runs a shorter ${what} as ${floor} s, with only a line in its log`,
});
const seconds = (floor: number, what: string) => z.int(wholeSeconds).min(floor, silently(floor, what));
const checks = z.int({ error: 'expected a number of checks: 3' }).min(1);
const toggle = z.boolean({ error: 'expected true or false' });
const WAL = 'expected a size of WAL, 1MB, or a number of bytes';
const walSize = (least: number) => z.union([z.int({ error: WAL }).min(least), parsed(parseSize, WAL)], { error: WAL });
/** The kernel and pg_basebackup both take a number with `k`. */
const inKilobytes = (value: unknown): string =>
  value === '' ? '' : `${Math.ceil((parseRate(String(value)) ?? 0) / KB)}k`;
const timeError = { error: 'expected a time as HAProxy writes it: 500ms, 3s, 60m' };
const haproxyTime = z.string(timeError).regex(HAPROXY_TIME, timeError);
const checkError = { error: 'expected a method and a path: OPTIONS /primary' };
const healthCheck = z.string(checkError).regex(/^(GET|HEAD|OPTIONS) \/\S*( expect [^'\n]+)?$|^TCP \/$/, checkError);

const MAX_RATE = 'expected a rate with its unit, 100MB/s, or an empty string for no limit';
const DATA_DISK = "expected a size with its unit, 512MB, or an empty string for the engine's disk";
/** The report puts the port of the route in the place of its endpoint. */
const CHECK_OF = { rw: 'HAProxy check of {write}', ro: 'HAProxy check of {read}' };
const INTERVALS = 'HAProxy inter / fastinter / downinter';
const TIMEOUTS = 'HAProxy timeout check / connect';

export const SETTINGS = {
  ttl: patroni(
    'ttl',
    seconds(20, 'ttl').describe(
      "Patroni's ttl, in seconds (at least 20): how long the leader key lives unless it is renewed.",
    ),
    { unit: 's', defaultValue: 30, floor: 20, historyKey: 'ttlMs' },
  ),
  loopWait: patroni(
    'loop_wait',
    seconds(1, 'loop_wait').describe("Patroni's loop_wait, in seconds (at least 1): the pause between two HA cycles."),
    { unit: 's', defaultValue: 10, floor: 1, historyKey: 'loopWaitMs' },
  ),
  retryTimeout: patroni(
    'retry_timeout',
    seconds(3, 'retry_timeout').describe(
      "Patroni's retry_timeout, in seconds (at least 3): how long Patroni retries DCS and PostgreSQL " +
        'operations. loop_wait + 2 × retry_timeout must not exceed ttl.',
    ),
    { unit: 's', defaultValue: 10, floor: 3, historyKey: 'retryTimeoutMs' },
  ),
  maximumLagOnFailover: patroni(
    'maximum_lag_on_failover',
    walSize(0).describe("Patroni's maximum_lag_on_failover, such as 1MB. A replica that lags more is not promoted."),
    { unit: 'bytes', defaultValue: 1_048_576, historyKey: 'maximumLagOnFailoverBytes' },
  ),
  maximumLagOnSyncnode: patroni(
    'maximum_lag_on_syncnode',
    walSize(-1).describe(
      "Patroni's maximum_lag_on_syncnode, such as 1MB. If a synchronous standby lags by more than this, " +
        'Patroni chooses another synchronous standby. The value -1 turns this off.',
    ),
    { unit: 'bytes', defaultValue: -1, historyKey: 'maximumLagOnSyncnodeBytes' },
  ),
  primaryStartTimeout: patroni(
    'primary_start_timeout',
    z
      .int(wholeSeconds)
      .nonnegative()
      .describe(
        "Patroni's primary_start_timeout, in seconds: how long a crashed primary may take to start before Patroni " +
          'fails over.',
      ),
    { unit: 's', defaultValue: 300, historyKey: 'primaryStartTimeoutMs' },
  ),
  synchronousMode: patroni(
    'synchronous_mode',
    z
      .union([z.boolean(), z.literal('quorum')], { error: 'expected true, false or quorum' })
      .describe("Patroni's synchronous_mode. With `quorum`, any of the synchronous standbys can confirm a commit."),
    {
      unit: 'toggle',
      defaultValue: false,
      historyKey: 'synchronousMode',
      requires: (value) => (value === 'quorum' ? { patroni: '4.0' } : {}),
    },
  ),
  synchronousModeStrict: patroni(
    'synchronous_mode_strict',
    toggle.describe("Patroni's synchronous_mode_strict: commits wait while there is no synchronous standby."),
    { unit: 'toggle', defaultValue: false, historyKey: 'synchronousModeStrict' },
  ),
  synchronousNodeCount: patroni(
    'synchronous_node_count',
    z
      .int({ error: 'expected a number of standbys: 1' })
      .min(1)
      .describe("Patroni's synchronous_node_count: the number of synchronous standbys."),
    { unit: 'count', defaultValue: 1 },
  ),
  failsafeMode: patroni(
    'failsafe_mode',
    toggle.describe(
      "Patroni's failsafe_mode: a leader that cannot reach the DCS stays the primary as long as it can reach " +
        'all other Patroni members.',
    ),
    {
      unit: 'toggle',
      defaultValue: false,
      historyKey: 'failsafeMode',
      requires: (value) => (value === true ? { patroni: '3.0' } : {}),
    },
  ),
  basebackupMaxRate: {
    component: 'patroni',
    nativeName: 'postgresql.basebackup.max-rate',
    schema: z
      .string({ error: MAX_RATE })
      .refine((text) => text === '' || parseRate(text) !== null, { error: MAX_RATE })
      .describe("pg_basebackup's max-rate for a new replica, such as 100MB/s. An empty value means no limit."),
    toVariable: inKilobytes,
    defaultValue: '',
    takesEffect: 'never',
    unit: 'text',
  },
  ...DCS_SETTINGS,
  haproxyRwCheck: haproxy(
    'option httpchk',
    healthCheck.describe("HAProxy's health check for the read-write port, such as OPTIONS /primary."),
    { unit: 'text', historyKey: 'rwCheck', reportLabel: CHECK_OF.rw },
  ),
  haproxyRoCheck: haproxy(
    'option httpchk',
    healthCheck.describe("HAProxy's health check for the read-only port, such as GET /replica."),
    { unit: 'text', historyKey: 'roCheck', reportLabel: CHECK_OF.ro },
  ),
  haproxyInter: haproxy(
    'inter',
    haproxyTime.describe("HAProxy's inter: the time between two checks of a server that is up."),
    { unit: 'haproxy-time', historyKey: 'interMs', reportLabel: INTERVALS },
  ),
  haproxyFastinter: haproxy(
    'fastinter',
    haproxyTime.describe("HAProxy's fastinter: the time between two checks of a server that is going up or down."),
    { unit: 'haproxy-time', historyKey: 'fastinterMs', reportLabel: INTERVALS },
  ),
  haproxyDowninter: haproxy(
    'downinter',
    haproxyTime.describe("HAProxy's downinter: the time between two checks of a server that is down."),
    {
      unit: 'haproxy-time',
      historyKey: 'downinterMs',
      reportLabel: INTERVALS,
    },
  ),
  haproxyFall: haproxy('fall', checks.describe("HAProxy's fall: how many failed checks mark a server down."), {
    unit: 'count',
    historyKey: 'fall',
    reportLabel: 'HAProxy fall',
  }),
  haproxyRwRise: haproxy(
    'rise',
    checks.describe("HAProxy's rise for the read-write port: how many successful checks mark a server up."),
    { unit: 'count', historyKey: 'rwRise', reportLabel: CHECK_OF.rw },
  ),
  haproxyRoRise: haproxy(
    'rise',
    checks.describe("HAProxy's rise for the read-only port: how many successful checks mark a server up."),
    {
      unit: 'count',
      historyKey: 'roRise',
      reportLabel: CHECK_OF.ro,
    },
  ),
  haproxyTimeoutCheck: haproxy(
    'timeout check',
    haproxyTime.describe("HAProxy's timeout check: how long the answer to a check may take."),
    { unit: 'haproxy-time', historyKey: 'timeoutCheckMs', reportLabel: TIMEOUTS },
  ),
  haproxyTimeoutConnect: haproxy(
    'timeout connect',
    haproxyTime.describe("HAProxy's timeout connect: how long HAProxy waits for a connection to a server."),
    {
      unit: 'haproxy-time',
      historyKey: 'timeoutConnectMs',
      reportLabel: TIMEOUTS,
    },
  ),
  haproxyTimeoutClient: haproxy(
    'timeout client',
    haproxyTime.describe("HAProxy's timeout client: how long a client may be idle."),
    { unit: 'haproxy-time' },
  ),
  haproxyTimeoutServer: haproxy(
    'timeout server',
    haproxyTime.describe("HAProxy's timeout server: how long a server may be idle."),
    { unit: 'haproxy-time' },
  ),
  haproxyRetries: haproxy(
    'retries',
    z.int().nonnegative().describe('How many times HAProxy retries a failed connection to a server.'),
    { unit: 'count' },
  ),
  haproxyOnMarkedDown: haproxy(
    'on-marked-down',
    z
      .enum(['shutdown-sessions', ''])
      .describe(
        "HAProxy's on-marked-down. If the value is empty, HAProxy does not close the open sessions of a server " +
          'that it marks down.',
      ),
    { unit: 'text', historyKey: 'onMarkedDown', reportLabel: 'HAProxy on-marked-down' },
  ),
  haproxyWorkaround: haproxy(
    'filter',
    toggle.describe(
      'Works around a bug of HAProxy 2.8 to 3.1, in which a client that is connecting when its server is ' +
        'marked down never gets an answer. The workaround adds a filter to haproxy.cfg. Set false to reproduce ' +
        'the bug.',
    ),
    { unit: 'toggle', defaultValue: true, historyKey: 'hasWorkaround', reportLabel: 'HAProxy workaround' },
  ),
  ...VIP_SETTINGS,
  subscriberSlot: {
    component: 'subscriber',
    nativeName: 'slot',
    schema: z
      .enum(['permanent', 'failover', 'guarded', 'unprotected'])
      .describe(
        "How the logical subscriber's slot survives a failover. `permanent` uses a permanent slot of Patroni. " +
          "`failover` uses PostgreSQL's sync_replication_slots. `guarded` is like `failover`, but also sets " +
          'synchronized_standby_slots. With `unprotected`, the slot is lost in a failover.',
      ),
    takesEffect: 'never',
    unit: 'text',
    defaultValue: 'permanent',
    historyKey: 'slot',
    reportLabel: "subscriber's slot",
    requires: (value) =>
      value === 'failover' || value === 'guarded' ? { postgresql: '17' } : { postgresql: '15', patroni: '2.1' },
  },
  ...PGBOUNCER_SETTINGS,
  dataDisk: {
    component: 'disk',
    nativeName: 'size',
    schema: z
      .string({ error: DATA_DISK })
      .refine((text) => text === '' || parseSize(text) !== null, { error: DATA_DISK })
      .describe(
        'Gives each PostgreSQL node an in-memory disk of this size, such as 512MB. If the value is empty, the nodes ' +
          'use ordinary volumes.',
      ),
    toVariable: inKilobytes,
    takesEffect: 'never',
    unit: 'text',
  },
} as const satisfies Record<string, Setting>;

export type SettingName = keyof typeof SETTINGS;

/** The rows by name, in table order. */
export const SETTING_ROWS = Object.entries(SETTINGS) as [SettingName, Setting][];

/** The variable from which the compose file takes a setting: `PATRONI_CHAOS_LOOP_WAIT`. */
export function variableOf(name: SettingName): string {
  return `PATRONI_CHAOS_${name.replace(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase()}`;
}

/** The value in force for a given value of a setting; durations in ms. */
export function valueInForce({ unit }: Setting, value: unknown): unknown {
  switch (unit) {
    case 's':
      return Number(value) * 1000;
    case 'haproxy-time':
      return haproxyTimeMs(String(value));
    case 'toggle':
      return value !== false && value !== 'off';
    default:
      return value;
  }
}

/** A time in HAProxy notation, in ms. @throws Error (a bug) for a text that the schema should have refused. */
export function haproxyTimeMs(text: string): number {
  const [, amount, unit] = HAPROXY_TIME.exec(text) ?? [];
  if (amount === undefined || unit === undefined) throw new Error(`${text} is not a valid HAProxy time`);
  return Number(amount) * (HAPROXY_UNIT_MS[unit] ?? Number.NaN);
}

/** The setting that a component knows by this name; undefined: none. */
export function settingNamed(component: Setting['component'], nativeName: string): SettingName | undefined {
  return SETTING_ROWS.find(([, row]) => row.component === component && row.nativeName === nativeName)?.[0];
}
