import { mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { connectEngine } from '../../../src/infra/docker/engine.js';
import { ensureImages } from '../../../src/infra/images/images.js';
import { MIRROR_VARIABLE } from '../../../src/infra/images/mirror.js';
import { DEFAULT_SUITE } from '../../../src/core/packages.js';
import { baseImageName } from '../../../src/infra/setup/base-image.js';
import type { RunResult } from '../../../src/verdict/explain/run-result.js';
import { REPORTS, startCli } from '../support/cli.js';
import { claimAddress, MIRROR, startProxy } from '../support/company-network.js';
import { skipWithout } from '../support/platform.js';

beforeEach((context) => skipWithout(context, 'host-engine'));
afterEach(() => void vi.unstubAllEnvs());

/** On a bridge, containers reach the proxy too. */
async function proxyOn(place: 'bridge' | 'loopback'): ReturnType<typeof startProxy> {
  const claimed = place === 'bridge' ? await claimAddress() : undefined;
  if (claimed) onTestFinished(claimed.release);
  const proxy = await startProxy(claimed?.address ?? '127.0.0.1');
  onTestFinished(proxy.stop);
  return proxy;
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

/** Builds an image that installs a package, and removes it. No cache has it. */
async function build(): Promise<void> {
  const composeDir = mkdtempSync(join(tmpdir(), 'build-'));
  const install = `apt-get update --error-on=any && apt-get install --yes netbase # ${composeDir}`;
  writeFileSync(join(composeDir, 'Dockerfile'), `ARG SUITE\nFROM ${baseImageName()} AS tools\nRUN ${install}\n`);
  const engine = await connectEngine();
  const { names } = await ensureImages(engine, { composeDir, targets: ['tools'] });
  await engine.docker.getImage(names.tools).remove();
}

it("a run sends nothing to the proxy of the environment or of Docker's config.json", async () => {
  const { url, requests } = await proxyOn('bridge');
  const variables = ['http_proxy', 'https_proxy', 'HTTP_PROXY', 'HTTPS_PROXY'].map((name) => [name, url] as const);
  const environment = { ...Object.fromEntries(variables), no_proxy: '', NO_PROXY: '', NODE_USE_ENV_PROXY: '1' };
  const options = ['--out', join(REPORTS, 'proxy'), '--json'];
  const run = await startCli(['run', 'leader-kill', ...options], { ...environment, DOCKER_CONFIG: configWith(url) });
  expect(requests).toEqual([]);
  expect(JSON.parse(run.stdout) as RunResult, run.stderr).toMatchObject({ verdict: 'pass' });
});

it.for([
  { setting: 'http_proxy', place: 'loopback' },
  { setting: 'config.json', place: 'bridge' },
] as const)('a build uses the proxy of $setting on $place, and only the named mirror', async ({ setting, place }) => {
  const { url, requests } = await proxyOn(place);
  for (const name of ['http_proxy', 'HTTP_PROXY', 'no_proxy', 'NO_PROXY']) vi.stubEnv(name, '');
  if (setting === 'http_proxy') vi.stubEnv('http_proxy', url);
  else vi.stubEnv('DOCKER_CONFIG', configWith(url));
  vi.stubEnv(MIRROR_VARIABLE, `${MIRROR}/`);
  await build();
  expect(requests).toContain(`${MIRROR}/dists/${DEFAULT_SUITE}/InRelease`);
  expect(requests.filter((one) => !one.startsWith(MIRROR))).toEqual([]);
});
