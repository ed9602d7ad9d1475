import { once } from 'node:events';
import { mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { connectEngine } from '../../src/infra/docker/engine.js';
import { newRunOwner, runLabelOf } from '../../src/infra/docker/labels.js';
import { createNetwork } from '../../src/targets/stack/network.js';
import { removeStack } from '../../src/targets/stack/stack.js';
import type { RunResult } from '../../src/verdict/judge/run-result.js';
import { REPORTS, startCli } from './support/cli.js';
import { skipWithout } from './support/platform.js';

beforeEach((context) => skipWithout(context, 'host-engine'));

/** A server that refuses every request, and keeps its first line. It is on a bridge, so containers reach it too. */
async function refusingServer(): Promise<{ url: string; requests: string[] }> {
  const engine = await connectEngine();
  const runId = runLabelOf(newRunOwner(false));
  onTestFinished(() => removeStack(engine, runId));
  const { gateway: host } = await createNetwork(engine.docker, `patroni-chaos-${runId.slice(0, 8)}`, runId);
  const requests: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', (bytes) => {
      requests.push(bytes.toString().split('\r\n')[0] ?? '');
      socket.end('HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n');
    });
  }).listen(0, host);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { url: `http://${host}:${(server.address() as AddressInfo).port}`, requests };
}

/** A folder for DOCKER_CONFIG with that proxy, and the user's plugins. */
function configWith(proxy: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'docker-'));
  symlinkSync(
    join(process.env['DOCKER_CONFIG'] ?? join(homedir(), '.docker'), 'cli-plugins'),
    join(folder, 'cli-plugins'),
  );
  const proxies = { default: { httpProxy: proxy, httpsProxy: proxy, allProxy: proxy } };
  writeFileSync(join(folder, 'config.json'), JSON.stringify({ proxies }));
  return folder;
}

it("a run sends nothing to the proxy of the environment or of Docker's config.json", async () => {
  const { url, requests } = await refusingServer();
  const variables = ['http_proxy', 'https_proxy', 'HTTP_PROXY', 'HTTPS_PROXY'].map((name) => [name, url] as const);
  const environment = { ...Object.fromEntries(variables), no_proxy: '', NO_PROXY: '', NODE_USE_ENV_PROXY: '1' };
  const options = ['--out', join(REPORTS, 'proxy'), '--json'];
  const run = await startCli(['run', 'leader-kill', ...options], { ...environment, DOCKER_CONFIG: configWith(url) });
  expect(requests).toEqual([]);
  expect(JSON.parse(run.stdout) as RunResult, run.stderr).toMatchObject({ verdict: 'pass' });
});
