import type { FileLine } from '../../core/user-text.js';
import type { Change } from '../topology/changes.js';
import type { WatchdogDevice } from '../topology/layout.js';
import type { ProgramName } from '../topology/programs/program.js';
import type { Running } from '../components/known-bugs/bug.js';
import type { RunningCluster } from '../components/patroni/discover.js';
import type { Container } from './container.js';
import type { EnvEntry } from './env-file.js';
import type { HostFacts, UnitFacts } from './host-facts.js';
import type { SourceLine } from './origin.js';
import type { StatedCluster } from './stated-cluster.js';

/** What options, folders, Compose, Ansible, hosts and pods hand over. It holds secrets, so no output may contain it. */

export interface SourceFile {
  /** Its name in messages and patches. For a rendered text, that is the path of its template. */
  path: string;
  text: string;
  /** As they were read, for the program's own check. No edit changes them. */
  bytes?: Buffer | undefined;
  /** Its path on its host, where a source tells that. */
  deployedAt?: string | undefined;
  /** The origin of each line, if `text` is not simply the content of `path`. */
  origins?: readonly SourceLine[] | undefined;
  /** The tool that made `text`. No patch may write such a text. Unknown values stand in it as `{{ name }}`. */
  renderedBy?: 'Ansible' | 'Compose' | undefined;
}

/** The files that a program can open, such as its includes and scripts. */
export interface FileSystem {
  /** Returns the files at a path or a glob that `from` names, in the order of their names. */
  find: (pattern: string, from: SourceFile) => Promise<SourceFile[]>;
}

/** A machine, a container or a pod, as its source knows it. */
export interface SourceHost {
  name: string;
  /** Its IP addresses and further names. */
  addresses: readonly string[];
  /** Of a container: the machine to which its scheduler pins it. A label is only assumed to be that of one machine. */
  machine?: { name: string; isLabel: boolean } | undefined;
  /** The kernel settings that were read: `net.ipv4.ip_nonlocal_bind`. */
  sysctls?: ReadonlyMap<string, number> | undefined;
  /** Those users of keepalived's scripts that exist, if the host was asked. */
  userIds?: ReadonlyMap<string, number> | undefined;
}

/** A service of a Compose project. */
interface ComposeService {
  name: string;
  /** The options of `docker compose` that select its project. */
  options: readonly string[];
  /** Whether `--env-file` can give it the unknown value of this name. It cannot set a variable of a script. */
  takesVariable?: ((name: string) => boolean) | undefined;
}

/** One program with all that it is started with. */
export interface Launch {
  program: ProgramName | 'patroni';
  /** Undefined for loose files, whose host follows from their addresses and names. */
  host?: SourceHost | undefined;
  /** Its configuration in the order of reading, and its systemd unit if that is given. */
  files: readonly SourceFile[];
  /** Its image has or writes a configuration that `files` lacks, so an absent setting may not have its default. */
  hasHiddenFile?: boolean | undefined;
  /** Where its unit or its Compose service says that nothing starts it again after a crash. */
  staysDown?: (SourceLine & { manager: 'systemd' | 'compose' }) | undefined;
  /** Where its unit or its Compose service starts it again after a crash: how long it stays down. */
  restartDelayMs?: number | undefined;
  /** Where it is the only program of its Compose service: whether the engine starts that again after a crash. */
  restartPolicy?: (SourceLine & { restarts: boolean }) | undefined;
  container?: Container | undefined;
  /** The words after the executable, each with its line. */
  args?: readonly FileLine[] | undefined;
  env: readonly EnvEntry[];
  /** As a process or an image's tag tells it. */
  release?: string | undefined;
  /** Of Patroni, where its source or the user tells it. What a running host has told goes first. */
  watchdogDevice?: WatchdogDevice;
  compose?: ComposeService | undefined;
  fileSystem: FileSystem;
}

/** A simple command that changes Patroni's dynamic configuration. Unknown values stand in it as `{{ name }}`. */
export interface ConfigCommand extends SourceLine {
  words: readonly string[];
  /** It may not run. */
  isConditional: boolean;
  /** Returns a file that it names. */
  readFile: (path: string) => Promise<SourceFile | undefined>;
}

/** An agent's arguments, and the texts of its files in the order of reading. */
export interface DcsAgent {
  args: readonly string[];
  texts: readonly string[];
}

export interface Source {
  launches: readonly Launch[];
  /** The source lists every host and program, so none is assumed beside `launches`. */
  isComplete: boolean;
  /** The programs for which the user has listed a file for each host, so that no other host is assumed to run them. */
  listedPrograms?: readonly ProgramName[] | undefined;
  /** As the user has stated it. The nodes without a launch are like those with one. */
  nodeCount?: number | undefined;
  /** The program that the applications connect to, as the user has stated it. */
  entry?: 'haproxy' | 'pgbouncer' | undefined;
  stated?: StatedCluster | undefined;
  /** Set only to try it, where no node has a unit. */
  likelyUnit?: UnitFacts | undefined;
  /** The programs that have a file, and that the answers leave out. */
  unstated?: readonly string[] | undefined;
  /** The voting members of Consul or ZooKeeper, which have no launches. */
  dcsHosts?: readonly SourceHost[] | undefined;
  /** The agents of Consul whose whole configuration was read. */
  dcsAgents?: readonly DcsAgent[] | undefined;
  /** The output of `patronictl show-config`. */
  dynamic?: SourceFile | undefined;
  /** In the order in which they run. */
  configCommands?: readonly ConfigCommand[] | undefined;
  /** What Patroni's REST API has answered. */
  cluster?: RunningCluster | undefined;
  /** What only running hosts or pods can tell. */
  hosts?: HostFacts | undefined;
  /** The releases that `--running` or the launches state. */
  releases: Running | undefined;
  substitutes?: Substitutes | undefined;
  /** The hosts that the user has placed in each site, by their addresses or names. */
  sites?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The releases that an option chooses for the twin, whichever the user runs. */
  chosen?: { patroni?: string | undefined; postgresql?: number | undefined } | undefined;
  /** HAProxy's port for writes, then that for reads. */
  via?: readonly string[] | undefined;
  /** What the source could not read, or has assumed. */
  differences: readonly Change[];
  /** Whether a cluster that cannot work is an error. An audit keeps it, to name its mistakes. */
  refusesBroken: boolean;
  /** What the options name, so that the import can list what has no effect. */
  given: { envFiles: readonly string[]; releases: Running | undefined };
}

/** Returns the line that a person edits to change a line of a file's text. Lines count from 1. */
export function locateLine({ path, origins }: SourceFile, line: number): SourceLine {
  return origins?.[line - 1] ?? origins?.at(-1) ?? { path, line };
}

/** Returns the lines of a file, each with its origin. */
export function splitLines(file: SourceFile): FileLine[] {
  return file.text.split('\n').map((text, index) => ({ ...locateLine(file, index + 1), text }));
}

export function findLaunches({ launches }: Source, program: Launch['program']): Launch[] {
  return launches.filter((launch) => launch.program === program);
}

/** Why a twin cannot have the user's release of a program, and which it takes if that is not Debian's nearest. */
export type Substitutes = Partial<Record<'patroni' | 'postgresql', { why: string; release?: string }>>;
