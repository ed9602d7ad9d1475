import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import Docker from 'dockerode';
import { expect, it, vi } from 'vitest';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import type { Engine } from '../docker/engine.js';
import { ensureBaseImage } from './base-image.js';
import { readHost } from './host.js';

const REGISTRY = 'https://registry.invalid/v1/';
const auth = Buffer.from('ann:se:cret').toString('base64');
const answer = (Username: string): string =>
  `[ "$1 $(cat)" = "get ${REGISTRY}" ] && echo '${JSON.stringify({ Username, Secret: 's' })}'`;

it.for([
  ['a stored login', { auths: { [REGISTRY]: { auth } } }, '', { username: 'ann', password: 'se:cret' }],
  ["a helper's login", { credsStore: 'test' }, answer('bob'), { username: 'bob', password: 's' }],
  ["a helper's token", { credHelpers: { [REGISTRY]: 'test' } }, answer('<token>'), { identitytoken: 's' }],
  ['no login if the helper fails', { credsStore: 'test' }, 'exit 1', undefined],
  ["no other registry's login", { auths: { 'other.invalid': { auth } } }, '', undefined],
] as const)('the pull sends %s', async ([, config, helper, login], { onTestFinished }) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const sent: unknown[] = [];
  const server = createServer(({ url = '', headers }, response) => {
    const header = headers['x-registry-auth'];
    if (url.includes('/images/create'))
      sent.push(header && JSON.parse(Buffer.from(String(header), 'base64').toString()));
    response.writeHead(url.includes('/json') ? 404 : 200, { connection: 'close' });
    response.end(`${JSON.stringify({ IndexServerAddress: REGISTRY })}\n`);
  });
  await withTemporaryFolder(async (folder) => {
    writeFileSync(join(folder, 'config.json'), JSON.stringify(config));
    writeFileSync(join(folder, 'docker-credential-test'), `#!/bin/sh\n${helper}`, { mode: 0o755 });
    vi.stubEnv('DOCKER_CONFIG', folder);
    vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
    const socketPath = join(folder, 'engine.sock');
    await once(server.listen(socketPath), 'listening');
    try {
      expect(await ensureBaseImage({ docker: new Docker({ socketPath }) } as Engine, readHost())).toBe('pulled');
    } finally {
      server.close();
    }
  });
  expect(sent).toEqual([login && { serveraddress: REGISTRY, ...login }]);
});
