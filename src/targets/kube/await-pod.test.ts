import { expect, it } from 'vitest';
import type { Remote } from '../../infra/remote/remote.js';
import { refOf } from '../../infra/remote/kube/kubectl.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { answers } from './await-pod.js';

const ref = refOf({ namespace: 'staging', context: 'lab', kubeconfig: '' }, 'orders-0', 'postgres');
const askBy = (exec: Remote['exec']) => answers({ remoteOf: () => ({ exec }) } as unknown as Remotes, ref, 50);

it('a pod that runs a command answers', async () => {
  expect(await askBy(() => Promise.resolve({ exitCode: 0, stdout: '', stderr: '' }))).toBe(true);
});

it('a pod is silent after the given time, even while its remote still tries to end the command', async () => {
  expect(await askBy(() => new Promise(() => undefined))).toBe(false);
});
