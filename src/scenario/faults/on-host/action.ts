import type { Cluster, StackNode } from '../../../cluster/components/cluster.js';
import type { DrillHost, DrillHosts, RunningProgram } from '../../../cluster/components/host.js';
import { NotPossibleError } from '../../../core/errors.js';
import { isSameRef } from '../../../infra/remote/remote.js';
import { nodesBeside } from '../whole-host.js';

/** A fault as scripts for `sh -e`, run as root. Plain data, so that a dry run prints what a run does. */
export interface HostAction {
  /** Prints `before` and `after` with the time (`stamp`), and `proof <text>`. Fails unless the fault took effect. */
  inject: string;
  /** Harmless where there is nothing to undo. Needs nothing of the harness, since the host may have to run it alone. */
  undo: string;
  /** Prints what is still left of the fault. */
  left: string;
  /** It hits every program of the host. */
  isWholeHost?: true;
  /** The host boots again: by `inject` itself, or by the user's power commands, which replace `inject`. */
  boots?: 'by-itself' | NonNullable<DrillHost['power']>;
  /** A supervisor may undo it. If none does, it has to last until the cluster has reacted. */
  awaitsSupervisor?: true;
  /** The programs that it ends, freezes or cuts off. It is healed once they answer. */
  hits?: readonly RunningProgram[];
  /** The same for the node's PostgreSQL. */
  hitsPostgres?: true;
  /** Other units that systemd may stop with theirs. `undo` starts them again. */
  alsoStops?: readonly string[];
  /** It stops the programs that move the host's virtual IPs. */
  withdraws?: true;
  /** How long `inject` may wait for a program to end. */
  stopMs?: number;
  /** The hosts that Patroni's watchdog may reset. */
  resets?: readonly DrillHost[];
  /** What it can do beyond its target, for the plan and the proof. */
  notes?: readonly string[];
}

/** What a fault may know when it writes its scripts. */
export interface HostScene {
  cluster: Pick<Cluster, 'nodes' | 'drill'>;
  /** A word of letters, digits and `_` that is unique among all faults. */
  tag: string;
  /** The nodes of the step's other target, where it names one. */
  peers: readonly StackNode[];
}

export function stamp(name: 'before' | 'after'): string {
  return `echo "${name} $(date +%s.%N)"`;
}

/** The host of a node that is reached by SSH, with the other hosts; undefined for a container. */
export function drillOf(
  node: StackNode,
  { drill }: HostScene['cluster'],
): { host: DrillHost; drill: DrillHosts } | undefined {
  const host = drill?.hosts.find(({ ref }) => isSameRef(ref, node.ref));
  return drill && host && { host, drill };
}

/**
 * The program to hit in the place of a node's container or host; undefined where the node stands for all of it. A
 * Patroni does so unless `isPatroniAlone`, and a container with only one program always does.
 */
export function programAlone(
  node: StackNode,
  { cluster }: HostScene,
  { wholeHost, isPatroniAlone }: { wholeHost?: boolean | undefined; isPatroniAlone?: true },
): RunningProgram | undefined {
  const { program, role } = node;
  if (wholeHost || (role === 'patroni' && !isPatroniAlone)) return undefined;
  if (!cluster.drill && (nodesBeside(node, cluster).length === 0 || (role === 'patroni' && !program?.unit)))
    return undefined;
  if (!program) throw notOnHosts(`the process of ${node.name} was not found`);
  return program;
}

export function notOnHosts(reason: string): NotPossibleError {
  return new NotPossibleError(`not done on hosts: ${reason}`);
}
