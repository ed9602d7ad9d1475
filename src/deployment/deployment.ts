import type { EtcdDeployment } from './programs/etcd/load.js';
import type { HaproxyDeployment } from './programs/haproxy/load.js';
import type { PatroniDeployment } from './programs/patroni/load.js';
import type { PgbouncerDeployment } from './programs/pgbouncer/load.js';
import type { VirtualIpDeployment } from './programs/vip/load.js';
import type { ClientPath, Placed } from '../cluster/topology/programs/way.js';
import type { Sourced } from '../cluster/source/origin.js';
import type { Launch } from '../cluster/source/source.js';
import type { HbaRule } from '../cluster/topology/layout.js';

/**
 * What the user has: hosts, the programs on each, and each program's own configuration, mistakes included. Sources fill
 * it, rules read it, and the twin is derived from it. It holds secrets, so no output may contain it.
 */
export interface Deployment extends Programs {
  hosts: Host[];
  clientPath: ClientPath<Placed>;
  /** Undefined where no source tells it. `hosts` then has the usual three members. */
  dcsSize: number | undefined;
  /** By the host of a proxy whose address is known: the lines of pg_hba that cover it. */
  proxyLogins?: ReadonlyMap<string, readonly HbaRule[]>;
}

/** A machine, a container or a pod. */
export interface Host {
  /** That of its first program. */
  id: string;
  /** `host` is the id by which that program's instance knows this host. */
  programs: (Placed | { program: 'patroni' | 'dcs'; host: string })[];
}

export interface Programs {
  patroni: PatroniDeployment;
  etcd: EtcdDeployment;
  virtualIp: VirtualIpDeployment;
  haproxy: HaproxyDeployment;
  pgbouncer: PgbouncerDeployment;
}

/** One program on one host. */
export interface Instance<Config> {
  /** patroni1, dcs1 or proxy1. `Layout.sharedHosts` says which of these are one machine. */
  host: Sourced<string>;
  launch: Launch;
  /** No file of this host was given, so it is assumed to have that of `launch`, with its own addresses. */
  isCopy: boolean;
  /** Every setting with its origin, and every address resolved to a host. */
  config: Config;
}
