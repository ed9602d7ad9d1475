import { mkdtempSync, readdirSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { createServer as createTcpServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { TEST_CERTIFICATE, TEST_KEY } from '../cluster/components/patroni/testing/certificate.js';
import type { ChaosError } from '../core/errors.js';
import { message } from '../scenario/workload/testing/scripted-server.js';
import { importCommand } from './audit/import.js';
import { watchCommand } from './watch/watch.js';

async function portOf(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const asked: string[] = [];
/** A Patroni whose only member has its PostgreSQL at that port. */
const patroni =
  ({ version = '4.0.7', scope = 'shop', postgres = 1 } = {}): RequestListener =>
  ({ method, url }, response) => {
    asked.push(method ?? '');
    const members = [
      {
        name: 'a',
        role: 'leader',
        state: 'running',
        host: '127.0.0.1',
        port: postgres,
        api_url: 'http://127.0.0.1:1/',
      },
    ];
    response.end(JSON.stringify(url === '/cluster' ? { members } : { patroni: { version, scope, name: 'a' } }));
  };
const http = async (answer: RequestListener) => `http://127.0.0.1:${await portOf(createServer(answer))}`;
const https = async () =>
  `https://localhost:${await portOf(createTlsServer({ cert: TEST_CERTIFICATE, key: TEST_KEY }, patroni()))}`;

/** A PostgreSQL, or a PgBouncer, that asks for a password and refuses it. */
function refusingPassword(code: string, text: string): Promise<number> {
  const plainPassword = message('R', Buffer.from([0, 0, 0, 3]));
  const refused = message('E', `SFATAL\0C${code}\0M${text}\0\0`);
  return portOf(
    createTcpServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => {
        socket.write(plainPassword);
        socket.once('data', () => socket.end(refused));
      });
    }),
  );
}

const WATCH = {
  ...{ user: 'app', dbname: 'app', password: false, sslmode: 'disable', rate: '10', readOnly: false, drop: false },
  ...{ interval: '1min', connectTimeout: '1s', statementTimeout: '1s', json: false },
};
const COMMANDS = {
  import: ([url]: string[], folder: string) => importCommand(url, { output: join(folder, 'stack.yaml'), force: false }),
  watch: (patroni: string[], out: string) => watchCommand({ ...WATCH, patroni, out }),
};

/** The command refuses it: with what it tried, with what to do, and without a trace. */
async function refusal(command: keyof typeof COMMANDS, urls: string[]): Promise<ChaosError> {
  const folder = mkdtempSync(join(tmpdir(), 'bad-input-'));
  asked.length = 0;
  const error = await COMMANDS[command](urls, folder).then(
    () => expect.unreachable('it was accepted'),
    (thrown: unknown) => thrown as ChaosError,
  );
  expect(readdirSync(folder)).toEqual([]);
  expect(asked.filter((method) => method !== 'GET')).toEqual([]);
  return error;
}

describe.each(['import', 'watch'] as const)('%s', (command) => {
  it.each([
    ['no server', () => Promise.resolve('http://127.0.0.1:1'), 'REST_UNREACHABLE', /Check host and port/],
    ['a wrong password', () => http((_, answer) => answer.writeHead(401).end()), 'REST_LOGIN', /^Set PATRONI_RESTAPI_/],
    ['a certificate that is not trusted', https, 'REST_CERTIFICATE', /--cacert FILE.*--insecure/],
    ['another server', () => http((_, answer) => answer.end('<html>')), 'NOT_PATRONI', /restapi\.listen/],
    ['an old Patroni', () => http(patroni({ version: '1.6.0' })), 'PATRONI_TOO_OLD', /Upgrade Patroni/],
  ])('refuses %s, with 3', async (_what, server, code, hint) => {
    const url = await server();
    const error = await refusal(command, [url]);
    expect(error).toMatchObject({ code, exitCode: 3, hint: expect.stringMatching(hint) as string });
    expect(error.message).toContain(url);
  });
});

describe('watch', () => {
  it.each([
    ['28P01', 'password authentication failed for user "app"', /^the password is wrong: PGPASSWORD/],
    ['08P01', 'SASL authentication failed', /PGPASSWORD.*auth_file/],
  ])('refuses a wrong password, with 3: %s', async (code, text, hint) => {
    vi.stubEnv('PGPASSWORD', 'wrong');
    onTestFinished(() => void vi.unstubAllEnvs());
    const postgres = await refusingPassword(code, text);
    const error = await refusal('watch', [await http(patroni({ postgres }))]);
    expect(error).toMatchObject({ code: 'LOGIN', exitCode: 3, hint: expect.stringMatching(hint) as string });
    expect(error.message).toContain(`127.0.0.1:${postgres}, database app, as app: ${text}`);
  });

  it('refuses two clusters, with 64', async () => {
    const urls = [await http(patroni()), await http(patroni({ scope: 'crm' }))];
    const error = await refusal('watch', urls);
    expect(error).toMatchObject({ code: 'TWO_CLUSTERS', exitCode: 64 });
    for (const url of urls) expect(error.message).toContain(url);
  });
});
