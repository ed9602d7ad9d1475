import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { FoundProject } from '../../targets/shared/target.js';
import type { AuditResult } from '../result.js';
import { compareWithLast, settingsOf } from './record.js';

/** What a game day records of a cluster whose REST API has this dynamic configuration. */
async function recorded(config: object): ReturnType<typeof settingsOf> {
  const server = createServer((_request, response) => response.end(JSON.stringify(config)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const ports = new Map([['rest', { host: '127.0.0.1', port: (server.address() as AddressInfo).port }]]);
  return settingsOf({ nodes: [{ name: 'db1', role: 'patroni', ports }], settings: {} } as unknown as FoundProject);
}

function compare(then: object, now: object): ReturnType<typeof compareWithLast> {
  const day = (record: object) => ({ state: 'complete', objectives: [], drills: [], record }) as unknown as AuditResult;
  return compareWithLast(day(now), { result: day(then), report: '' }, 0);
}

describe('the settings of two game days', () => {
  it('differ in nested ones that were changed, added or removed', async () => {
    const then = await recorded({
      slots: { cdc: { type: 'physical' } },
      postgresql: { use_pg_rewind: true, pg_hba: ['local all all peer'], parameters: { work_mem: '4MB' } },
    });
    const now = await recorded({
      postgresql: {
        use_pg_rewind: false,
        pg_hba: ['host all all 10.0.0.0/8 md5', 'local all all peer'],
        parameters: { work_mem: '4MB', synchronous_commit: 'local' },
      },
    });
    expect(compare(then, now)?.changes).toEqual([
      'postgresql.use_pg_rewind: false, was true',
      'postgresql.pg_hba: added host all all 10.0.0.0/8 md5',
      'postgresql.parameters.synchronous_commit: local, was not set',
      'slots.cdc.type: not set, was physical',
    ]);
    expect(compare(now, now)?.changes).toEqual([]);
  });

  it('have no secret', async () => {
    const record = await recorded({
      vault: 'S3CRET',
      standby_cluster: { host: 'far', restore_command: 'fetch S3CRET' },
      postgresql: {
        authentication: { superuser: { password: 'S3CRET' } },
        basebackup: ['verbose', { dbname: 'password=S3CRET' }],
        recovery_conf: { primary_conninfo: 'password=S3CRET', restore_command: 'S3CRET' },
        pg_hba: ['host all all all ldap ldapbindpasswd="a S3CRET"', 'local all all peer # S3CRET'],
        parameters: { Archive_Command: 'KEY=S3CRET push', ssl_passphrase_command: 'echo S3CRET', 'app.pin': 73_737 },
      },
    });
    expect(JSON.stringify(record)).not.toMatch(/S3CRET|73737/);
    expect(record.nestedSettings).toMatchObject({
      'standby_cluster.host': 'far',
      'postgresql.pg_hba': ['host all all all ldap [hidden]', 'local all all peer [hidden]'],
    });
  });

  it('do not differ in what an earlier release did not record, or did not hide', async () => {
    const now = await recorded({ ttl: 40, vault: 'S3CRET', postgresql: { parameters: { work_mem: '4MB' } } });
    expect(compare({ settings: { ttl: '30', vault: 'S3CRET' } }, now)).toMatchObject({
      changes: ['ttl: 40, was 30'],
      lacksNestedSettings: true,
    });
  });
});
