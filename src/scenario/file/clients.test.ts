import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { clientsOf } from '../clients/schema.js';
import { requireCommandsAllowed } from './commands.js';
import { parseScenario, type Chosen } from './load.js';
import { parseStack } from './stack-file.js';

async function load(clients: string, expected = '{}', chosen: Chosen = {}) {
  const text = `clients: ${clients}\nexpect: { clients: ${expected}, leader: any, writeOutage: any }\nname: x\ntitle: x`;
  return (await parseScenario(text, 'x.yaml', chosen)).scenario;
}

describe('the clients of a scenario', () => {
  it('are six for all', async () => {
    expect(clientsOf((await load('all')).clients)).toHaveLength(6);
  });

  it('have own settings on top of the recommended ones, also in the copy of a run', async () => {
    const written =
      '[{ driver: node-postgres, recommended: true, settings: { query_timeout: "9" }, wait: 5s }, { image: "a:5000/shop:1" }]';
    const { scenario } = await parseScenario(stringify(await load(written, '{ shop: { outage: < 5s } }')), 'copy');
    expect(clientsOf(scenario.clients)).toMatchObject([
      { name: 'node-postgres', settings: { connectionTimeoutMillis: 2000, query_timeout: 9 }, waitMs: 5000 },
      { name: 'shop' },
    ]);
    expect(() => requireCommandsAllowed(scenario, false)).toThrow(/image of the client shop .* --allow-commands/);
  });

  it.each([
    ['[psycopq]', /x.yaml:1:11: .*got "psycopq".*psycopg/],
    ['[all, pgjdbc]', /1:16: expected only one client with the name pgjdbc-defaults/],
    ['[{ name: a }]', /1:11: expected exactly one of the keys driver and image/],
    ['[{ driver: pgjdbc, setings: {} }]', /1:29: .*got setings.*settings/],
    ['[{ driver: pgjdbc, name: ../a }]', /1:35: expected a word/],
    ['[{ driver: pgjdbc, route: haprox }]', /1:36: expected a route/],
    ['[{ driver: psycopg, settings: { host: localhost } }]', /expected no host/],
    ['[{ driver: node-postgres, settings: { queryTimeout: 1 } }]', /instead of queryTimeout.*query_timeout/],
  ])('are refused as %s', async (clients, message) => {
    await expect(load(clients)).rejects.toThrow(message);
  });

  it('are replaced by --clients, which keeps the expectations that still apply', async () => {
    const expected = '{ all: {}, pgjdbc-defaults: {}, psycopg-defaults: {} }';
    const scenario = await load('all', expected, { clients: 'psycopg, libpq' });
    expect(scenario.clients).toEqual(['psycopg-defaults', 'psycopg-recommended', 'libpq']);
    expect(Object.keys(scenario.expect.clients ?? {})).toEqual(['all', 'psycopg-defaults']);
    await expect(load('all', '{ shop: {} }', { clients: 'all' })).rejects.toThrow(/2:22: expected a client of the run/);
    await expect(load('all', '{}', { clients: 'jdbc' })).rejects.toThrow(/--clients: expected all/);
  });

  it('get the limits of a file of clients, also in the copy of a run', async () => {
    const file = join(mkdtempSync(join(tmpdir(), 'clients-')), 'shop.yaml');
    const loadWith = (name: string) => {
      writeFileSync(file, `clients: [pgjdbc-defaults]\nexpect: { clients: { ${name}: { excess: < 10s } } }`);
      return load('all', '{}', { clients: file });
    };
    const { scenario } = await parseScenario(stringify(await loadWith('all')), 'copy');
    expect(String(scenario.clientLimits?.['all']?.excess)).toBe('< 10s');
    await expect(loadWith('shop')).rejects.toThrow(/shop.yaml:2:\d+: expected a client of the run/);
  });

  it('are replaced by those of a stack file, if it has any', async () => {
    const on = async (text: string) =>
      (await load('all', '{}', { userStack: await parseStack(text, 's.yaml') })).clients;
    expect(await on('clients: [pgjdbc]')).toEqual(['pgjdbc']);
    expect(await on('profile: fast')).toBe('all');
    await expect(on('clients: [{ driver: pgjdbc, route: x }]')).rejects.toThrow(/s.yaml:1:36: expected a route/);
  });
});
