import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { buildRequest, sendRequest, takeId, type Answer } from './request.js';
import type { ServiceKeys } from './schema.js';
import { rememberServiceSecrets } from './secrets.js';

async function ask(listener: RequestListener, keys: ServiceKeys = {}, timeoutMs = 60_000): Promise<Answer> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const via = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const service = { url: `http://localhost:${via.port}/`, ...keys };
  const variables = { SHOP: 'a/very"secret' };
  rememberServiceSecrets(service, variables);
  const options = { via, timeoutMs, status: keys.status, answer: keys.answer };
  return sendRequest(buildRequest(service, variables, 7), { ...options, signals: [] });
}

it('carries any value of a variable unchanged in the login, the query and JSON', async () => {
  const service = { url: 'http://me:${V}@${HOST}/{id}?v=${V}', body: { v: ['${V}', '$${V}', 'n{id}'] } };
  const property = fc.property(fc.oneof(fc.string(), fc.constantFrom('{id}', '${V}', '$&')), (V) => {
    const { url, body = '', method } = buildRequest(service, { V, HOST: 'localhost:81' }, 7);
    expect([method, url.host, url.pathname]).toEqual(['POST', 'localhost:81', '/7']);
    expect([decodeURIComponent(url.password), url.searchParams.get('v')]).toEqual([V, V]);
    expect(JSON.parse(body)).toEqual({ v: [V, '${V}', 'n7'] });
  });
  await fc.assert(property, { seed: 1 });
});

it('carries any value of a variable unchanged in a form, and a variable that is whole fields', async () => {
  const service = { url: 'http://localhost/', body: 'token=${V}&${MORE}&n={id}' };
  const property = fc.property(fc.oneof(fc.string(), fc.constant('a+b&c')), (V) => {
    const { body = '', headers } = buildRequest(service, { V, MORE: 'a=1&b=2' }, 7);
    expect(Object.fromEntries(new URLSearchParams(body))).toEqual({ token: V, a: '1', b: '2', n: '7' });
    expect(headers['content-length']).toBe(String(Buffer.byteLength(body)));
  });
  await fc.assert(property, { seed: 1 });
});

it.each([
  ['{"data":null,"errors":[{"message":"closed"}]}', undefined, 'indeterminate'],
  ['{"data":1,"errors":[]}', undefined, 'ok'],
  ['null', undefined, 'ok'],
  ['{"errors":["slow"]}', {}, 'ok'],
  ['{"ok":false}', { contains: '"ok":true' }, 'indeterminate'],
  ['{"ok":true}', { contains: ['ok', 'true'], excludes: 'false' }, 'ok'],
  ['<p>Sorry</p>', { excludes: ['Error', 'Sorry'] }, 'indeterminate'],
])('takes the body %s of a 200, with answer: %j, for %s', async (text, answer, outcome) => {
  expect((await ask((_, response) => response.end(text), { answer })).outcome).toBe(outcome);
});

it('gives each request another id that fits an integer column', () => {
  const ids = Array.from({ length: 100 }, takeId);
  expect(new Set(ids.filter((id) => id >= 1e9 && id < 2 ** 31)).size).toBe(100);
});

it('takes a redirect for a success only if the file says so', async () => {
  const redirect: RequestListener = (_, response) => response.writeHead(302, { location: '/login?a=b' }).end();
  expect(await ask(redirect)).toMatchObject({ outcome: 'indeterminate', message: 'HTTP 302: a redirect to /login' });
  expect(await ask(redirect, { status: 302 })).toEqual({ outcome: 'ok' });
});

it('takes no answer for a success that is cut off or late', async () => {
  const cutOff = await ask((_, response) => response.write('a', () => response.destroy()));
  expect(cutOff).toMatchObject({ outcome: 'indeterminate', code: 'ECONNRESET' });
  expect(await ask(() => undefined, {}, 1)).toMatchObject({ outcome: 'indeterminate', code: 'TIMEOUT' });
});

it('hides a secret that an error repeats, also where the quotation ends in it', async () => {
  const echo: RequestListener = ({ headers }, response) =>
    response.writeHead(500).end('x'.repeat(191) + JSON.stringify(headers['x-shop']));
  expect((await ask(echo, { headers: { 'X-Shop': '${SHOP}' } })).message).toMatch(/x"\[hidden\]$/);
});
