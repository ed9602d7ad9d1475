import { portOf, type StackNode } from '../../cluster/components/cluster.js';
import { isDcs } from '../../cluster/components/dcs-models.js';
import type { RunningProgram } from '../../cluster/components/host.js';
import type { DrillPods } from './pods.js';
import { NotPossibleError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import type { HostAction } from '../scripts/action.js';
import { cutOff } from '../scripts/firewall.js';
import { endScript, pidsOf } from '../scripts/programs.js';
import type { FilterParameters } from '../../scenario/faults/packet-filter.js';
import type { Awaited } from './answer.js';
import { guardFolder } from './requests.js';
import type { Scene } from '../../scenario/faults/effect.js';

/** A fault on Kubernetes. Plain data, so that a dry run prints what a run does. */
export type PodAction =
  | { by: 'deletion' | 'eviction' }
  /** In Patroni's container. A kill leaves nothing to undo: Kubernetes or Patroni starts what has ended. */
  | ({ by: 'kill'; script: string } & Awaited)
  /** With a guard, since a supervisor may leave Patroni down. */
  | ({ by: 'freeze' | 'supervised-kill'; scripts: HostAction } & Awaited)
  /** In an ephemeral container. Afterwards no connection from the pod may reach `cutFrom`. The rules know `peers` by address. */
  | {
      by: 'rules';
      scripts: HostAction;
      image: string;
      cutFrom: DrillPods['api'];
      peers: Pick<StackNode, 'name' | 'ref'>[];
    }
  /** Commands of this machine. */
  | { by: 'lab'; off: string; on: string; proof: string };

export interface PodScene extends Scene {
  pods: DrillPods;
}

/**
 * Not every image has pgrep. This one finds only Patroni, and never PID 1. That ignores signals from inside, and has
 * forked the daemon (patroni/__main__.py).
 */
const PGREP = `pgrep() { for f in $(grep -lsa '[p]atroni' /proc/[0-9]*/cmdline); do if [ $f != /proc/1/cmdline ] && tr '\\0' ' ' < $f | grep -qE -- "$2"; then f=\${f#/proc/}; echo \${f%/*}; fi; done 2>/dev/null; }`;

export const ON_A_TWIN = '`audit --kube` does it to a twin.';

export function notOnPods(reason: string, hint?: string): NotPossibleError {
  return new NotPossibleError(`not done on these pods: ${reason}`, hint === undefined ? {} : { hint });
}

/** @throws NotPossibleError for the API and the Services. */
export function patroniIn({ name, program }: StackNode): RunningProgram {
  if (!program) throw notOnPods(`${name} is not a pod of the cluster`);
  return program;
}

export function removal(node: StackNode, by: 'deletion' | 'eviction', { pods }: PodScene): PodAction {
  patroniIn(node);
  const obstacle = pods.obstacles.deletion;
  if (obstacle !== undefined) throw notOnPods(obstacle);
  return { by };
}

/** Whether a new pod may take the place of this one. Kubernetes replaces that of a node that stays dead. */
export function replaces({ by }: PodAction, { program }: StackNode): boolean {
  return program !== undefined && (by === 'deletion' || by === 'eviction' || by === 'lab');
}

export function killBy(script: string, program: Awaited['program']): PodAction {
  return { by: 'kill', script: `${PGREP}\n${script}`, program };
}

export function freezeBy(scripts: HostAction, program: Awaited['program']): PodAction {
  return { by: 'freeze', scripts: withPgrep(scripts), program };
}

function withPgrep({ inject, undo, left, ...traits }: HostAction): HostAction {
  return { ...traits, inject: `${PGREP}\n${inject}`, undo: `${PGREP}\n${undo}`, left: `${PGREP}\n${left}` };
}

/**
 * A signal that ends Patroni. A `finish` script may then stop its service for good, as Spilo's does after SIGTERM. So
 * the undo asks runit or s6 for it, and succeeds only once another Patroni runs than the one that was hit.
 */
export function endPatroni(node: StackNode, sent: 'KILL' | 'TERM', { pods, tag }: PodScene): PodAction {
  if (pods.obstacles.kill !== undefined) throw notOnPods(pods.obstacles.kill);
  const patroni = patroniIn(node);
  const service = pods.members[node.name]?.service;
  if (service === undefined) return killBy(endScript(patroni, sent), 'patroni');
  const [hit, control] = [`${guardFolder(tag)}/hit`, `${service}/supervise/control`].map(shellQuoted);
  // With its start time, since the Patroni of a restarted container may get the same pid.
  const running = `${pidsOf(patroni)}; running() { for p in $(pids); do cut -d' ' -f1,22 /proc/$p/stat || true; done; }`;
  const isBack = `running | grep -qvxF "$(cat ${hit} 2>/dev/null || echo none)"`;
  const scripts: HostAction = {
    inject: `${running}; running > ${hit}\n${endScript(patroni, sent)}`,
    // Opened for reading too, the pipe does not block where its supervisor has ended.
    undo: `${running}; ${isBack} || { [ ! -p ${control} ] || printf u 1<> ${control}; sleep 1; ${isBack}; }`,
    left: `${running}; [ -n "$(running)" ] || echo 'Patroni does not run'`,
    // After SIGTERM, PostgreSQL has stopped too, so no second primary can follow.
    ...(sent === 'KILL' && { awaitsSupervisor: true }),
  };
  return { by: 'supervised-kill', scripts: withPgrep(scripts) };
}

/** The death of a pod's node, or of the etcd behind the API. */
export function killInLab(node: StackNode, { pods: { lab } }: PodScene): PodAction {
  if (isDcs(node.role)) {
    if (!lab) throw notOnPods('the control plane is broken only in the lab', ON_A_TWIN);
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
  if (container === undefined)
    throw notOnPods('nodes are killed only in the lab, and a forced deletion is not a crash', ON_A_TWIN);
  const [off, on] = ['kill', 'start'].map((verb) => `docker ${verb} ${shellQuoted(container)}`) as [string, string];
  return { by: 'lab', off, on, proof: 'its node is killed; it no longer answers' };
}

/** `isAlone`: from everyone, an archive too. Only the loopback and the kubelet's probes remain. */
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
  const { ports = [] } = step;
  const addresses = [...new Set(places.map(({ address }) => address))];
  const allBut = isAlone ? (pods.members[node.name]?.probes ?? { addresses: [], ports: [] }) : undefined;
  const scripts = cutOff({ ...step, addresses, allBut, sshPorts: [], isAlone: false }, tag);
  const atPorts = addresses.flatMap((address) => ports.map((port) => ({ address, port })));
  const named = isAlone ? [] : peers.filter(({ program }) => program).map(({ name, ref }) => ({ name, ref }));
  return { by: 'rules', scripts, image: pods.toolsImage, cutFrom: ports.length === 0 ? places : atPorts, peers: named };
}
