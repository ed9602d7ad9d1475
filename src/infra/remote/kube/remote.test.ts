import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it } from 'vitest';
import { sleep } from '../../../core/wait.js';
import { fakeKubectl, podWith } from '../testing/fake-kubectl.js';
import { kubeRemote } from './remote.js';
import { tunnelTo } from './tunnel.js';
import { simulateTime } from '../../../core/testing/simulate-time.js';

const RUNNING = podWith('first', { postgres: { running: {} } });

it.each([0, 1, 7])('gives the exit code %i of a command, without the words of kubectl', async (code) => {
  const exec = '"$@"; code=$?; echo "command terminated with exit code $code" >&2; exit $code';
  const remote = kubeRemote(await fakeKubectl({ pod: RUNNING }, exec));
  const result = await remote.exec(['sh', '-c', `echo "$0"; exit ${code}`, "it's $HOME"]);
  expect(result).toEqual({ exitCode: code, stdout: "it's $HOME\n", stderr: '' });
});

it.each([0, 1])('takes no exit code %i of kubectl itself for that of the command', async (code) => {
  const remote = kubeRemote(await fakeKubectl({ pod: RUNNING }, `"$@"; exit ${code}`));
  await expect(remote.exec(['true'])).rejects.toMatchObject({ code: 'HOST_UNREACHABLE' });
});

it('says that a pod is down only if the API says so', async () => {
  const cluster = { pod: RUNNING as object | number };
  const remote = kubeRemote(await fakeKubectl(cluster));
  const stateWith = (pod: object | number) => (Object.assign(cluster, { pod }), remote.state());
  expect(await stateWith(RUNNING)).toEqual({ is: 'up', bootId: 'first', ip: '127.0.0.1' });
  expect(await stateWith(podWith('first', { postgres: { waiting: {} } }))).toEqual({ is: 'down' });
  expect(await stateWith(404)).toEqual({ is: 'down' });
  expect(await stateWith(403)).toEqual({ is: 'unknown' });
});

it('ends what follows a container, once another has its place', async () => {
  const cluster = { pod: RUNNING };
  const remote = kubeRemote(await fakeKubectl(cluster));
  await remote.state();
  const following = remote.exec(['sleep', '30'], { signal: new AbortController().signal }).catch(String);
  cluster.pod = podWith('second', { postgres: { running: {} } });
  await remote.state();
  expect(await following).toContain('has restarted');
});

// The judge takes a closed connection for a server that takes no writes.
it.each([
  [404, 'closed'],
  [500, 'silent'],
  [RUNNING, 'silent'],
])('a tunnel without a relay, with the answer %j for its pod, is %s', async (pod, expected) => {
  const ref = await fakeKubectl({ pod }, 'exit 1');
  const socket = connect(await tunnelTo(ref).tunnel('127.0.0.1', 9), '127.0.0.1');
  const closed = once(socket, 'close').then(() => 'closed');
  await expect(tunnelTo(ref).start()).rejects.toThrow('no tunnel into');
  simulateTime();
  expect(await Promise.race([closed, sleep(800).then(() => 'silent')])).toBe(expected);
  socket.destroy();
});

it('a closed tunnel ends its connections, and leaves no port', async () => {
  const tunnel = tunnelTo(await fakeKubectl({ pod: 500 }));
  const port = await tunnel.tunnel('127.0.0.1', 9);
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  await once(socket, 'connect');
  await Promise.all([new Promise((resolve) => socket.once('close', resolve)), tunnel.close()]);
  await expect(once(connect(port, '127.0.0.1'), 'connect')).rejects.toMatchObject({ code: 'ECONNREFUSED' });
});
