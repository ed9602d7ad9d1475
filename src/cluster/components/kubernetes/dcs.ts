import type { Clock } from '../../../core/clock.js';
import { retry, sleep } from '../../../core/wait.js';
import type { RecordEvent } from '../../../history/events.js';
import { ask, follow } from '../../../infra/remote/kube/api.js';
import { type KubeAccess, kubeRefOf } from '../../../infra/remote/kube/kubectl.js';
import type { List, Metadata } from '../../../infra/remote/kube/pod.js';
import type { StackNode } from '../cluster.js';
import type { Dcs, WatchedKeys } from '../dcs.js';
import { GapKeeper, poll, type Observer } from '../observer.js';
import { keysIn, KubernetesKeys } from './keys.js';
import { kubernetesModel } from './model.js';
import { parseAnswer } from '../../../core/json.js';

type Objects = List<{ metadata: Metadata }>;

const READ_EVERY_MS = 1000;
const READ_TIMEOUT_MS = 2000;
const BLIND_AFTER_MS = 3000;

export const kubernetes: Dcs = {
  model: kubernetesModel,
  observe,
  read: async (node, { scope }, timeoutMs) =>
    (await list(node, timeoutMs)).items
      .flatMap(({ metadata }) => Object.entries(keysIn(metadata, scope)))
      .flatMap(([key, value]) => (value === null ? [] : [{ key, value }])),
  allKeys: () => Promise.reject(new Error('Kubernetes is not asked for the objects of others')),
  leads: () => Promise.resolve(false),
  version: async (node) =>
    (await ask<{ gitVersion: string }>(accessTo(node), { path: '/version' })).gitVersion.replace(/^v/, ''),
};

function accessTo({ ref }: StackNode): KubeAccess {
  return kubeRefOf(ref).access;
}

/** Without a resourceVersion, the API answers only with what its etcd has confirmed. */
function list(node: StackNode, timeoutMs: number): Promise<Objects> {
  return ask(accessTo(node), { path: node.objects ?? '' }, timeoutMs);
}

/** Watches the objects, and also reads them each second, since a watch falls silent without an error. */
async function observe({ nodes, scope }: WatchedKeys, clock: Clock, record: RecordEvent): Promise<Observer> {
  const api = nodes.find(({ role }) => role === kubernetesModel.name);
  if (!api) throw new Error('a cluster without an API of Kubernetes');
  const keys = new KubernetesKeys(scope, record);
  const gap = new GapKeeper(kubernetesModel.observer, BLIND_AFTER_MS, clock, record);
  const over = new AbortController();
  let last = { version: '', fromMs: clock.now() };
  const read = async (): Promise<void> => {
    const fromMs = clock.now();
    const { items, metadata } = await list(api, READ_TIMEOUT_MS);
    if (over.signal.aborted) return;
    const t = clock.now();
    const objects = items.map((item) => item.metadata);
    keys.seeAll(objects, metadata.resourceVersion, { fromMs, t, unc: t - last.fromMs });
    last = { version: metadata.resourceVersion, fromMs };
  };
  const watch = async (): Promise<void> => {
    const path = `${api.objects}&watch=true&resourceVersion=${last.version}`;
    for await (const line of await follow(accessTo(api), path, over.signal)) {
      const { type, object } = parseAnswer(line, "Kubernetes' API") as { type: string; object: { metadata: Metadata } };
      if (type === 'ERROR') return;
      keys.see({ ...object.metadata, ...(type === 'DELETED' && { annotations: {} }) }, clock.now(), 0);
    }
  };
  const keepWatching = async (): Promise<void> => {
    while (!over.signal.aborted) {
      await watch().catch(() => undefined);
      await sleep(READ_EVERY_MS, over.signal).catch(() => undefined);
    }
  };
  await retry('the first read of Kubernetes', read);
  const watching = keepWatching();
  const reads = poll({
    src: kubernetesModel.observer,
    everyMs: READ_EVERY_MS,
    clock,
    look: read,
    seen: () => gap.good(),
    failed: (error) => gap.bad(error),
  });
  return {
    stop: async () => {
      over.abort();
      await reads.stop();
      gap.close();
      await watching;
    },
  };
}
