import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { refOf, type KubeRef } from '../kube/kubectl.js';

/** What the API answers for the pod: an object, or a status such as 404. */
interface FakeCluster {
  pod: object | number;
  /** The same for other requests, by their path and query. */
  paths?: Readonly<Record<string, object | number>>;
}

/** Puts a kubectl on the PATH whose API has one pod. `exec` is the script that stands for `kubectl exec`. */
export async function fakeKubectl(cluster: FakeCluster, exec = 'exec "$@"'): Promise<KubeRef> {
  const folder = mkdtempSync(join(tmpdir(), 'kubectl-'));
  const server = createServer(({ url = '' }, response) => {
    const pod = cluster.paths?.[url] ?? cluster.pod;
    if (typeof pod === 'number') response.writeHead(pod).end('{"kind":"Status","message":"refused"}');
    else response.end(JSON.stringify(pod));
  });
  await once(server.listen(join(folder, 'api')), 'listening');
  const proxy = `ln -s ${folder}/api "\${4#*=}"; echo serving; while [ -d ${folder} ]; do sleep 0.2; done`;
  const script = `#!/bin/sh\nif [ "$3" = proxy ]; then ${proxy}; exit; fi\nshift 7\n${exec}\n`;
  writeFileSync(join(folder, 'kubectl'), script, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  return refOf({ namespace: 'staging', context: folder, kubeconfig: '' }, 'orders-0', 'postgres');
}

/** A pod whose containers have these states. `member` is the key that its Patroni has written. */
export function podWith(uid: string, states: Readonly<Record<string, object>>, member?: object): object {
  const containerStatuses = Object.entries(states).map(([name, state]) => ({ name, state, containerID: uid }));
  const metadata = { uid, annotations: member && { status: JSON.stringify(member) } };
  return { metadata, status: { podIP: '127.0.0.1', containerStatuses } };
}

/** Serves this body on the loopback, and returns the key of a member that has its REST API there. */
export async function fakeMember(body = '{"patroni":{}}'): Promise<{ api_url: string }> {
  const server = createServer((_request, response) => response.writeHead(503).end(body));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { api_url: `http://orders-0.invalid:${(server.address() as AddressInfo).port}/patroni` };
}
