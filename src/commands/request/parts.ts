import type { PlaceOptions, SourceOptions, StackOptions } from '../../deployment/input/options.js';
import type { LocalOptions } from '../../run/jobs/local.js';
import type { TargetOptions } from '../../targets/shared/target.js';

export type { PlaceOptions, SourceOptions, StackOptions };

/** The options that commands share, by the part of a request that they belong to. It loads nothing, so `--help` is quick. */

/** What runs the jobs; without any of the first three this process does. */
export interface SpreadOptions {
  /** Workers to start on this machine. */
  workers?: number | undefined;
  /** Start a worker on every node of the Swarm that the engine manages. */
  swarm?: boolean | undefined;
  /** The URL of the PostgreSQL where workers take rounds from; without one, a server of our own. */
  queue?: string | undefined;
  /** Whole run directories of all rounds. */
  keepAll?: boolean | undefined;
  /** Passed to the workers that this command starts, and to no other. */
  allowCommands?: boolean | undefined;
}

export type Execution = SpreadOptions & Omit<LocalOptions, 'isQueued'>;

/** `stored`: `--resume` takes it from the directory. `again`: it is never stored, and may be given with `--resume`. */
export type Part<Options> = Record<keyof Options, 'stored' | 'again'>;

function all<Name extends string, Kind extends string>(kind: Kind, ...names: Name[]): Record<Name, Kind> {
  return Object.fromEntries(names.map((name) => [name, kind])) as Record<Name, Kind>;
}

/** The compiler asks for each option here, so none can be lost on its way to a run or to a resumed one. */
export const SOURCE: Part<SourceOptions> = {
  ...all('stored', 'url', 'patroni', 'showConfig', 'envFile', 'haproxy', 'pgbouncer', 'cluster', 'running'),
  ...all('stored', 'paths', 'inventory', 'etcd', 'keepalived', 'vipManager', 'cacert', 'cert', 'key', 'insecure'),
  ...all('stored', 'watchdog', 'nodes', 'entry', 'stated', 'site', 'extraVars', 'runningProject'),
};

export const PLACE: Part<PlaceOptions> = all('stored', 'ssh', 'sshConfig', 'kube', 'context', 'kubeconfig', 'via');

export const TARGET: Part<TargetOptions> = {
  ...PLACE,
  ...all('stored', 'compose', 'map', 'toolsImage'),
  // A login or a power command may hold a password, and consent holds for one command only.
  ...all('again', 'dsn', 'powerOff', 'powerOn', 'allowFaults', 'allowFaultsOn', 'allowCommands', 'dryRun'),
};

export const STACK: Part<StackOptions> = {
  ...all('stored', 'stack', 'profile', 'routes', 'replication', 'clients', 'suite', 'versions', 'patroniSource'),
  ...all('stored', 'data', 'background', 'backgroundClients', 'backgroundScript', 'walToReplay', 'extension', 'locale'),
  ...all('stored', 'app', 'appUrl', 'config', 'set', 'rtoMs', 'rpoMs', 'clientTimeoutMs'),
};

export const SPREAD: Part<SpreadOptions> = all('again', 'workers', 'swarm', 'queue', 'keepAll', 'allowCommands');

export const EXECUTION: Part<Execution> = {
  ...SPREAD,
  ...all('again', 'keep', 'attach', 'attachTo', 'reuseStacks', 'bail', 'app'),
};

/** The user's own cluster is as it is, and takes one run at a time. */
export const NOT_ON_PROJECTS = [
  ...['config', 'set', 'stack', 'profile', 'replication', 'suite', 'versions', 'patroniSource'],
  ...['workers', 'swarm', 'queue', 'keepAll', 'attach'],
];

/** A destination must not look like an option of ssh, or mean anything to a shell. */
export const SSH_DESTINATION: RegExp = /^\w[\w.@:/[\]-]*$/;

export const NAMESPACE_AND_CLUSTER: RegExp = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?\/\w[-\w.]*$/;

/** The options of one part that are given; with `only`, those of that kind. */
export function partOf<Options>(part: Part<Options>, options: NoInfer<Options>, only?: 'stored'): Options {
  const names = Object.keys(part) as (keyof Options)[];
  const given = names.filter((name) => options[name] !== undefined && (only === undefined || part[name] === only));
  return Object.fromEntries(given.map((name) => [name, options[name]])) as Options;
}
