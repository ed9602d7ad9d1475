import type { RestOptions } from '../../cluster/components/patroni/rest.js';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import type { Facts } from '../../cluster/source/facts.js';
import type { Choices } from '../../scenario/file/to-run.js';
import type { TargetOptions } from '../../targets/shared/target.js';

/** Where a configuration is read, beside hosts and pods. */
export interface SourceOptions extends RestOptions, Facts {
  /** Folders and files, which are known by their content. */
  paths?: readonly string[] | undefined;
  /** Its scope, where the hosts or the folders have several clusters. */
  cluster?: string | undefined;
  url?: string | undefined;
  /** The file of `--compose`, where its containers are only read. */
  runningProject?: string | undefined;
  patroni?: readonly string[] | undefined;
  showConfig?: string | undefined;
  envFile?: readonly string[] | undefined;
  inventory?: readonly string[] | undefined;
  haproxy?: string | readonly string[] | undefined;
  pgbouncer?: string | readonly string[] | undefined;
  etcd?: readonly string[] | undefined;
  keepalived?: readonly string[] | undefined;
  vipManager?: readonly string[] | undefined;
  running?: Running | undefined;
  extraVars?: Readonly<Record<string, unknown>> | undefined;
}

/** The options of a target that say where it is. A command that only reads takes them as its source. */
export type PlaceOptions = Pick<TargetOptions, 'ssh' | 'sshConfig' | 'kube' | 'context' | 'kubeconfig' | 'via'>;

/** What a command chooses in the place of a scenario's `stack`. */
export type StackOptions = Omit<
  Choices,
  | 'userStack'
  | 'awaitsCluster'
  | 'needsProxy'
  | 'checksVersions'
  | 'patroniUpgrade'
  | 'postgresqlUpgrade'
  | 'minorUpgrade'
  | 'topology'
  | 'settings'
  | 'furtherSettings'
  | 'userOptions'
  | 'consultRules'
  | 'recordConfiguration'
  | 'fitFailure'
  | 'listLeftOut'
> & {
  /** The cluster's files and folders, or a stack file. `stack` is its other name, for one path. */
  config?: readonly string[] | undefined;
  /** `name=value`, for anything that `--matrix` compares. */
  set?: readonly string[] | undefined;
  rtoMs?: number | undefined;
  rpoMs?: number | undefined;
  /** How long the user's applications wait for an answer; 0 is for ever. */
  clientTimeoutMs?: number | undefined;
};
