import type { Seen } from '../../../core/wait.js';
import { ApiRefusal, ask } from './api.js';
import type { KubeRef } from './kubectl.js';

/** What we read of Kubernetes' objects. The API has validated them, and filled in their defaults. */

export type Labels = Readonly<Record<string, string>>;

export interface Metadata {
  name: string;
  uid: string;
  resourceVersion: string;
  labels?: Labels;
  annotations?: Labels;
  deletionTimestamp?: string;
  ownerReferences?: { kind: string; name: string }[];
}

export interface List<Item> {
  metadata: { resourceVersion: string };
  items: Item[];
}

export interface Container {
  name: string;
  image: string;
  ports?: { name?: string; containerPort: number }[];
  securityContext?: { runAsUser?: number };
  volumeMounts?: { name: string; mountPath: string }[];
  livenessProbe?: Probe;
  readinessProbe?: Probe;
  startupProbe?: Probe;
}

interface Probe {
  periodSeconds: number;
  failureThreshold: number;
  terminationGracePeriodSeconds?: number;
  httpGet?: { path: string; port: number | string };
  tcpSocket?: { port: number | string };
  grpc?: { port: number };
  exec?: { command: string[] };
}

export interface Volume {
  name: string;
  emptyDir?: object;
  ephemeral?: object;
  persistentVolumeClaim?: object;
}

interface ContainerStatus {
  name: string;
  containerID?: string;
  state: { running?: object; waiting?: { reason?: string; message?: string }; terminated?: { exitCode: number } };
}

export interface Pod {
  metadata: Metadata;
  spec: {
    nodeName?: string;
    containers: Container[];
    initContainers?: Container[];
    restartPolicy?: string;
    hostNetwork?: boolean;
    hostPID?: boolean;
    volumes?: Volume[];
    terminationGracePeriodSeconds: number;
    shareProcessNamespace?: boolean;
    securityContext?: { runAsUser?: number };
    imagePullSecrets?: object[];
    tolerations?: object[];
  };
  status: {
    phase: string;
    podIP?: string;
    hostIP?: string;
    hostIPs?: { ip: string }[];
    conditions?: { message?: string }[];
    containerStatuses?: ContainerStatus[];
    ephemeralContainerStatuses?: ContainerStatus[];
  };
}

/** Undefined where there is no pod of that name. @throws as `ask` */
export async function readPod({ access, pod }: KubeRef): Promise<Pod | undefined> {
  try {
    return await ask<Pod>(access, { path: `pods/${pod}` });
  } catch (error) {
    if (error instanceof ApiRefusal && error.status === 404) return undefined;
    throw error;
  }
}

export function statusOf(pod: Pod | undefined, container: string | undefined): ContainerStatus | undefined {
  const { containerStatuses = [], ephemeralContainerStatuses = [] } = pod?.status ?? {};
  return [...containerStatuses, ...ephemeralContainerStatuses].find(({ name }) => name === container);
}

/** Why a container does not run, in Kubernetes' words. */
export function describeWait(pod: Pod | undefined, container: string | undefined): string {
  const { waiting, terminated } = statusOf(pod, container)?.state ?? {};
  if (terminated) return `exit code ${terminated.exitCode}`;
  const unscheduled = pod?.status.conditions?.find(({ message }) => message)?.message;
  return waiting?.message ?? waiting?.reason ?? unscheduled ?? pod?.status.phase ?? 'no such pod';
}

/** The condition that a container runs. */
export async function seeRunning(ref: KubeRef): Promise<Seen<null>> {
  const pod = await readPod(ref);
  const isRunning = statusOf(pod, ref.container)?.state.running;
  return isRunning ? { done: true, value: null } : { done: false, saw: describeWait(pod, ref.container) };
}

export function hasLabels({ metadata }: Pod, wanted: Labels): boolean {
  return Object.entries(wanted).every(([key, value]) => metadata.labels?.[key] === value);
}
