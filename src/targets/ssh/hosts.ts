import { type NodeRef, isSameRef } from '../../infra/remote/remote.js';
import type { RunningProgram } from '../../cluster/components/host.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Gateway } from './gateway.js';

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
  /** Their units, or what encloses them, that a boot would not start. */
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
  /** Carries the load where this machine does not reach its address. */
  gateway?: Gateway;
}

/** The host on which a node runs. @throws Error (a bug) for a node of no named host. */
export function hostOfNode({ name, ref }: StackNode, { hosts }: DrillHosts): DrillHost {
  const host = hosts.find((one) => isSameRef(one.ref, ref));
  if (!host) throw new Error(`${name} runs on no named host`);
  return host;
}
