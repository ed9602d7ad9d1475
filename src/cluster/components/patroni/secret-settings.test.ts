import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readDynamicConfig } from './dynamic-config.js';
import { listSecrets, maskDcsValue, maskParameter } from './secret-settings.js';

const maskConfig = (config: object): unknown => JSON.parse(maskDcsValue('config', JSON.stringify(config)));
const withCommand = (command: string): object => ({ postgresql: { parameters: { archive_command: command } } });

it('hides the secrets of the key config, and keeps what Patroni makes of it', () => {
  const config = {
    ttl: '30',
    loop_wait: 5,
    synchronous_mode: 'quorum',
    own: { note: 'swordfish' },
    standby_cluster: { restore_command: 'fetch swordfish' },
    postgresql: {
      use_slots: false,
      callbacks: { on_stop: 'notify swordfish' },
      pg_hba: ['host all all all ldap ldapbindpasswd=swordfish'],
      parameters: { max_connections: 100, 'app.jwt': 'swordfish', primary_conninfo: 'password=swordfish' },
    },
  };
  const masked = maskConfig(config);
  expect(JSON.stringify(masked)).not.toContain('swordfish');
  expect(masked).toMatchObject({
    standby_cluster: { restore_command: expect.stringMatching(/^fetch \(hidden \w+\)$/) as string },
    postgresql: { use_slots: false, parameters: { max_connections: 100 } },
  });
  expect(readDynamicConfig(masked)).toMatchObject({ ttl: 30, loop_wait: 5, standby_cluster: {} });
});

it('keeps equal commands equal, and different ones different', () => {
  const [first, same, other] = ['push a', 'push a', 'push b'].map((command) => maskConfig(withCommand(command)));
  expect(same).toEqual(first);
  expect(other).not.toEqual(first);
});

it('keeps no argument of any command', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a=\'"\\;|& $(\n'.split('')) });
  const holds = (before: string, after: string): void => {
    expect(JSON.stringify(maskConfig(withCommand(`push ${before}swordfish${after}`)))).not.toContain('swordfish');
  };
  await fc.assert(fc.property(text, text, holds), { seed: 1 });
});

it.each([
  ['config', '{"broken": "swordfish"'],
  ['members/db1', '{"conn_url":"postgres://bob:swordfish@db1/postgres"}'],
  ['members/db1', '{"tags":{"hook":"https://a.example/?swordfish","api_token":"swordfish"}}'],
  ['members/db1', '{"pending_restart_reason":{"app.jwt":{"new_value":"swordfish"}}}'],
])('hides the secret of %s: %s', (key, value) => expect(maskDcsValue(key, value)).not.toContain('swordfish'));

it.each([
  ['sync', '{"leader":"db1","sync_standby":null}'],
  ['history', '[[1, 83886240, "no recovery target specified"]]'],
  ['initialize', '7726767595294326818'],
  ['failsafe', '{"secret-db":"http://db1:8008/patroni"}'],
])('keeps %s', (key, value) => expect(maskDcsValue(key, value)).toBe(value));

it("lists a file's passwords and arguments, and no program, option or name", () => {
  const postgresql = {
    authentication: { superuser: { username: 'admin', password: 'first' } },
    pre_promote: 'fence --stanza second -p pw && /bin/notify %p',
    from_store: { command: 'fetch', login: 'third', keep_data: true },
  };
  expect(new Set(listSecrets({ scope: 'staging', postgresql }))).toEqual(new Set(['first', 'second', 'pw', 'third']));
});

it.each([
  ['archive_command', 'push swordfish', 'push [hidden]'],
  ['archive_command', '(disabled)', '(disabled)'],
  ['app.jwt', 'swordfish', '[hidden]'],
  ['pg_stat_statements.max', '5000', '5000'],
  ['wal_level', 'logical', 'logical'],
])('shows %s = %s as %s', (name, value, shown) => expect(maskParameter(name, value)).toBe(shown));
