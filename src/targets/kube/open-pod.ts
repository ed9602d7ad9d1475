import { EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { openTunnel } from '../inspect/answer.js';
import type { Host } from '../inspect/connect.js';
import { surveyHost } from '../inspect/survey.js';
import { ask } from '../../infra/remote/kube/api.js';
import { refOf, type KubeAccess, type KubeRef } from '../../infra/remote/kube/kubectl.js';
import { statusOf, type Container, type List, type Pod, type Volume } from '../../infra/remote/kube/pod.js';
import { OWN_ADDRESS } from '../../infra/remote/kube/relay.js';
import { kubeRemote } from '../../infra/remote/kube/remote.js';
import { tunnelTo } from '../../infra/remote/kube/tunnel.js';

/** The container of a pod in which Patroni runs, read as a host is. */
export interface PodHost extends Host {
  ref: KubeRef;
  pod: Pod;
  container: Container;
}

/** Where a pod's containers share their processes, each sees Patroni, but only one has its files. */
const IS_OWN = '[ "$(cat "/proc/$0/cgroup")" = "$(cat /proc/self/cgroup)" ]';

export async function listPods(access: KubeAccess): Promise<Pod[]> {
  return (await ask<List<Pod>>(access, { path: 'pods' }, timeout('engineAnswer'))).items;
}

/** Patroni keeps each member's key in this annotation of its pod. */
export function isMember({ metadata }: Pod): boolean {
  return /"(conn|api)_url"/.test(metadata.annotations?.['status'] ?? '');
}

/**
 * The pods that may belong to a cluster. Patroni labels its pods with its scope, which an operator derives from the
 * cluster's name. Only their configuration decides.
 * @throws UsageError `NO_PATRONI`
 */
export function candidatesAmong(pods: readonly Pod[], { namespace }: KubeAccess, name: string): Pod[] {
  const labelled = pods.filter(({ metadata }) => Object.values(metadata.labels ?? {}).includes(name));
  if (labelled.length > 0) return labelled.some(isMember) ? labelled.filter(isMember) : labelled;
  const members = pods.filter(isMember).map(({ metadata }) => metadata.name);
  throw new UsageError(`expected pods with a label of the value ${name} in the namespace ${namespace}, got none`, {
    code: 'NO_PATRONI',
    hint: members.length > 0 ? `Patroni runs there in ${members.join(', ')}.` : 'No pod there is a member of Patroni.',
  });
}

/**
 * Finds Patroni among a pod's containers; undefined where none runs. Changes nothing.
 * @throws EnvironmentError `HOST_UNREACHABLE` if no container could be entered.
 */
export async function openPod(access: KubeAccess, pod: Pod): Promise<PodHost | undefined> {
  const running = pod.spec.containers.filter(({ name }) => statusOf(pod, name)?.state.running);
  const failures: unknown[] = [];
  for (const container of running) {
    // A sidecar may have no shell.
    const host = await openContainer(access, pod, container).catch((error: unknown) => void failures.push(error));
    if (host) return host;
  }
  if (failures.length === 0 || failures.length < running.length) return undefined;
  throw new EnvironmentError(messageOf(failures[0]), { code: 'HOST_UNREACHABLE', cause: failures[0] });
}

async function openContainer(access: KubeAccess, pod: Pod, container: Container): Promise<PodHost | undefined> {
  const { name } = pod.metadata;
  const ref = refOf(access, name, container.name);
  const remote = kubeRemote(ref);
  const { programs: all, listeners } = await surveyHost(remote);
  const patroni = all.find((program) => program.name === 'patroni');
  if (!patroni) return undefined;
  const isOwn = ['sh', '-c', IS_OWN, String(patroni.pid)];
  if (pod.spec.shareProcessNamespace && (await remote.exec(isOwn, { timeoutMs: timeout('answer') })).exitCode !== 0)
    return undefined;
  const ip = pod.status.podIP ?? '';
  const tunnel: Host['tunnel'] = async ({ address: given, port }) => {
    const address = { '*': '127.0.0.1', [ip]: OWN_ADDRESS }[given] ?? given;
    await tunnelTo(ref).start();
    const to = { ref, address, port };
    return { ...(await openTunnel(to)), container: port, tunnel: to };
  };
  return {
    ...{ name, ref, remote, pod, container, listeners, tunnel, reach: tunnel },
    addresses: [ip],
    programs: [patroni, ...all.filter((program) => program.name === 'postmaster')],
    login: { isRoot: false, bootId: pod.metadata.uid, clientAddress: '', serverAddress: ip, serverPort: 0 },
  };
}

/** The volume that has a path of the container; undefined for its own file system. */
export function volumeOf({ pod, container }: PodHost, path: string): Volume | undefined {
  const [mount] = (container.volumeMounts ?? [])
    .filter(({ mountPath }) => `${path}/`.startsWith(mountPath.replace(/\/?$/, '/')))
    .toSorted((a, b) => b.mountPath.length - a.mountPath.length);
  return pod.spec.volumes?.find(({ name }) => name === mount?.name);
}
