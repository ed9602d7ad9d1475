import { portOf, type Cluster, type StackNode } from '../../components/cluster.js';
import { isDcs } from '../../components/dcs-models.js';
import type { RunningProgram } from '../../components/host.js';
import type { DrillPods } from '../../components/pods.js';
import { NotPossibleError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import type { HostAction } from '../on-host/action.js';
import { cutOff } from '../on-host/firewall.js';
import type { FilterParameters } from '../packet-filter.js';

/** A fault on Kubernetes. Plain data, so that a dry run prints what a run does. */
export type PodAction =
  | { by: 'deletion' | 'eviction' }
  /** In Patroni's container. A kill leaves nothing to undo: Kubernetes or a supervisor starts what has ended. */
  | { by: 'kill'; script: string }
  | { by: 'freeze'; scripts: HostAction }
  /** In an ephemeral container. Afterwards no connection from the pod may reach `cutFrom`. */
  | { by: 'rules'; scripts: HostAction; cutFrom: DrillPods['api'] }
  /** Commands of this machine. */
  | { by: 'lab'; off: string; on: string; proof: string };

/** What a fault may know when it chooses its action. */
export interface PodScene {
  nodes: Cluster['nodes'];
  pods: DrillPods;
  /** As in a HostScene. */
  tag: string;
  peers: readonly StackNode[];
}

/** Not every image has pgrep. This one finds only Patroni. */
const PGREP = `pgrep() { for f in $(grep -lsa '[p]atroni' /proc/[0-9]*/cmdline); do if tr '\\0' ' ' < $f | grep -qE -- "$2"; then f=\${f#/proc/}; echo \${f%/*}; fi; done 2>/dev/null; }`;

export function notOnPods(reason: string): NotPossibleError {
  return new NotPossibleError(`not done on Kubernetes: ${reason}`);
}

/** @throws NotPossibleError for the API and the Services. */
export function patroniIn({ name, program }: StackNode): RunningProgram {
  if (!program) throw notOnPods(`${name} is no pod of the cluster`);
  return program;
}

export function removal(node: StackNode, by: 'deletion' | 'eviction', { pods }: PodScene): PodAction {
  patroniIn(node);
  const obstacle = pods.obstacles.deletion ?? pods.obstacles[by];
  if (obstacle !== undefined) throw notOnPods(obstacle);
  return { by };
}

export function killBy(script: string): PodAction {
  return { by: 'kill', script: `${PGREP}\n${script}` };
}

export function freezeBy({ inject, undo, left }: HostAction): PodAction {
  return {
    by: 'freeze',
    scripts: { inject: `${PGREP}\n${inject}`, undo: `${PGREP}\n${undo}`, left: `${PGREP}\n${left}` },
  };
}

/** The death of a pod's node, or of the etcd behind the API. */
export function killInLab(node: StackNode, { pods: { lab } }: PodScene): PodAction {
  if (isDcs(node.role)) {
    if (!lab) throw notOnPods('the control plane is broken only in the lab');
    const etcd = `docker exec ${shellQuoted(lab.controlPlane)} /opt/lab/store`;
    return {
      by: 'lab',
      off: `${etcd} kill`,
      on: `${etcd} start`,
      proof: 'its etcd is killed; the API answers no read',
    };
  }
  patroniIn(node);
  const container = lab?.nodeOf[node.name];
  if (container === undefined) throw notOnPods('nodes are killed only in the lab, and a forced deletion is no crash');
  const [off, on] = ['kill', 'start'].map((verb) => `docker ${verb} ${shellQuoted(container)}`) as [string, string];
  return { by: 'lab', off, on, proof: 'its node is killed; it answers no more' };
}

/** `isAlone`: from the other members, the API and all clients. The kubelet's probes still reach the REST API. */
export function cutPod(node: StackNode, step: FilterParameters, isAlone: boolean, scene: PodScene): PodAction {
  const { pods, nodes, tag } = scene;
  patroniIn(node);
  if (pods.obstacles.rules !== undefined) throw notOnPods(pods.obstacles.rules);
  const peers = (isAlone ? nodes.filter(({ role, program }) => program ?? isDcs(role)) : scene.peers).filter(
    (peer) => peer !== node,
  );
  const places = peers.flatMap((peer) => {
    if (isDcs(peer.role)) return pods.api;
    patroniIn(peer);
    return [{ address: peer.ip, port: portOf(peer, 'rest').container }];
  });
  const isWhole = (step.ports ?? []).length === 0;
  const closed = isAlone && isWhole ? [...new Set([portOf(node, 'postgres').container, ...pods.clientPorts])] : [];
  const addresses = [...new Set(places.map(({ address }) => address))];
  const scripts = cutOff({ ...step, addresses, closed, sshPorts: [], isAlone: false }, tag);
  return { by: 'rules', scripts, cutFrom: isWhole ? places : [] };
}
