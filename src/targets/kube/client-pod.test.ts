import { expect, it } from 'vitest';
import { fakeKubectl, podWith } from '../../infra/remote/testing/fake-kubectl.js';
import { refuseOtherDrill } from './client-pod.js';

const check = async (pod: object | number) => refuseOtherDrill((await fakeKubectl({ pod })).access, ['orders']);

it('refuses a cluster while the pod of another run runs', async () => {
  await expect(check(podWith('other', { client: { running: {} } }))).rejects.toMatchObject({ code: 'PROJECT_IN_USE' });
});

it.each([404, podWith('dead', { client: { terminated: {} } })])('takes it when that is gone: %#', async (pod) => {
  await expect(check(pod)).resolves.toBeUndefined();
});
