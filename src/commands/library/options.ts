import type { ReplicationMode } from '../../cluster/topology/replication-modes.js';
import type { HistoryEvent } from '../../history/events.js';
import type { Packages, Suite } from '../../core/packages.js';
import type { Settings } from './spelling.js';

type OneOrMore = string | readonly string[] | undefined;

/** The options of a run on a test cluster. Their names and defaults are those of `patroni-chaos run`. */
export interface TestClusterOptions {
  /**
   * The folder of the run directories: `<out>/<scenario>/<time>-<seed>/`. Default: `reports` in the working directory.
   */
  out?: string | undefined;
  /**
   * Seed for choosing targets; the same seed chooses the same targets. Default: a new one, which the result contains.
   */
  seed?: number | undefined;
  /** Your patroni.yml, several files of your cluster, a folder of them, or a stack file that `import` has written. */
  config?: OneOrMore;
  /** The other name of `config`, for one path. */
  stack?: string | undefined;
  /** Settings that win over the scenario's and your files: `{ ttl: 25, loop_wait: 5 }`, or `'loop_wait=5'` as in `--set`. */
  set?: Settings | OneOrMore;
  /** The longest that writes may be down, for the cluster and for each client: `30s`. It adds to `expect`. */
  rto?: string | 0 | undefined;
  /** How much of the acknowledged writes may be lost: `0`, or a span of them such as `5s`. It adds to `expect`. */
  rpo?: string | 0 | undefined;
  /** How long your applications wait for an answer, where no proxy ends that wait: `10s`. With `0`, they never give up. */
  clientTimeout?: string | 0 | undefined;
  /** `fast`, `production` or `reference`, instead of the scenario's own profile. */
  profile?: string | undefined;
  /** `async`, `sync`, `strict`, `two-standbys` or `quorum`, instead of the scenario's own replication mode. */
  replication?: ReplicationMode | undefined;
  /** The Debian release that the programs come from: `bullseye`, `bookworm`, `trixie` or `forky`. */
  suite?: Suite | undefined;
  /** Programs that do not come from `suite`: `{ postgresql: '16', patroni: '3.3.5', etcd: './etcd' }`. */
  versions?: Packages['versions'];
  /** A git checkout of Patroni in the place of its package: `../patroni`, or `../patroni@v4.1.0`. */
  patroniSource?: string | undefined;
  /** Real drivers in the same run, as `--clients` names them: `all`. Their results are in `result.clients`. */
  clients?: string | undefined;
  /** Several routes to the leader at once: `all`, or their names. */
  routes?: OneOrMore;
  /** Data to load first: a size such as `1GB`, SQL files or a pg_dump archive. */
  data?: OneOrMore;
  /** Extensions to install beside those that `data` needs: `postgis`. */
  extension?: OneOrMore;
  /** Locales to install beside those that `data` needs: `de_DE.UTF-8`. */
  locale?: OneOrMore;
  /** A load by pgbench, in transactions a second. */
  background?: number | 'max' | undefined;
  /** The sessions of pgbench. Default: 4. */
  backgroundClients?: number | undefined;
  /** The scripts of pgbench, each with an optional weight: `a.sql@3`. Default: `tpcb-like`. */
  backgroundScript?: OneOrMore;
  /** How much WAL to write after the last checkpoint: `2GB`. */
  walToReplay?: string | undefined;
  /** Leave the stack running; `patroni-chaos down` removes it. Default: false. */
  keep?: boolean | undefined;
  /** Use the stack that `patroni-chaos up` left running. Default: whether PATRONI_CHAOS_ATTACH is 1, or its name. */
  attach?: boolean | undefined;
  /** Aborting it ends the run cleanly: faults are healed, the stack is taken down, the reports are written. */
  signal?: AbortSignal | undefined;
  /** Called with each event when it is recorded. */
  onEvent?: ((event: HistoryEvent) => void) | undefined;
  /** Called with each line of progress during set-up. */
  log?: ((line: string) => void) | undefined;
  /**
   * Allow installing packages and starting an engine when there is none (Debian and Ubuntu, as root). Default: false.
   */
  install?: boolean | undefined;
}

/** How to run a scenario. With `compose`, `ssh` or `kube`, the faults hit your own cluster. */
export interface RunScenarioOptions extends TestClusterOptions {
  /** The file of your compose project. */
  compose?: string | undefined;
  /** The hosts of your cluster, as ssh takes them. */
  ssh?: OneOrMore;
  /** A file instead of ~/.ssh/config. */
  sshConfig?: string | undefined;
  /** The namespace and the name of your cluster: `staging/orders`. */
  kube?: string | undefined;
  /** A context instead of kubectl's current one. */
  context?: string | undefined;
  /** A file instead of KUBECONFIG and ~/.kube/config. */
  kubeconfig?: string | undefined;
  /** An image with nft or iptables, for pods whose image has neither. */
  toolsImage?: string | undefined;
  /** Your consent: the cluster's name, and what else the run asks for. For a compose project, `true` is enough. */
  allowFaults?: boolean | OneOrMore;
  /** Allow `sql` and `exec` steps on your compose project. */
  allowCommands?: boolean | undefined;
  /** Your applications' endpoint for writes, and then the one for reads. */
  via?: OneOrMore;
  /** Names of your services or hosts, instead of the search: `patroni=db-a`. */
  map?: OneOrMore;
  /** The URL of a superuser, if your containers or hosts name none. */
  dsn?: string | undefined;
  /** A command of this machine that cuts the power of `{host}`. */
  powerOff?: string | undefined;
  /** The command that switches `{host}` on again. */
  powerOn?: string | undefined;
}
