import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { get } from '../../../core/http.js';
import { askPatroni, formatRest, restEndpoint } from './rest.js';
import { TEST_CERTIFICATE, TEST_KEY } from './testing/certificate.js';

const folder = mkdtempSync(join(tmpdir(), 'patroni-chaos-rest-'));
const file = (name: string, text: string) => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};
const cacert = file('cert.pem', TEST_CERTIFICATE);
const key = file('key.pem', TEST_KEY);
afterAll(() => rmSync(folder, { recursive: true }));

async function portOf(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

const echo: RequestListener = ({ method, url, headers }, response) =>
  response.end(JSON.stringify({ method, url, authorization: headers.authorization }));

const secure = (options: ServerOptions = {}) =>
  portOf(createTlsServer({ cert: TEST_CERTIFICATE, key: TEST_KEY, ...options }, echo));
const plain = (answer: RequestListener = echo) => portOf(createServer(answer));

describe('the address of a REST API', () => {
  it.each([
    ['http://node1:8008', { host: 'node1', port: 8008 }],
    ['http://node1:8008/patroni', { host: 'node1', port: 8008 }],
    ['https://[fd00::1]', { host: 'fd00::1', port: 443, tls: { rejectUnauthorized: true } }],
    ['http://u%40:p:w@n:1', { host: 'n', port: 1, authorization: `Basic ${btoa('u@:p:w')}` }],
  ])('is read from %s', (url, endpoint) => expect(restEndpoint(url, {}, {})).toEqual(endpoint));

  it('is shown without user and password', () => {
    expect(formatRest(restEndpoint('https://user:secret@[fd00::1]:8008'))).toBe('https://[fd00::1]:8008');
  });

  it.each(['node1:8008', 'postgres://node1:5432', 'http://', ''])('is refused where it is none: %j', (text) => {
    expect(() => restEndpoint(text)).toThrow(expect.objectContaining({ code: 'REST_URL', exitCode: 64 }));
  });

  it('is refused with a % that is not encoded, without the password', () => {
    const message = expect.stringMatching(/^[^:]*: write % as %25$/) as string;
    const refused: unknown = expect.objectContaining({ exitCode: 64, message });
    expect(() => restEndpoint('https://u:50%@node1:8008')).toThrow(refused);
    expect(() => restEndpoint('https://50%@node1:8008')).toThrow(refused);
  });

  it.each(['postgres://u:hunter@n', 'u:hun@ter@n:8008', 'host=n password=hunter'])(
    'is refused without its password: %s',
    (text) => {
      expect(() => restEndpoint(text)).toThrow(/^expected the URL(?!.*(hun|ter))/);
    },
  );

  it.each(['cacert', 'cert', 'key'])('takes at most 4 MiB as --%s', (option) => {
    const large = file('large.pem', 'a'.repeat(4 * 2 ** 20 + 1));
    expect(() => restEndpoint('https://n', { [option]: large })).toThrow(`--${option}: expected at most 4 MiB`);
  });

  it('needs files that can be read', () => {
    const missing = { cacert: join(folder, 'missing') };
    expect(() => restEndpoint('https://n', missing)).toThrow(/cannot read the file of --cacert: ENOENT/);
  });
});

describe('a GET', () => {
  it('sends user and password, on a connection of its own or a kept one', async () => {
    const env = { PATRONI_RESTAPI_USERNAME: 'u', PATRONI_RESTAPI_PASSWORD: 'p' };
    const rest = restEndpoint(`https://localhost:${await secure()}`, { cacert }, env);
    const expected = { method: 'GET', url: '/config', authorization: `Basic ${btoa('u:p')}` };
    expect(await askPatroni(rest, '/config')).toEqual(expected);
    expect(JSON.parse((await get(rest, '/config', 1000)).body)).toEqual(expected);
  });

  it('presents a certificate where the server demands one', async () => {
    const port = await secure({ requestCert: true, rejectUnauthorized: true, ca: TEST_CERTIFICATE });
    const url = `https://localhost:${port}`;
    await expect(askPatroni(restEndpoint(url, { cacert, cert: cacert, key }), '/')).resolves.toBeTypeOf('object');
    await expect(askPatroni(restEndpoint(url, { cacert }), '/')).rejects.toMatchObject({
      code: 'REST_CERTIFICATE',
      hint: expect.stringContaining('--cert FILE') as string,
    });
  });

  it('refuses a server that it does not trust, unless told to', async () => {
    const url = `https://localhost:${await secure()}`;
    await expect(askPatroni(restEndpoint(url, { insecure: true }), '/')).resolves.toBeTypeOf('object');
    await expect(askPatroni(restEndpoint(url), '/')).rejects.toMatchObject({
      code: 'REST_CERTIFICATE',
      exitCode: 3,
      hint: expect.stringContaining('--cacert FILE') as string,
    });
  });

  it.each([
    ['nothing listens', () => Promise.resolve(1), 'http', 'REST_UNREACHABLE', 'Check host and port'],
    ['the server speaks TLS', secure, 'http', 'REST_UNREACHABLE', 'Try https://'],
    ['the server speaks no TLS', plain, 'https', 'REST_UNREACHABLE', 'Try http://'],
    ['the login is wrong', () => plain((_, r) => r.writeHead(401).end('no')), 'http', 'REST_LOGIN', 'PATRONI_RESTAPI'],
    ['it is another server', () => plain((_, r) => r.end('<html>')), 'http', 'NOT_PATRONI', 'restapi.listen'],
  ])('says what to do where %s', async (_what, server, scheme, code, hint) => {
    const rest = restEndpoint(`${scheme}://localhost:${await server()}`, { cacert });
    await expect(askPatroni(rest, '/patroni')).rejects.toMatchObject({
      code,
      message: expect.stringContaining(`${formatRest(rest)}/patroni`) as string,
      hint: expect.stringContaining(hint) as string,
    });
  });
});
