import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeEach, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { mapTexts } from '../../core/secrets/map-texts.js';
import { forgetSecrets } from '../../core/secrets/mask.js';
import { sourceFiles } from '../../dev/rules/sources.js';
import { parseScenario } from './load.js';
import { maskScenario } from './mask.js';
import { actionSteps } from './steps.js';
import { learnOwnTexts, prepareToStore } from './stored.js';
import { loadToRun } from './to-run.js';

const OWN = { name: 'own', expect: { leader: 'any', writeOutage: 'any' } } as const;

function plant(secret: string) {
  return {
    ...OWN,
    description: `The login is shop, password: ${secret}`,
    stack: {
      postgresql: { archive_command: `push ${secret} %p`, 'app.signer': secret, 'app.pin': 4711, work_mem: '8MB' },
      patroni: { postgresql: { pg_hba: [`host all all 0.0.0.0/0 ldap ldapbindpasswd=${secret}`] } },
      local: { patroni2: { recovery_conf: { restore_command: `TOKEN=${secret} fetch %f %p` } } },
      tags: { patroni2: { hook: `https://hooks.example/?key=${secret}` } },
    },
    clients: [
      {
        url: `http://127.0.0.1:8000/orders?api_key=${secret}&auth=${secret}`,
        command: ['serve', secret],
        headers: { Authorization: `Bearer ${secret}`, 'X-Order': `${secret}-{id}` },
        body: { login: { password: secret }, gate: secret },
        env: { ANYTHING: secret, HOOK: 'http://127.0.0.1:8000/' },
        stored: `SELECT id FROM orders WHERE tenant = '${secret}'`,
      },
      { name: 'form', url: `http://127.0.0.1:8000/?${secret}`, body: `id={id}&gate=${secret}` },
      { name: 'json', url: 'http://127.0.0.1:8000/', body: `{"gate": "${secret}"}` },
    ],
    steps: [
      { sql: `INSERT INTO users VALUES ('admin', '${secret}')`, undo: `CALL forget('${secret}')` },
      { exec: `cat > /tmp/keys <<EOF\n${secret}\nEOF`, undo: ['forget', secret] },
      { exec: ['patronictl', 'switchover', secret] },
      { configure: { postgresql: { parameters: { 'app.other': secret } } } },
    ],
  };
}

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'mask-'));
  vi.stubEnv('PATRONI_CHAOS_STATE', join(folder, 'state'));
  return () => {
    vi.unstubAllEnvs();
    forgetSecrets();
    rmSync(folder, { recursive: true });
  };
});

async function store(written: object) {
  const [file, copy] = [join(folder, 'own.yaml'), join(folder, 'scenario.yaml')];
  writeFileSync(file, stringify(written));
  const scenario = await loadToRun(file, {});
  writeFileSync(copy, stringify(prepareToStore(scenario)));
  return { scenario, copy, text: readFileSync(copy, 'utf8') };
}

it('stores no secret, and the copy loads for judging and runs again', async () => {
  const holds = async (rest: string): Promise<void> => {
    const { scenario, copy, text } = await store(plant(`walrus${rest}`));
    expect(text).not.toMatch(/walrus|: 4711/);
    const { scenario: read } = await parseScenario(text, copy, { hasRun: true });
    expect(parse(stringify(read))).toEqual(parse(text));
    expect(await loadToRun(copy, {})).toEqual(scenario);
  };
  await fc.assert(fc.property(fc.stringMatching(/^([\w*+~!.-]{0,8}\w)?$/), holds), { seed: 1, numRuns: 10 });
});

