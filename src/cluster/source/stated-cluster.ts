import type { RouteHop } from '../topology/cluster-table.js';

/** The block `cluster` of the user's answers: the table of the cluster, as the user has corrected it. */
export interface StatedCluster {
  hosts?: readonly StatedHost[] | undefined;
  /** By host, or `virtual-ip`: its IP addresses and names. A network stands for an address in it. */
  addresses?: Readonly<Record<string, readonly string[]>> | undefined;
  writes?: readonly RouteHop[] | undefined;
  reads?: readonly RouteHop[] | undefined;
  /** Where each route ends, if the block says so. */
  ends?: Readonly<Record<'writes' | 'reads', string | undefined>> | undefined;
  /** The `file:line:column` of each key, such as `writes` and `hosts.db1`. */
  places?: Readonly<Record<string, string>> | undefined;
}

export const VIRTUAL_IP_KEY = 'virtual-ip';

export interface StatedHost {
  name: string;
  /** A program that runs twice is listed twice. */
  programs: readonly string[];
}

/** Returns a host's name for each time that it runs one of these programs. */
export function listStatedHosts(hosts: readonly StatedHost[], isWanted: (program: string) => boolean): string[] {
  return hosts.flatMap(({ name, programs }) => programs.filter(isWanted).map(() => name));
}

/**
 * Gives each stated host one of the candidates: one that `fits` it, or else the next free one. The result is in the order
 * of the candidates, and goes on with the hosts that are left over.
 */
export function assignHosts<Candidate>(
  hosts: readonly string[],
  candidates: readonly Candidate[],
  fits: (candidate: Candidate, host: string) => boolean,
): (string | undefined)[] {
  const free = [...hosts];
  const take = (index: number): string | undefined => (index < 0 ? undefined : free.splice(index, 1)[0]);
  const fitted = candidates.map((one) => take(free.findIndex((host) => fits(one, host))));
  const assigned = fitted.map((host) => host ?? take(0));
  return [...assigned, ...free];
}
