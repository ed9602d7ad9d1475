import type { Edit } from '../../../cluster/source/edit.js';
import type { HostFacts, NodeFacts } from '../../../cluster/source/host-facts.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import type { Operation, Side } from '../../../scenario/steps/operations.js';
import type { Machine } from './machines.js';
import type { Replacement } from './replacements.js';
import type { RestAccess } from './rest-access.js';
import type { Overwrite } from './values.js';

export type FilePart = 'copy-patroni' | 'copy-haproxy' | 'bootstrap';

export interface ChangedFile {
  path: string;
  before: string;
  after: string;
  /** Before the change. By default that of `before` in UTF-8. */
  sizeBytes?: number;
}

/** The patch with all fixes, which lies beside the runbook. audit.patch lacks those that need its checks. */
export const RUNBOOK_PATCH = 'runbook.patch';

/** The page with the guarded steps and their rollback. */
export const RUNBOOK_SCRIPT = 'runbook-script.md';

/** The scope of a cluster whose sources name none. The operator replaces it. */
export const UNKNOWN_SCOPE = 'CLUSTER';

/** What tells a cluster from others, as far as the sources say it. */
export interface Identity {
  scope: string;
  members: string[];
  /** The number of members, with those whose name is not known. */
  size: number | undefined;
  systemId: string | undefined;
  /** Its group, if it is part of a Citus cluster. */
  group?: number | undefined;
}

/** A cluster in a Compose project. The name of a host is that of a service. */
export interface ComposeSite {
  /** The options of `docker compose` that select it. */
  options: readonly string[];
  /** By the twin's name for each node. */
  services: ReadonlyMap<string, string>;
  /** The services that run several programs. */
  shared: readonly string[];
  /** Which containers get a change only by being replaced, as that of a variable. */
  recreates: Record<'nodes' | 'proxies', boolean>;
}

/** A change, with the names, files and values of the cluster that gets it: the user's, or a twin. */
export interface Site {
  operations: readonly Operation[];
  stacks: Record<Side, Scenario['stack']>;
  identity: Identity;
  /** Patroni's version. */
  version: string;
  loopWaitMs: number;
  /** The name of each member, by the twin's name for its node. */
  labels: ReadonlyMap<string, string>;
  machines: readonly Machine[];
  /** Where patronictl runs. `configPath` is undefined where variables are the whole configuration. */
  control: { host: string; facts: NodeFacts | undefined; access: RestAccess; configPath: string | undefined };
  /** The transport: the arms of a `case` over the names of hosts, which run `$line` there. */
  logins: string[];
  compose?: ComposeSite | undefined;
  /** Undefined unless the hosts were read. */
  hosts: Pick<HostFacts, 'nodes' | 'proxies'> | undefined;
  /** HAProxy's hosts and files, where the hosts were not read. A proxy without a host stands for all of `proxyHosts`. */
  proxies: { host?: string | undefined; name?: string; paths: string[] }[];
  proxyHosts: string[];
  /** The script reads only the edits of units. */
  edits: readonly Edit[];
  /** The preconditions that the operator has to confirm. */
  unverified: readonly string[];
  overwrites: readonly Overwrite[];
  /** Returns the value that a key of the dynamic configuration has before the change. */
  readAudited: (key: string) => unknown;
  changed: readonly ChangedFile[];
  patchCommand: string | null;
  copies: readonly Replacement[];
  describeHandEdits: (part: FilePart, as: Side) => string[];
  /** The ending of the names of backups. */
  backup: string;
  /** The folder in which the steps record their progress. */
  saved: string;
}