it('loads a scenario in which 0.16.0 has hidden any part of a text or a name', async () => {
  const written = {
    ...OWN,
    name: 'ZONE',
    stack: { patroniSource: '/src/patroni@ZONE', data: '/dumps/ZONE.sql' },
    clients: [
      { name: 'ZONE', image: 'shop:ZONE', url: 'http://ZONE:8000/{id}', stored: 'SELECT 1', headers: { 'X-ZONE': 1 } },
      { name: 'other', url: 'https://ZONE/', body: 'ZONE={id}', stored: 'SELECT ZONE', database: 'ZONE' },
    ],
    steps: [
      { exec: 'echo ZONE', id: 'ZONE', undo: 'true', expect: { matches: '(ZONE)+' } },
      { waitForLog: { matches: '(?:ZONE|b)' }, target: { step: 'ZONE' } },
      { heal: 'ZONE' },
    ],
    expect: { ...OWN.expect, clients: { ZONE: {} } },
  };
  const holds = async (seed: number, before: number, after: number): Promise<void> => {
    let count = 0;
    const isHit = (): boolean => ((seed >> (count++ % 30)) & 1) === 1;
    const hide = (text: string): string => {
      const at = text.indexOf('ZONE');
      return at < 0 || !isHit()
        ? text
        : `${text.slice(0, Math.max(0, at - before))}[hidden]${text.slice(at + 4 + after)}`;
    };
    const hidden = mapTexts(written, (_path, text) => hide(text));
    const text = stringify(hidden).replaceAll('X-ZONE', 'X-[hidden]').replaceAll('ZONE', 'zone');
    const { scenario } = await parseScenario(text, 'scenario.yaml', { hasRun: true });
    expect(scenario.clients).toMatchObject((parse(text) as { clients: object }).clients);
  };
  const reach = fc.nat(8);
  await fc.assert(fc.property(fc.nat(), reach, reach, holds), { seed: 1, numRuns: 100 });
});

it("names the user's steps by their lines, and quotes our own", async () => {
  const { scenario } = await store(plant('walrus'));
  const labels = actionSteps(scenario.steps).map(({ action }) => action.label.replace(/:\d+$/, ':N'));
  expect(labels).toEqual(['own.yaml:N', 'own.yaml:N', 'patronictl switchover, own.yaml:N', 'app.other: [hidden]']);
  const builtIn = await loadToRun({ ...OWN, steps: [{ sql: 'CHECKPOINT' }, { sql: 'SELECT 7' }] }, {});
  expect(maskScenario(builtIn).steps).toMatchObject([{ sql: 'CHECKPOINT' }, { sql: '[hidden]' }]);
});

it('names the file to give where the originals are not kept', async () => {
  const { copy } = await store({ ...OWN, steps: [{ sql: 'SELECT 7' }] });
  rmSync(join(folder, 'state'), { recursive: true });
  await expect(loadToRun(copy, {})).rejects.toMatchObject({
    code: 'SECRET_MISSING',
    message: expect.stringMatching(/scenario\.yaml:\d+:\d+: .* steps\[0\]\.sql,/) as string,
    hint: expect.stringContaining('own.yaml') as string,
  });
});

it('never gives a step that was moved the command of another', async () => {
  const { copy, text } = await store({ ...OWN, steps: [{ sql: 'SELECT 7' }, { sql: 'DROP TABLE a' }] });
  const stored = parse(text) as { steps: unknown[] };
  writeFileSync(copy, stringify({ ...stored, steps: stored.steps.toReversed() }));
  await expect(loadToRun(copy, {})).rejects.toMatchObject({ code: 'SECRET_MISSING' });
});

it('refuses to run a masked scenario, unless an option gives the missing value', async () => {
  const masked = { ...OWN, stack: { postgresql: { 'app.signer': '[hidden]' } } };
  await expect(loadToRun(masked, {})).rejects.toMatchObject({ code: 'SECRET_MISSING' });
  const furtherSettings = [{ path: ['postgresql', 'parameters', 'app.signer'], value: 'walrus' }];
  expect((await loadToRun(masked, { furtherSettings })).stack.postgresql).toEqual({ 'app.signer': 'walrus' });
});

it('changes no built-in scenario, and no twin of an earlier release', () => {
  learnOwnTexts();
  const changed = (from: string, pattern: RegExp, wrap = (data: unknown) => data as object) =>
    sourceFiles(from, '.yaml')
      .filter(({ path }) => pattern.test(path))
      .filter(({ text }) => stringify(maskScenario(wrap(parse(text)))) !== stringify(wrap(parse(text))))
      .map(({ path }) => path);
  expect(changed('scenarios', /^(?!tests)/)).toEqual([]);
  expect(changed('src/dev/released', /(stack|poolers)\.yaml$/, (stack) => ({ stack }))).toEqual([]);
});
