import type { ProxySlots } from '../../cluster/components/haproxy/slots.js';
import type { Cleanup } from '../../core/cleanup.js';
import type { Engine } from '../../infra/docker/engine.js';
import type { Journal } from '../../scenario/faults/journal.js';
import { type Scenario, scenarioSchema } from '../../scenario/file/schema.js';
import type { Change } from '../../cluster/topology/changes.js';
import type { GivenWay } from './via.js';
import type { Action, EffectTarget, PlannedCommands } from '../../scenario/faults/effect.js';
import type { OpenRemote, Remotes } from '../../infra/remote/remotes.js';
import type { Host, SshOptions } from '../inspect/connect.js';
import type { KubeOptions } from '../../infra/remote/kube/kubectl.js';
import type { LibpqParameters } from '../../core/libpq/keywords.js';
import type { NodeRef, Remote } from '../../infra/remote/remote.js';
import type { StackImages } from '../../infra/images/images.js';
import type { Cluster, StackNode } from '../../cluster/components/cluster.js';
import type { ProjectDescription } from '../../cluster/topology/project.js';
import type { SettingOverrides } from '../../cluster/components/settings.js';
import type { PlannedFault } from './plan.js';
import { summarizeCommits } from '../../cluster/state/commits.js';
import type { DcsUsers, DeadRoutes, StateReading } from '../../cluster/state/reading.js';
import type { TlsNeed } from '../../core/libpq/tls-need.js';

/** Where a user's cluster runs. A target is one folder, and one row of `targets/registry.ts`. */
export interface Target {
  /** The option that names a cluster there. */
  option: 'compose' | 'ssh' | 'kube';
  /** Whether the cluster is one of its own, where a later row has the same option. Only reads. */
  recognises?(options: TargetOptions): Promise<boolean>;
  /** Connects to its hosts, and lists their programs. Only reads. */
  openHosts?: (options: SshOptions) => Promise<Host[]>;
  /** Asks nothing of the cluster yet. @throws UsageError for options that it cannot take. */
  name(options: TargetOptions, given: GivenAccess): ClusterFinder;
  /** The options that lead to the same cluster later, where these leave that open. */
  pin?(options: TargetOptions): Promise<TargetOptions>;
  remoteOf?: OpenRemote;
  undoKinds: EffectTarget['undoKinds'];
}

/** The options that name a user's cluster, and say what may be done to it. */
export interface TargetOptions extends SshOptions, KubeOptions {
  compose?: string | undefined;
  map?: readonly string[] | undefined;
  /** The applications' way in for writes, then that for reads. */
  via?: readonly string[] | undefined;
  dsn?: string | undefined;
  allowFaults?: boolean | undefined;
  /** The names after `--allow-faults`. */
  allowFaultsOn?: readonly string[] | undefined;
  allowCommands?: boolean | undefined;
  powerOff?: string | undefined;
  powerOn?: string | undefined;
  toolsImage?: string | undefined;
  dryRun?: boolean | undefined;
}

/** The options that all targets share, parsed. */
export interface GivenAccess extends GivenWay {
  /** The options that lead to the cluster, which are stored with its runs. They have no password and no consent. */
  options: string;
  consent: readonly string[];
  /** The superuser; from the cluster's own configuration where absent. */
  login?: LibpqParameters | undefined;
}

export interface OpenContext {
  log: (line: string) => void;
  signal: AbortSignal;
  /** Undoes what killed runs left on these nodes. Returns whether there was anything. */
  restore: (isNamed: (ref: NodeRef) => boolean) => Promise<boolean>;
  /** Provides the images, also those of these compose files, and sweeps the engine. */
  prepareEngine: (engine: Engine, file: { paths: string[]; project: string }) => Promise<StackImages>;
}

/** A cluster that the command line names. */
export interface NamedTarget extends ClusterFinder {
  /** The options that name it, with the consent of this command and without a password. */
  options: string;
}

export interface ClusterFinder {
  /** Finds and reads it, and requires it to be healthy. Changes nothing, and needs no consent. */
  find(signal: AbortSignal): Promise<FoundProject>;
  /** Makes it ready for runs. @throws UsageError `NOT_ALLOWED` without its owner's consent; and as `find`. */
  open(context: OpenContext): Promise<OpenProject>;
}

