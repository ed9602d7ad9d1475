import { consulModel } from './consul/model.js';
import type { DcsModel } from './dcs.js';
import { etcdModel } from './etcd/model.js';
import { zookeeperModel } from './zookeeper/model.js';
import { kubernetesModel } from './kubernetes/model.js';

const SERVERS = { etcd: etcdModel, consul: consulModel, zookeeper: zookeeperModel };

/** Every DCS, by the role of its nodes. Their clients are in dcs-registry.ts. */
export const DCS_MODELS = { ...SERVERS, kubernetes: kubernetesModel } as const satisfies Readonly<
  Record<string, DcsModel>
>;

/** The role of a DCS's nodes. */
export type DcsName = keyof typeof DCS_MODELS;

export type DcsServerName = keyof typeof SERVERS;

/** Those that have servers of their own, which a stack can have and an option can name. */
export const DCS_NAMES = Object.keys(SERVERS) as [DcsServerName, ...DcsServerName[]];

/** The DCS of a cluster that `--kube` names. */
export const DCS_OF_PODS = 'kubernetes' satisfies DcsName;

/** The DCS of a stack. */
export interface StackDcs {
  model: DcsModel;
  /** The number of its members. */
  members: number;
}

export function isDcs(role: string | undefined): role is DcsName {
  return role !== undefined && Object.hasOwn(DCS_MODELS, role);
}

/** The DCS among the nodes of a stack; null: it has none. */
export function findDcs(nodes: readonly { role: string; site?: string | undefined }[]): StackDcs | null {
  // Two sites have one each, of the same size.
  const first = nodes.find(({ role }) => isDcs(role));
  const roles = nodes
    .filter(({ site }) => site === first?.site)
    .map(({ role }) => role)
    .filter(isDcs);
  const [name] = roles;
  return name === undefined ? null : { model: DCS_MODELS[name], members: roles.length };
}

/** What a history that names no nodes was recorded with. */
const BEFORE_NODES: StackDcs = { model: DCS_MODELS.etcd, members: 3 };

/** The DCS of a recorded run, from the nodes that its history names. */
export function recordedDcs(nodes: readonly { role: string }[] = []): StackDcs {
  return findDcs(nodes) ?? BEFORE_NODES;
}

/** Whether an observer of that name in a history watched a DCS. */
export function watchesDcs(observer: string): boolean {
  return Object.values(DCS_MODELS).some((model) => model.observer === observer);
}
