import type { NodeRef } from '../remote/remote.js';
import type { ProcessName } from './process-models.js';

/** How a program runs on a host, or in a container that is run like one. Has no secrets but those of `argv`. */
export interface RunningProgram {
  name: ProcessName;
  argv: readonly string[];
  /** The systemd service that is its own. */
  unit?: string | undefined;
  /** Of a Patroni: that of its PostgreSQL. */
  dataDirectory?: string | undefined;
  /** It is PID 1 of its container, and so ignores SIGKILL and SIGSTOP from inside. */
  isInit?: boolean;
}

/** A host that is reached by SSH, as faults need to know it. */
export interface DrillHost {
  name: string;
  ref: NodeRef;
  addresses: readonly string[];
  sshPort: number;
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
  /** The addresses of the DCS's members, on these hosts or elsewhere. */
  dcsAddresses: readonly string[];
  /** The names that the user has given with `--allow-faults`. */
  consent: readonly string[];
}
