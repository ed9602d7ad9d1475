import { expect, it } from 'vitest';
import { parseStack } from '../../../scenario/file/stack-file.js';
import { importTexts } from '../../sources/testing/import-texts.js';
import { renderStack } from '../../sources/write-stack.js';

const imported = (text: string, env = '') =>
  importTexts({
    'patroni.yml': `${text}\n${text.includes('bootstrap') ? '' : 'bootstrap: {dcs: {ttl: 30}}'}`,
    ...(env && { 'a.env': env }),
  });
const DYNAMIC_SSL = 'bootstrap: {dcs: {postgresql: {parameters: {ssl: on}}}}';

it.each([
  ['postgresql: {parameters: {ssl: "on", ssl_cert_file: /secret/a.crt}}', ['postgresql']],
  ['postgresql: {parameters: {SSL: true}}', ['postgresql']],
  [DYNAMIC_SSL, ['postgresql']],
  [`${DYNAMIC_SSL}\npostgresql: {parameters: {ssl: off}}`, undefined],
  ['restapi: {certfile: /secret/a.pem, authentication: {username: u, password: secret}}', ['rest']],
  ['restapi: {cafile: /secret/ca.pem}', undefined],
  ['etcd3: {hosts: "a:1,b:1", protocol: https, password: secret}', ['etcd']],
  ['etcd3: {hosts: ["https://a:1"]}', ['etcd']],
  ['etcd: {url: "https://a:1"}', ['etcd']],
  ['etcd3: {host: "a:1", cacert: /secret/ca.pem}', undefined],
])('gives %s the twin with TLS for %j', async (text, tls) => {
  const written = renderStack(await imported(text), 'import');
  expect((await parseStack(written, 'stack.yaml')).tls).toEqual(tls);
  expect(written).not.toMatch(/\bsecret\b/);
});

it('finds TLS in variables', async () => {
  const { stack } = await imported(
    'etcd3: {host: "a:1"}',
    'PATRONI_ETCD3_PROTOCOL=https\nPATRONI_RESTAPI_CERTFILE=/a\n',
  );
  expect(stack.tls).toEqual(['rest', 'etcd']);
});

it('says what the twin lacks', async () => {
  const { stack } = await imported('consul: {scheme: https}\nrestapi: {certfile: /a, verify_client: required}');
  expect(stack.tls).toEqual(['rest']);
  expect(stack.changes?.filter(({ routine }) => !routine).map(({ was }) => was)).toEqual(
    expect.arrayContaining(['TLS of consul', 'restapi.verify_client']),
  );
});

const proxy = (line = ''): string =>
  `listen a\n bind *:5000\n option httpchk /primary\n ${line}\n server a a:5432 check port 8008\n`;

it.each([
  [proxy('default-server check-ssl verify none'), 'check-ssl verify none'],
  [proxy('default-server check-ssl ca-file /ca.pem'), 'check-ssl verify required ca-file /var/tmp/tls/ca.crt'],
  [`global\n ssl-server-verify none\n${proxy('http-check connect ssl')}`, 'check-ssl verify none'],
  [proxy('default-server ssl verify none'), undefined],
  [proxy('default-server check-ssl\n default-server no-check-ssl'), undefined],
])("carries over the TLS of HAProxy's checks: %j", async (text, options) => {
  const { tls, haproxy } = (await importTexts({ 'h.cfg': text })).stack;
  expect(tls).toEqual(options && ['rest']);
  expect(haproxy?.match(/init-addr none (.*)/)?.[1]).toBe(options);
});
