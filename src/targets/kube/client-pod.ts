import type { DrillPods } from './pods.js';
import { EnvironmentError, messageOf, NotPossibleError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import { LEASE_S } from '../scripts/guard.js';
import type { PodHost } from './open-pod.js';
import { ApiRefusal, ask } from '../../infra/remote/kube/api.js';
import { refOf, type KubeAccess, type KubeRef } from '../../infra/remote/kube/kubectl.js';
import { readPod, seeRunning, statusOf, type Labels } from '../../infra/remote/kube/pod.js';
import { pythonCommand } from '../../infra/remote/kube/relay.js';
import { tunnelTo } from '../../infra/remote/kube/tunnel.js';

/**
 * The load connects to the Services from a pod of its own, as an application does. There is one for each cluster, so
 * it is also the lock against a second drill.
 */

const NAME = 'patroni-chaos';
const CONTAINER = 'client';
const ALIVE = '/dev/shm/alive';
const NOBODY = 65_534;

/** Ends when the tunnel's pings stop. Before the first one, it waits twice as long. */
const LIVE = `
import os, signal, sys, time
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
first = time.time() + ${LEASE_S}
while time.time() < ${LEASE_S} + (os.path.getmtime('${ALIVE}') if os.path.exists('${ALIVE}') else first): time.sleep(1)`;
import type { LeaseContext } from '../shared/target.js';
import { deletePod, type DeletePod } from './delete-pod.js';
import type { UndoTarget } from '../../scenario/faults/undo/define-undo.js';

function nameFor(scope: string): string {
  return `${NAME}-${scope.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-')}`.slice(0, 63).replace(/-$/, '');
}

function inUse(ref: KubeRef): EnvironmentError {
  return new EnvironmentError(`another run has locked this cluster: there is a pod ${ref.id}`, {
    code: 'PROJECT_IN_USE',
    hint: `Wait until it has ended. If its harness is dead, that pod ends by itself after ${LEASE_S} s.`,
  });
}

/** Before the members are asked anything. @throws EnvironmentError `PROJECT_IN_USE` */
export async function refuseOtherDrill(access: KubeAccess, scopes: readonly string[]): Promise<void> {
  for (const ref of scopes.map((scope) => refOf(access, nameFor(scope), CONTAINER)))
    if (statusOf(await readPod(ref), CONTAINER)?.state.running) throw inUse(ref);
}

/** It has the members' image, which the nodes can pull, and meets the strictest standard of Pod Security. */
export function clientPodOf({ ref, pod, container }: PodHost, scope: string, members: Labels): DrillPods['client'] {
  const name = nameFor(scope);
  const { imagePullSecrets, tolerations, securityContext } = pod.spec;
  const apart = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: members } };
  const own = {
    name: CONTAINER,
    image: container.image,
    imagePullPolicy: 'IfNotPresent',
    command: pythonCommand(LIVE),
    resources: { requests: { cpu: '100m', memory: '64Mi' }, limits: { cpu: '1', memory: '128Mi' } },
    securityContext: {
      runAsNonRoot: true,
      runAsUser: container.securityContext?.runAsUser || securityContext?.runAsUser || NOBODY,
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  };
  const spec = {
    containers: [own],
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    imagePullSecrets,
    tolerations,
    affinity: {
      podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: apart }] },
    },
  };
  const manifest = { metadata: { name, labels: { 'app.kubernetes.io/name': NAME } }, spec };
  return { ref: refOf(ref.access, name, own.name), manifest };
}

/**
 * Starts the client pod and its tunnel, until `cleanup` removes them.
 * @throws EnvironmentError `PROJECT_IN_USE`, or with the reason why the pod does not run.
 */
export async function startClientPod({ ref, manifest }: DrillPods['client'], context: LeaseContext): Promise<void> {
  const { remotes, runId, journal, cleanup, crash } = context;
  const former = await readPod(ref);
  const owner = former?.metadata.annotations?.[NAME];
  if (owner !== undefined && statusOf(former, ref.container)?.state.terminated)
    await deletePod.undo(remotes, { undo: 'delete-pod', ref, node: ref.id, annotations: { [NAME]: owner } });
  const annotations = { [NAME]: runId };
  const record: UndoTarget & DeletePod = { undo: 'delete-pod', ref, node: ref.id, annotations };
  const entry = journal.open(record);
  const tunnel = tunnelTo(ref);
  cleanup.add(`the pod ${ref.id}`, async () => {
    await tunnel.stop();
    await deletePod.undo(remotes, record);
    journal.close(entry);
  });
  const { metadata } = manifest as { metadata: object };
  const body = { ...manifest, metadata: { ...metadata, annotations } };
  await ask(ref.access, { method: 'POST', path: 'pods', body }).catch((cause: unknown) => {
    if (!(cause instanceof ApiRefusal && cause.status === 409))
      throw new NotPossibleError(`the load needs a pod of its own: ${messageOf(cause)}`, { cause });
    throw inUse(ref);
  });
  await waitFor(() => seeRunning(ref), {
    what: `the pod ${ref.id}`,
    timeoutMs: timeout('recovered'),
    intervalMs: 250,
    signal: context.signal,
  });
  tunnel.touches = [ALIVE];
  await tunnel.start();
  // What the load would see from now on is no outage of the cluster.
  tunnel.onLost = (reason) =>
    crash(new NotPossibleError(`the load has lost its connection to the pod ${ref.id}: ${reason}`));
}
