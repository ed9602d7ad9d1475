import type { RunningProgram } from '../../cluster/components/host.js';
import { NotPossibleError } from '../../core/errors.js';

/** A fault as scripts for `sh -e`, run as root. Plain data, so that a dry run prints what a run does. */
export interface HostAction {
  /** Prints `before` and `after` with the time (`stamp`), and `proof <text>`. Fails unless the fault took effect. */
  inject: string;
  /** Harmless where there is nothing to undo. Needs nothing of the harness, since the host may have to run it alone. */
  undo: string;
  /** Prints what is still left of the fault. */
  left: string;
  /** Prints what has ended the fault before its heal. `$hit` has the pids that `inject` printed after `hit`. */
  lapse?: string;
  /** It hits every program of the host. */
  isWholeHost?: true;
  /** The host boots again: by `inject` itself, or by the user's power commands, which replace `inject`. */
  boots?: 'by-itself' | { off: string; on: string };
  /** A supervisor may undo it. If none does, it has to last until the cluster has reacted. */
  awaitsSupervisor?: true;
  /** It has stopped a program, which nothing may start before the heal. */
  keepsDown?: true;
  /** The programs that it ends, freezes or cuts off. It is healed once they answer. */
  hits?: readonly RunningProgram[];
  /** The same for the node's PostgreSQL. */
  hitsPostgres?: true;
  /** Other units that systemd may stop with theirs. `undo` starts them again. */
  alsoStops?: readonly string[];
  /** No packet of the cluster's programs leaves the host. */
  isSilent?: true;
  /** It stops the programs that move the host's virtual IPs. */
  withdraws?: true;
  /** How long `inject` may wait for a program to end. */
  stopMs?: number;
  /** The names of the hosts that Patroni's watchdog may reset. */
  resets?: readonly string[];
  /** What it can do beyond its target, for the plan and the proof. */
  notes?: readonly string[];
}

export function stamp(name: 'before' | 'after'): string {
  return `echo "${name} $(date +%s.%N)"`;
}

export function notOnHosts(reason: string): NotPossibleError {
  return new NotPossibleError(`not done on hosts: ${reason}`);
}
