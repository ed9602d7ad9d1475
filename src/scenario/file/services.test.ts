import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { clientsOf } from '../clients/schema.js';
import { detectAttach, formatServiceOptions } from '../clients/service/options.js';
import { requireCommandsAllowed, requireServicesAllowed } from './commands.js';
import { findScenario } from './find.js';
import { loadScenarioFile, parseScenario, type Chosen } from './load.js';
import type { Scenario } from './schema.js';

const appUrl = 'http://localhost/';

async function load(client: string, chosen: Chosen = {}, expected = '{}'): Promise<Scenario> {
  const text = `clients: [{ ${client} }]\nexpect: { clients: ${expected}, leader: any, writeOutage: any }\nname: x`;
  return (await parseScenario(text, 'shop/x.yaml', chosen)).scenario;
}

describe('a service', () => {
  it("starts in the folder of its file, also from a run's copy", async () => {
    const written = await load(`url: ${appUrl}, command: serve, timeout: 2s`);
    const { scenario } = await parseScenario(stringify(written), 'reports/scenario.yaml');
    expect(clientsOf(scenario.clients)).toMatchObject([{ name: 'app', cwd: resolve('shop'), timeout: { ms: 2000 } }]);
    expect(formatServiceOptions(scenario)).toEqual({ serviceOptions: '--allow-commands' });
  });

  it.each([
    ['url: localhost:8000', /1:18: expected a URL such as/],
    ['url: "http://a:hunter2@localhost/"', /^(?!.*hunter2).*expected a variable for the password/],
    ['command: serve', /or a url/],
    ['image: a, headers: {}', /expected headers only with a url/],
    [`url: ${appUrl}, env: {}`, /expected env only with a command or an image/],
    [`url: ${appUrl}, stored: SELECT 1`, /expected \{id\} in the url/],
    [`url: ${appUrl}, body: { n: {id} }`, /expected '\{id\}' in quotes/],
    [`url: ${appUrl}, header: {}`, /got header.*headers/],
  ])('is refused with %s', async (client, message) => {
    await expect(load(client)).rejects.toThrow(message);
  });

  it('cannot be expected to lose nothing without a query', async () => {
    await expect(load(`url: ${appUrl}`, {}, '{ app: { lost: 0 } }')).rejects.toThrow(/2:\d+: expected lost only for/);
  });

  it("replaces the load as the victim of a built-in scenario, but changes no expectation of the user's", async () => {
    const builtIn = await loadScenarioFile(await findScenario('commit-answer-lost'), { appUrl });
    expect(builtIn.scenario.expect.failedWrites).toBeUndefined();
    const own = await parseScenario(builtIn.source.replace('>= 1', '>= 2'), 'x.yaml', { appUrl });
    expect(String(own.scenario.expect.failedWrites)).toBe('>= 2');
  });

  it('that runs already is repeated with --attach', async () => {
    expect(detectAttach(await load(`url: ${appUrl}`))).toEqual({ needsAttach: true });
    expect(detectAttach(await load(`url: ${appUrl}, command: serve`))).toEqual({});
  });

  it('of the command line joins --clients, and needs a URL', async () => {
    const scenario = await load('driver: pgjdbc', { clients: 'libpq', app: 'a b', appUrl });
    expect(clientsOf(scenario.clients).map(({ name }) => name)).toEqual(['libpq', 'app']);
    expect(formatServiceOptions(scenario)).toEqual({ serviceOptions: `--app "\${APP:?}" --url ${appUrl}` });
    await expect(load('driver: pgjdbc', { app: 'a' })).rejects.toThrow('expected --url with --app');
  });
});

describe('consent', () => {
  it('to a command comes from the command line, whatever the file says of that', async () => {
    const scenario = await load('driver: pgjdbc', { app: 'serve', appUrl });
    expect(() => requireServicesAllowed(scenario, {})).toThrow('needs --allow-commands');
    expect(() => requireServicesAllowed(scenario, { app: 'other' })).toThrow('needs --allow-commands');
    expect(() => requireServicesAllowed(scenario, { app: 'serve' })).not.toThrow();
    expect(() => requireServicesAllowed(scenario, { allowCommands: true })).not.toThrow();
    Object.assign(scenario.stack, { project: { name: 'staging' } });
    expect(() => requireServicesAllowed(scenario, { app: 'serve' })).toThrow('gets a login to staging only with');
  });

  it.each(['command: serve', 'name: running', 'image: a, env: { A: "${HOME}" }'])(
    'is never given on a queue to %s',
    async (keys) => {
      const scenario = await load(`url: ${appUrl}, ${keys}`);
      expect(() => requireServicesAllowed(scenario, { allowCommands: true, isQueued: true })).toThrow('never allows');
    },
  );

  it('to an image or a query is as to an sql step', async () => {
    const ofImage = await load(`url: ${appUrl}, image: a, env: { A: "\${PGHOST}" }`);
    expect(() => requireServicesAllowed(ofImage, { isQueued: true })).not.toThrow();
    const ofQuery = await load(`url: "${appUrl}{id}", stored: SELECT 1`);
    expect(() => requireCommandsAllowed(ofQuery, false)).toThrow('the query of the service app');
  });
});
