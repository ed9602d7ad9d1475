import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { importStack } from './import-stack.js';
import { discoverCluster } from '../../cluster/components/patroni/discover.js';

let server: Server | undefined;
afterEach(() => server?.close());

/** A server with these answers by path. Returns where it listens, and what it was asked. */
async function serving(answers: Record<string, unknown>) {
  const asked: string[] = [];
  server = createServer((request, response) => {
    asked.push(`${request.method ?? ''} ${request.url ?? ''}`);
    response.end(JSON.stringify(answers[request.url ?? ''] ?? {}));
  });
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  return { rest: { host: '127.0.0.1', port: (server.address() as AddressInfo).port }, asked };
}

const PATRONI = {
  '/config': { ttl: 40 },
  '/cluster': {
    pause: true,
    members: [
      { name: 'a', role: 'leader', state: 'running', host: '10.0.0.1' },
      { name: 'b', role: 'replica', state: 'stopped', api_url: null },
    ],
  },
  '/patroni': { server_version: 150_004, patroni: { version: '3.2.1', scope: 'demo' } },
};

describe('a running cluster', () => {
  it('is asked with three GETs', async () => {
    const { rest, asked } = await serving(PATRONI);
    const { config, members, versions, scope, isPaused } = await discoverCluster(rest);
    expect([scope, isPaused]).toEqual(['demo', true]);
    expect([config, members.map(({ name }) => name)]).toEqual([{ ttl: 40 }, ['a', 'b']]);
    expect(versions).toEqual({ patroni: '3.2.1', postgresql: '15' });
    expect(asked).toEqual(['GET /patroni', 'GET /config', 'GET /cluster']);
  });

  it('tells what is in force, whatever `bootstrap.dcs` of a file has', async () => {
    const { rest } = await serving(PATRONI);
    const patroni = join(mkdtempSync(join(tmpdir(), 'import-')), 'patroni.yml');
    writeFileSync(patroni, 'name: a\nbootstrap:\n  dcs: { ttl: 20 }\n');
    const { stack } = await importStack({ rest, patroni });
    expect(stack.patroni).toMatchObject({ ttl: 40 });
    const why = 'left out: GET /config has what is in force';
    expect(stack.changes).toContainEqual({
      at: 'patroni.yml:3',
      was: 'bootstrap.dcs',
      why,
      kind: 'equivalent',
      routine: true,
    });
  });

  it('has to list its members', async () => {
    // It answers every unknown path with its status.
    const status = { patroni: { version: '1.6.0', scope: 'old' } };
    const { rest } = await serving({ '/config': status, '/cluster': status, '/patroni': status });
    await expect(discoverCluster(rest)).rejects.toMatchObject({
      ...{ code: 'PATRONI_TOO_OLD', exitCode: 3 },
      message: expect.stringContaining('is Patroni 1.6.0, expected 1.6.1 or newer') as string,
    });
  });

  it('has to be Patroni', async () => {
    const { rest } = await serving({ ...PATRONI, '/cluster': { members: [] } });
    await expect(discoverCluster(rest)).rejects.toMatchObject({ code: 'NOT_PATRONI', exitCode: 3 });
  });
});
