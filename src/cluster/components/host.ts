import type { Endpoint } from '../../core/http.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { PublishedPort } from './cluster.js';
import type { ProcessName } from './process-models.js';

/** No scenario can signal vip-manager, but a fault on its host has to know it. */
export type ProgramName = ProcessName | 'vip-manager';

/** Where this machine asks a program for a sign of life. */
export interface AskedPort extends Endpoint {
  tunnel?: PublishedPort['tunnel'];
  hasTls?: true;
}

/** A program that has to answer on one of its ports before a fault counts as healed. Journals store it. */
export interface AskedProgram {
  name: ProgramName;
  ports: readonly AskedPort[];
}

/** How a program runs on a host, or in a container that is run like one. Has no secrets but those of `argv`. */
export interface RunningProgram {
  name: ProgramName;
  argv: readonly string[];
  /** The systemd service that is its own. */
  unit?: string | undefined;
  /** Of a Patroni: that of its PostgreSQL. */
  dataDirectory?: string | undefined;
  /** It is PID 1 of its container, and so ignores SIGKILL and SIGSTOP from inside. */
  isInit?: boolean;
  /** The active units that stop with its own, directly or through others. */
  dependants?: readonly string[];
  /** The longest that systemd waits in a stop of its unit and of those. */
  stopMs?: number;
  /** Of a Patroni: the device that it arms while it leads. */
  watchdog?: string | undefined;
  /** Only of a program that moves addresses between hosts; empty where they could not be read. */
  virtualIps?: readonly string[] | undefined;
  /** Where it answers. Without any, only its unit can tell that it runs. */
  ports?: readonly AskedPort[];
}

/** A host that is reached by SSH, as faults need to know it. */
export interface DrillHost {
  name: string;
  ref: NodeRef;
  addresses: readonly string[];
  sshPort: number;
  /** Its end of our connection. */
  sshAddress?: string;
  /** The programs of this cluster, also those that are no node, such as PgBouncer. */
  programs: readonly RunningProgram[];
  /** The TCP ports of those programs. */
  ports: readonly number[];
  /** Their units that a boot would not start. */
  notEnabled: readonly string[];
  /** The user's commands for this host, which run on this machine. */
  power?: { off: string; on: string } | undefined;
  /** Who else depends on it: other clusters that run on it, or that use its member of the DCS. */
  others: { onHost: readonly string[]; inDcs: readonly string[] };
}

/** The hosts of a cluster that is reached by SSH. */
export interface DrillHosts {
  hosts: readonly DrillHost[];
  /** The addresses of the DCS's members and of proxies before them, on these hosts or elsewhere. */
  dcsAddresses: readonly string[];
  /** The names that the user has given with `--allow-faults`. */
  consent: readonly string[];
}
