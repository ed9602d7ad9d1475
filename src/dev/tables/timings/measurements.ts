import { join } from 'node:path';

/** One campaign of the page. */
export interface Measurement {
  /** The name of its folder. */
  name: string;
  /** The scenario, and the options of `campaign`. */
  args: string[];
  /** How many rounds have to count. */
  rounds: number;
  /** It needs the machine for itself. */
  isHeavy?: true;
}

export interface Row extends Measurement {
  title: string;
}

const DEFAULTS = ['--profile', 'production'];

function defineOutage(name: string, title: string, ...args: string[]): Row {
  return { name, title, args, rounds: 6 };
}

const DEAD_LEADER = defineOutage('dead', 'The leader dies', 'leader-kill', ...DEFAULTS);

export const FAILURES = [
  DEAD_LEADER,
  defineOutage('cut', 'The leader loses its network', 'leader-network-loss', ...DEFAULTS),
  // Beside a second cluster, PostgreSQL's start takes several times as long.
  {
    ...defineOutage('crash', 'PostgreSQL crashes on the leader', 'postmaster-kill', ...DEFAULTS),
    isHeavy: true as const,
  },
  defineOutage('stop', 'The leader is shut down', 'leader-stop', ...DEFAULTS),
  defineOutage('switchover', 'A planned switchover', 'switchover', ...DEFAULTS),
];

function varyDeadLeader(name: string, title: string, ...args: string[]): Row {
  return defineOutage(name, title, ...DEAD_LEADER.args, ...args);
}

const CONSUL = varyDeadLeader('consul', 'Consul, asynchronous', '--routes', 'all', '--matrix', 'topology=consul');

export const CLUSTERS = [
  { ...DEAD_LEADER, title: 'etcd, asynchronous' },
  varyDeadLeader('sync', 'etcd, synchronous', '--replication', 'sync'),
  varyDeadLeader('quorum', 'etcd, quorum', '--replication', 'quorum'),
  CONSUL,
  varyDeadLeader('zookeeper', 'ZooKeeper, asynchronous', '--matrix', 'topology=zookeeper'),
];

/** Each campaign sends writes through all its routes at once. Only Consul's topology has vip-manager. */
export const ROUTES = {
  etcd: {
    ...varyDeadLeader('routes', 'routes', '--routes', 'all', '--matrix', 'topology=routes'),
    isHeavy: true as const,
  },
  consul: CONSUL,
};

export interface Timers {
  title: string;
  outage: Measurement;
  cuts: Measurement;
  /** The least, mean and most seconds that Pigsty calculates for a dead leader (pigsty.io/docs/concept/ha/rto). */
  calculated?: readonly [number, number, number];
}

/** The length of a cut hardly varies, since each one is aimed at the same moment of the HA loop. */
function defineCuts(name: string, ...args: string[]): Measurement {
  return { name: `${name}-cuts`, args: ['leader-short-cuts', ...args], rounds: 2 };
}

function defineTimers(name: string, title: string, ...args: string[]): Timers {
  return { title, outage: defineOutage(name, title, 'leader-kill', ...args), cuts: defineCuts(name, ...args) };
}

function definePreset(preset: string, calculated: NonNullable<Timers['calculated']>): Timers {
  const name = `pigsty-${preset}`;
  const stack = join(import.meta.dirname, `${name}.yaml`);
  return { ...defineTimers(name, `Pigsty's ${preset}`, '--stack', stack), calculated };
}

export const TIMERS: Timers[] = [
  {
    title: "Patroni's defaults",
    outage: DEAD_LEADER,
    cuts: defineCuts('defaults', ...DEFAULTS),
    // Its formula, with the HAProxy timers of the profile production.
    calculated: [23, 35.5, 48],
  },
  definePreset('norm', [27, 34, 41]),
  definePreset('fast', [16, 23, 29]),
  defineTimers('fast', 'our fast', '--profile', 'fast'),
];

/** Each once. */
export function listMeasurements(): Measurement[] {
  const all = [ROUTES.etcd, ...CLUSTERS, ...FAILURES, ...TIMERS.flatMap(({ outage, cuts }) => [outage, cuts])];
  return [...new Map(all.map((one) => [one.name, one])).values()];
}
