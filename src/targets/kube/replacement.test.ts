import { expect, it } from 'vitest';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Pod } from '../../infra/remote/kube/pod.js';
import { fakeKubectl } from '../../infra/remote/testing/fake-kubectl.js';
import type { FaultContext } from '../../scenario/faults/fault.js';
import type { PodAction } from './action.js';
import { injectionOnPod } from './inject.js';

const SET = '/apis/apps/v1/namespaces/staging/statefulsets/orders';
const TRIAL = '/api/v1/namespaces/staging/pods/orders-0/eviction?dryRun=All';

interface Case {
  grace?: number;
  revision?: string;
  spec?: object;
  status?: object;
  paths?: Record<string, number>;
}

const rolling = (partition: number) => ({ updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition } } });

/** Prepares a step on a pod of the revision `old`. */
async function prepare(action: PodAction, { grace = 30, revision = 'old', spec, status, paths }: Case) {
  const pod = {
    metadata: {
      name: 'orders-0',
      labels: { 'controller-revision-hash': revision },
      ownerReferences: [{ kind: 'StatefulSet', name: 'orders' }],
    },
    spec: { terminationGracePeriodSeconds: grace },
  } as unknown as Pod;
  const set = {
    metadata: { generation: 2 },
    spec: { replicas: 3, updateStrategy: { type: 'OnDelete' }, ...spec },
    status: { observedGeneration: 2, currentRevision: 'old', updateRevision: 'old', updatedReplicas: 3, ...status },
  };
  const ref = await fakeKubectl({ pod, paths: { [SET]: set, ...paths } });
  const node = { name: 'orders-0', ref, program: {} } as StackNode;
  return (await injectionOnPod(node, action, 'tag', {} as FaultContext)).undo.undo;
}

const PENDING = { updateRevision: 'new', updatedReplicas: 0 };
const REPLACING: PodAction[] = [{ by: 'deletion' }, { by: 'eviction' }, { by: 'lab', off: '', on: '', proof: '' }];

it.each<[string, Case, string]>([
  ['a grace period of 0', { grace: 0 }, 'grace period of 0'],
  ['an update that waits for the deletion', { status: PENDING }, 'would return with a pending update'],
  ['an update that has not reached the pod', { spec: rolling(0), status: PENDING }, 'pending update'],
  ['a partition that takes its update back', { revision: 'new', spec: rolling(3), status: PENDING }, 'pending update'],
  ['an update that has yet to reach others', { spec: rolling(1), status: PENDING }, 'under way'],
  ['a change that the controller has not seen', { status: { observedGeneration: 1 } }, 'under way'],
  ['a StatefulSet that has shrunk', { spec: { replicas: 0 } }, 'no StatefulSet would bring'],
  ['a StatefulSet that is gone', { paths: { [SET]: 404 } }, 'no StatefulSet would bring'],
  ['no right to read the StatefulSet', { paths: { [SET]: 403 } }, 'you may not get statefulsets.apps'],
])('no step replaces a pod with %s', async (_title, given, reason) => {
  for (const action of REPLACING)
    await expect(prepare(action, given)).rejects.toMatchObject({
      code: 'NOT_POSSIBLE_HERE',
      message: expect.stringContaining(reason) as string,
    });
});

it.each<[string, Case]>([
  ['nothing pending', { spec: rolling(0) }],
  ['the update that others still wait for', { revision: 'new', status: { ...PENDING, updatedReplicas: 1 } }],
  ['a partition that keeps it as it is', { spec: rolling(2), status: { ...PENDING, updatedReplicas: 1 } }],
])('a pod is replaced with %s', async (_title, given) => {
  expect(await prepare({ by: 'eviction' }, given)).toBe('await-pod');
});

it('a disruption budget refuses the eviction, and not the deletion', async () => {
  const budget = { paths: { [TRIAL]: 429 } };
  await expect(prepare({ by: 'eviction' }, budget)).rejects.toThrow('the eviction of orders-0 is refused');
  expect(await prepare({ by: 'deletion' }, budget)).toBe('await-pod');
});
