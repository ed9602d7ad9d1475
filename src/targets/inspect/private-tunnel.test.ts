import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { getOnce, patch } from '../../core/http.js';
import { findProgram } from '../../core/programs.js';
import { tunnelTo } from '../../infra/remote/kube/tunnel.js';
import { fakeKubectl, fakeMember, podWith } from '../../infra/remote/testing/fake-kubectl.js';
import { isAnswering, openTunnel } from './answer.js';

it.runIf(findProgram('python3'))('a private tunnel into a pod is a socket that only this user can reach', async () => {
  const ref = await fakeKubectl({ pod: podWith('one', { postgres: { running: {} } }) });
  onTestFinished(() => tunnelTo(ref).close());
  const tunnel = { ref, address: '127.0.0.1', port: Number(new URL((await fakeMember('primary')).api_url).port) };
  const rest = await openTunnel(tunnel);
  expect(statSync(rest.host).isSocket()).toBe(true);
  expect(statSync(dirname(rest.host)).mode & 0o777).toBe(0o700);
  expect(await getOnce(rest, '/patroni', 10_000)).toMatchObject({ body: 'primary' });
  expect(await patch(rest, '/config', '{}', 10_000)).toMatchObject({ body: 'primary' });
  // The journal of a killed run names a socket that is gone.
  expect(await isAnswering({ name: 'patroni', ports: [{ host: '/gone/1', port: tunnel.port, tunnel }] })).toBe(true);
});