export interface OpenProject {
  /** Waits until the cluster is whole after an earlier run, and asks again what there is. */
  find: () => Promise<FoundProject>;
  /** The `stack` of a scenario that runs on it. */
  stack: Scenario['stack'];
  /** Takes down what was started for it. */
  close?: () => Promise<void>;
  /** Absent where no node is a container of this machine. */
  engine?: Engine;
  images?: StackImages;
}

/** The user's own project, with everything that a run has to know. */
export interface FoundProject extends Pick<
  Cluster,
  'nodes' | 'network' | 'scope' | 'namespace' | 'credentials' | 'patroniFiles' | 'pooler' | 'way' | 'loadCheck'
> {
  needsTls: TlsNeed;
  /** The user has named no role, so the load logs in as the superuser. */
  lacksRole?: true;
  description: ProjectDescription;
  /** Of a compose project: all its containers, also those that are no node. */
  containers?: readonly { id: string }[];
  target: FoundTarget;
  /** The settings that it runs with, as far as our table of settings knows them. */
  settings: SettingOverrides;
  /** What of its configuration a run does not go by. */
  ignored: Change[];
  /** "patroni1 (db-a): patroni", for each node. */
  lines: string[];
  /** As in FoundRoutes. */
  unready: string[];
  routeNotes?: string[];
  unmeasured?: string[];
  /** The primary's name in Consul's DNS, unless the user has named the applications' endpoint. */
  dnsName?: string | undefined;
  isProxyShared?: boolean;
  /** What the rules say of its files. No target finds this: the command's request adds it. */
  deadRoutes?: DeadRoutes['routes'] | undefined;
  /** Why no member of its DCS is among the nodes, with the remedy. */
  whyNoDcs?: string | undefined;
  dcsUsers?: DcsUsers | undefined;
  /** Listens for proxies that poll the members. Absent where the load goes through a proxy or a Service. */
  findPollers?: () => Promise<string[]>;
  /** Their addresses, after `withPollers`. */
  pollers?: string[];
  /** The way to where each member's Patroni runs, which on a host may be a container. */
  patroniRemotes?: ReadonlyMap<string, Pick<Remote, 'exec'>>;
  /** Each member's own configuration, from which a run learns what to mask. It holds secrets. */
  patroniConfigs?: readonly unknown[];
  slotReaders?: readonly (() => Promise<ProxySlots>)[];
  /** What else a person should know before the first fault. */
  remarks?: string[];
}

/** A target with what it has found out about one cluster. */
export interface FoundTarget<Own extends Action = Action> extends EffectTarget<Own> {
  remoteOf?: OpenRemote;
  /** The names that the user has given with `--allow-faults`. */
  consent?: readonly string[];
  /** Why a name needs consent that is no known neighbour's, such as that of a DCS whose users are unknown. */
  whyAsked?: ReadonlyMap<string, string>;
  /** What any fault may set off there. */
  notes?: readonly string[];
  /** Takes the cluster for one run, until `cleanup` frees it. @throws EnvironmentError `PROJECT_IN_USE` */
  take?(context: LeaseContext): Promise<void>;
  /** @throws NotPossibleError for faults that are possible one by one, but not in this order or on these nodes. */
  checkPlan?(plan: readonly PlannedFault<Own>[], scenario: Scenario): void;
  /** For a dry run: what `take` sends at the start and at the end, as which user, and the name of a node's place. */
  shown?: { take: PlannedCommands; free: PlannedCommands; user: string; placeOf: (node: StackNode) => string };
}

export interface LeaseContext {
  remotes: Remotes;
  runId: string;
  journal: Journal;
  cleanup: Cleanup;
  signal?: AbortSignal | undefined;
  /** Ends the run: a host has undone its faults, so what follows would prove nothing. */
  crash: (error: Error) => void;
}

/** The `stack` of a scenario that runs on what was found. `state` tells whether its commits wait. */
export function stackOfProject(
  { settings, ignored: changes, description }: FoundProject,
  state?: StateReading,
): Scenario['stack'] {
  const project = { ...description, ...(state && { commits: summarizeCommits(state) }) };
  // Patroni's own defaults: what differs is in force, and asked for.
  return scenarioSchema.shape.stack.parse({ profile: 'production', settings, project, changes });
}
