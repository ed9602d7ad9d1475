import { execa } from 'execa';
import { expect, it } from 'vitest';
import { connectEngine } from '../../../../src/infra/docker/engine.js';
import { ensureImages } from '../../../../src/infra/images/images.js';
import { buildProxies } from '../../../../src/infra/images/proxies.js';
import { ensureBaseImage } from '../../../../src/infra/setup/base-image.js';
import { readHost } from '../../../../src/infra/setup/host.js';

const GONE = 'http://127.0.0.1:9/debian';

/** Runs a script in an image of Debian 11 whose sources are gone. `$archive` is the one that it was built from. */
async function withoutMirror(script: string) {
  const engine = await connectEngine();
  await ensureBaseImage(engine, readHost(), { suite: 'bullseye' });
  const { names } = await ensureImages(engine, { suite: 'bullseye', targets: ['tools'] });
  const { variables, needsHostNetwork } = await buildProxies(engine);
  const proxies = Object.entries(variables).map(([name, url]) => `--env=${name}=${url}`);
  if (needsHostNetwork) proxies.push('--network=host');
  const whole = `archive=$(grep -oE 'https?://[^ ]+' /etc/apt/sources.list)
    printf 'deb ${GONE}-security bullseye-security main\\ndeb ${GONE} bullseye main\\n' > /etc/apt/sources.list
    ${script}`;
  return execa('docker', ['run', '--rm', ...proxies, names.tools, 'sh', '-ec', whole], { reject: false });
}

it('installs from the archive, also a package that conflicts with an installed security update', async () => {
  const { exitCode, stderr } = await withoutMirror(`
    sed -i '/^Package: perl-base$/,/^$/s/^Version: .*/&+security/' /var/lib/dpkg/status
    /opt/use-bullseye $archive
    apt-get install --simulate perl`);
  expect(exitCode, stderr).toBe(0);
});

it('says what to do when the archive cannot be reached either', async () => {
  const { exitCode, stderr } = await withoutMirror(`/opt/use-bullseye ${GONE}-archive`);
  expect(exitCode).toBe(1);
  expect(stderr).toMatch(/Debian 11 .* nor reachable at .*-archive.*docker save/s);
});
