import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { withPasswords } from './password.js';
import { settingsOf } from './hatest-options.js';

const home = mkdtempSync(join(tmpdir(), 'patroni-chaos-password-'));
const file = join(home, 'pgpass');
// Others may not read it: libpq ignores a file that they can.
writeFileSync(file, 'h1:1:app:app:first\nh2:2:app:app:second\n', { mode: 0o600 });
afterAll(() => rmSync(home, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

async function passwordsOf(...route: string[]) {
  const times = { interval: '1s', connectTimeout: '1s', statementTimeout: '1s' };
  const options = { ...times, route, user: 'app', dbname: 'app', rate: '1', readOnly: false, drop: false, json: false };
  const routes = await withPasswords(settingsOf(undefined, options), false);
  return routes.flatMap(({ hosts }) => hosts.map(({ password }) => password));
}

describe('the passwords of several hosts', () => {
  it('are those of the password file, each host its own', async () => {
    vi.stubEnv('PGPASSFILE', file);
    vi.stubEnv('PGPASSWORD', '');
    expect(await passwordsOf('a=h1:1,h2:2,h3:3')).toEqual(['first', 'second', undefined]);
  });

  it('are PGPASSWORD everywhere before the file', async () => {
    vi.stubEnv('PGPASSFILE', file);
    vi.stubEnv('PGPASSWORD', 'same');
    expect(await passwordsOf('a=h1:1,h2:2,h3:3')).toEqual(['same', 'same', 'same']);
  });

  it('are those that came with the addresses before all others', async () => {
    vi.stubEnv('PGPASSWORD', 'same');
    expect(await passwordsOf('a=postgres://:own@h1:1', 'b=h2:2,h3:3')).toEqual(['own', 'same', 'same']);
  });
});
