import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseStack } from '../../scenario/file/stack-file.js';
import { importStack } from './import-stack.js';
import { renderStack } from './write-stack.js';

const directory = await mkdtemp(join(tmpdir(), 'import-'));

/** The stack file of these texts. */
async function written(texts: Partial<Record<'patroni' | 'haproxy' | 'pgbouncer', string>>): Promise<string> {
  const paths = Object.entries(texts).map(async ([name, text]) => {
    const path = join(directory, `given.${name}`);
    await writeFile(path, text);
    return [name, path] as const;
  });
  return renderStack(await importStack(Object.fromEntries(await Promise.all(paths))), 'import');
}

const HAPROXY = `
global
    setenv API_PASSWORD hunter1
    # stats auth admin:hunter2
userlist admins
    user dba insecure-password hunter3
listen primary # the old password was hunter4
    bind *:5000
    option httpchk GET /primary HTTP/1.1\\r\\nAuthorization:\\ Basic\\ hunter5
    http-check send meth GET uri /primary hdr Authorization "Basic hunter6" hdr Host a
    http-request set-header X-Token hunter7
    server a 10.0.0.1:5432 check port 8008 # hunter8
    server b 10.0.0.2:5432 check port 8008
    stats auth admin:hunter9
`;

const PATRONI = `
name: a
consul: { host: 127.0.0.1:8500, token: hunter1 }
bootstrap:
  dcs:
    synchronous_mode: yes
    postgresql:
      parameters:
        primary_conninfo: postgres://replicator:hunter2@10.0.0.1/
        pgjwt.key: hunter3
        archive_command: hunter4
postgresql:
  authentication: { superuser: { username: postgres, password: hunter5 } }
  parameters: { ssl_passphrase_command: hunter6 }
`;

describe('a stack file', () => {
  it('has no secret of a haproxy.cfg, and its health check still works', async () => {
    const text = await written({ haproxy: HAPROXY });
    expect(text).not.toMatch(/hunter/);
    expect(text).toContain('http-check send meth GET uri /primary\n');
    expect((await parseStack(text, 'x')).settings.haproxyRwCheck).toBe('GET /primary');
  });

  it('has no secret of a patroni.yml', async () => {
    const text = await written({ patroni: PATRONI });
    expect(text).not.toMatch(/hunter/);
    expect((await parseStack(text, 'x')).settings.synchronousMode).toBe(true);
  });

  it('has a PgBouncer with any DCS', async () => {
    const text = await written({ patroni: PATRONI, pgbouncer: '[pgbouncer]\npool_mode = session\n' });
    await expect(parseStack(text, 'x')).resolves.toMatchObject({ topology: 'consul' });
    expect(text).toContain('pool_mode = session');
  });
});
