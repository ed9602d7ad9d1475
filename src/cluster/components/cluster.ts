import type { UsersPooler } from '../../history/effective-config.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { ConsumerName } from './consumer-models.js';
import type { LogSource } from './log-source.js';
import type { DcsName } from './dcs-models.js';
import type { ProxyName } from './router-models.js';
import type { HttpEndpoint } from '../../core/http.js';
import type { RunStart } from '../../history/events.js';
import type { Topology } from './topology-schema.js';
import type { StackTls } from './tls.js';
import type { RunningProgram } from './host.js';
import type { ServerCheck, TlsNeed } from '../../core/libpq/tls-need.js';

export type NodeRole = 'patroni' | DcsName | ProxyName | 'client' | ConsumerName;

/** One program of the cluster. In a stack of ours it has a container to itself, which is found by labels. */
export interface StackNode {
  name: string;
  /** In a test cluster with the user's names: its key in the stack, such as patroni1. */
  key?: string;
  role: NodeRole;
  /** In a stack of two sites (sites.ts). */
  site?: string;
  /** In a user's cluster: where it logs, beside the output of a container. Found when the observers start. */
  logs?: readonly LogSource[];
  /** Its container or host, which other nodes may share. An upgrade replaces a container. */
  ref: NodeRef;
  /**
   * Its address on the stack's network. A container may get another one with each start (observe/containers.ts follows
   * it). That of a node that is down stays here until another node gets it.
   */
  ip: string;
  /** Of a member of the DCS on a user's host: all addresses there, any of which its peers may know it by. */
  addresses?: readonly string[];
  /** Of a member on a user's host or pod: the names of that host, one of which its certificate may have. */
  hostNames?: readonly string[];
  /** Its published ports by the names that the topology gives them: postgres, rest, client … */
  ports: ReadonlyMap<string, PublishedPort>;
  /** Known on a host, and in a container of the user's that has systemd or several programs. */
  program?: RunningProgram;
  /** Of a user's HAProxy: the backend that the load writes through, and the member behind each of its servers. */
  writeBackend?: { name: string; port: number; members: Readonly<Record<string, string>> };
  /** Of Kubernetes' API: the path that lists the objects with Patroni's keys. */
  objects?: string;
}

/** Where the harness reaches a port, and its number in the container. */
export interface PublishedPort extends HttpEndpoint {
  container: number;
  /** Of a proxy in a user's cluster: whether sessions of PostgreSQL have TLS there. */
  needsTls?: TlsNeed;
  /** Of a twin's etcd: the API in which Patroni has its keys. The harness then uses only HTTP. */
  api?: 2 | 3;
  /** For a server that hands out tokens. */
  login?: { user: string; password: string };
  /** Where it leads, if it is a tunnel through ssh or a pod. That ends with this process. */
  tunnel?: { ref: Extract<NodeRef, { via: 'ssh' | 'kube' }>; address: string; port: number };
  /** Its number on the loopback of the engine's machine, if `port` is that of a tunnel to there. */
  enginePort?: number;
}

export interface Credentials {
  superuser: string;
  replication: string;
  rewind: string;
  /** Password of the role `app`, which owns the workload's schema. */
  app: string;
}

/** The network that the nodes share; its IPv4 side. */
export interface StackNetwork {
  /** The engine's id, after which it names the bridge. Known for a stack of ours. */
  id?: string;
  name: string;
  subnet: string;
  gateway: string;
  /**
   * True when the network also has IPv6, although the compose file disables it. Packet filter rules for IPv4 would not
   * be enough.
   */
  hasIpv6: boolean;
  /** Names of further networks that the members share, in a project that is not ours. */
  others?: readonly string[];
}

/** What is known of the applications' way into a user's cluster, beside its nodes. */
export interface UsersWay {
  /** Where the harness reaches each `address` of the routes. */
  addresses: ReadonlyMap<string, PublishedPort>;
  /** Each with the hosts that may have it. */
  virtualIps: readonly { address: string; hosts: readonly Pick<StackNode, 'name' | 'ref'>[] }[];
  /** The role that the load has on the server, unless that is the superuser. */
  role?: string | undefined;
}

/** A running system under test, as faults, workload and observers see it. */
export interface Cluster {
  /** Unique for each run; the label value of all its resources. */
  runId: string;
  composeProject: string;
  /** Patroni's scope. */
  scope: string;
  /** Where its keys are in the DCS; Patroni's default, /service, if absent. */
  namespace?: string | undefined;
  network: StackNetwork;
  nodes: readonly StackNode[];
  credentials: Credentials;
  /** The containers are the user's own, and not made for faults. */
  isUserProject?: true;
  /** In a user's project: a pooler that the load may go through. */
  pooler?: UsersPooler | undefined;
  way?: UsersWay | undefined;
  /** In a user's project: the path of each member's patroni.yml, where it is known. */
  patroniFiles?: Readonly<Record<string, string | undefined>>;
  /** PostgreSQL refuses sessions without TLS. */
  needsTls?: TlsNeed | undefined;
  /** In a user's cluster: what the load checks of a member's certificate, if that differs from the superuser's check. */
  loadCheck?: ServerCheck | undefined;
  /** Of a stack of ours with TLS. */
  tls?: StackTls;
  topology: Topology;
  versions: RunStart['versions'];
  ignoredLines?: RunStart['ignoredLines'];
  /** The image with iptables and other tools, for helper containers; absent without an engine. */
  toolsImage?: string | undefined;
}

/** The node of that name. @throws Error (a bug) when the stack has none. */
export function nodeOf(cluster: Pick<Cluster, 'nodes'>, name: string): StackNode {
  const node = cluster.nodes.find((candidate) => candidate.name === name);
  if (!node) throw new Error(`the stack has no node ${name}`);
  return node;
}

/** Where the harness reaches a port of a node. @throws Error (a bug) when the topology gives the node no such port. */
export function endpointOf(node: Pick<StackNode, 'name' | 'ports'>, port: string): HttpEndpoint {
  const { host, port: published, tls, authorization } = portOf(node, port);
  return { host, port: published, ...(tls ? { tls } : {}), ...(authorization ? { authorization } : {}) };
}

/** The port of that name. @throws Error (a bug) when the topology gives the node no such port. */
export function portOf(node: Pick<StackNode, 'name' | 'ports'>, name: string): PublishedPort {
  const port = node.ports.get(name);
  if (!port) throw new Error(`${node.name} has no port named ${name}`);
  return port;
}

/** All nodes that run PostgreSQL under Patroni. */
export function patroniNodes({ nodes }: Pick<Cluster, 'nodes'>): StackNode[] {
  return nodes.filter((node) => node.role === 'patroni');
}
