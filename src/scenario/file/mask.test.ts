import { expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { sourceFiles } from '../../dev/rules/sources.js';
import { parseScenario } from './load.js';
import { maskScenario } from './mask.js';
import { loadToRun } from './to-run.js';

const OWN = { name: 'own', expect: { leader: 'any', writeOutage: 'any' } } as const;
const WITH_SECRETS = {
  ...OWN,
  stack: {
    postgresql: { archive_command: 'push walrus %p', 'app.signer': 'walrus', 'app.pin': 4711, work_mem: '8MB' },
    patroni: { postgresql: { pg_hba: ['host all all 0.0.0.0/0 ldap ldapbindpasswd=walrus'] } },
    local: { patroni2: { recovery_conf: { restore_command: 'TOKEN=walrus fetch %f %p' } } },
    tags: { patroni2: { hook: 'https://hooks.example/?key=walrus' } },
  },
  clients: [
    {
      url: 'http://127.0.0.1:8000/orders?id={id}&api_key=walrus',
      command: ['serve', '--token', 'walrus'],
      headers: { Authorization: 'Bearer walrus' },
      body: { login: { password: 'walrus' } },
      env: { MAIL_PASS: 'walrus' },
    },
  ],
  steps: [
    { sql: "ALTER ROLE app PASSWORD 'walrus'", undo: "ALTER SYSTEM SET app.signer = 'walrus'" },
    { exec: 'PGPASSWORD=walrus psql' },
    { configure: { postgresql: { parameters: { 'app.other': 'walrus' } } } },
  ],
};

it('hides every secret of a scenario, whose copy can still be read for judging', async () => {
  const { scenario } = await parseScenario(stringify(WITH_SECRETS), 'own.yaml', { hasRun: true });
  const copy = stringify(maskScenario(scenario));
  expect(copy).not.toMatch(/walrus|4711/);
  const { scenario: read } = await parseScenario(copy, 'scenario.yaml', { hasRun: true });
  expect(read.stack.postgresql).toMatchObject({ archive_command: 'push [hidden]', work_mem: '8MB' });
  expect(stringify(maskScenario(read))).toBe(stringify(read));
});

it('refuses to run a masked scenario, unless an option gives the missing value', async () => {
  const masked = { ...OWN, stack: { postgresql: { 'app.signer': '[hidden]' } } };
  await expect(loadToRun(masked, {})).rejects.toMatchObject({
    code: 'SECRET_MISSING',
    message: expect.stringMatching(/:7:17: .* stack\.postgresql\.app\.signer,/) as string,
  });
  const furtherSettings = [{ path: ['postgresql', 'parameters', 'app.signer'], value: 'walrus' }];
  expect((await loadToRun(masked, { furtherSettings })).stack.postgresql).toEqual({ 'app.signer': 'walrus' });
});

it('refuses a pasted command that lacks a secret', async () => {
  const options = { app: 'PAYMENT_KEY=[hidden] node app', appUrl: 'http://127.0.0.1:8000/' };
  await expect(loadToRun(OWN, options)).rejects.toThrow(/PAYMENT_KEY in clients\[0\]\.command/);
});

it('changes no built-in scenario, and no twin of an earlier release, but for one password', () => {
  const changed = (folder: string, pattern: RegExp, wrap = (data: unknown) => data as object) =>
    sourceFiles(folder, '.yaml')
      .filter(({ path }) => pattern.test(path))
      .filter(({ text }) => stringify(maskScenario(wrap(parse(text)))) !== stringify(wrap(parse(text))))
      .map(({ path }) => path);
  expect(changed('scenarios', /^(?!tests)/)).toEqual(['replicas/rewind-password-changed.yaml']);
  expect(changed('src/dev/released', /(stack|poolers)\.yaml$/, (stack) => ({ stack }))).toEqual([]);
});
