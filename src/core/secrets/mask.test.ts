import * as fc from 'fast-check';
import { afterEach, expect, it } from 'vitest';
import { rememberCommand } from './commands.js';
import { forgetSecrets, keepNames, maskMessage, maskOutput, rememberSecret, rememberUrl } from './mask.js';
import { maskUrl } from './places.js';

afterEach(forgetSecrets);

it.each([
  'dsn=reports:§@tcp(192.0.2.9:3306)/reports',
  'cache at redis://default:§@cache.invalid:6379 is down',
  'redis://:§@cache.invalid:6379 is down',
  'cloning https://§@git.example/shop.git failed',
  '192.0.2.11:5432:*:shop:§',
  'The staging login is shop, password: §, and it fails',
  'host=db password=§ dbname=shop',
  'jdbc:postgresql://db/shop?user=shop&password=§&ssl=true refused',
  'GET /orders?api_key=§ 500',
  "  apiKey: '§',",
  '{"headers":{"authorization":"§"},"msg":"refused"}',
  '{"dbPassword":"§","msg":"refused"}',
  '{"msg":"bad password=§","level":50}',
  String.raw`{"msg":"sent {\"password\":\"§\"} in vain"}`,
  "{'user': 'r', 'password': '§'} was refused",
  'STRIPE_KEY=§ is revoked',
  'Error for Bearer §: not queryable',
  './serve --db-password § --port 80',
  'java -Dspring.datasource.password=§ -jar app.jar',
  'curl -u bob:§ http://localhost/',
  "ALTER ROLE app PASSWORD '§' VALID UNTIL 'infinity'",
  '<password>§</password>',
])('hides only the password of %s', async (line) => {
  const holds = (password: string): void => {
    expect(maskOutput(line.replace('§', () => password))).toBe(line.replace('§', '[hidden]'));
  };
  holds('[hidden]');
  await fc.assert(fc.property(fc.stringMatching(/^[a-zA-Z]{6}[\w+~.-]{0,8}[a-z0-9]$/), holds), {
    seed: 1,
    numRuns: 20,
  });
});

it.each([
  'failed to execute query: relation "orders" does not exist',
  'could not execute statement: cannot execute INSERT in a read-only transaction',
  '{"idempotencyKey":"9fceb02d0ae598e95dc970b7","msg":"connection reset"}',
  'org.postgresql.util.PSQLException: FATAL: password authentication failed for user "app"',
  "KeyError: 'total'",
  'POST /oauth2/orders passengers=2&sort=key',
  'java -XX:MaxRAMPercentage=75 shop:v1.2.0-alpine3.20 utf8mb4 /api/v1beta1/',
  'docker run -u 1000:1000 shop@sha256:9fceb02d0ae598e9 shop:1@sha256:9fceb02d',
  'token_ttl=30 password_file=/run/pw tokens: 12',
  'http://bob:${PASSWORD}@h:80/ and http://h:80/users/bob@example.com',
  '2026-03-01T10:00:00.123Z 10:00:00:123:4 mailto:bob@example.com',
  'at Pool.connect (/app/node_modules/@acme/pg/index.js:45:11)',
])('keeps %s', (line) => expect(maskOutput(line)).toBe(line));

it.each([
  ["STRIPE='walrus tusk' ./serve", 'charging with walrus tusk failed', 'charging with [hidden] failed'],
  ["DSN='shop:walrus@tcp(db)/shop' ./serve", 'walrus is wrong', '[hidden] is wrong'],
  ['./serve --token walrus', 'refused walrus', 'refused [hidden]'],
  ['cat > keys <<EOF\nwalrus\nEOF', 'walrus', '[hidden]'],
  ['./serve walrus', 'Command failed: ./serve walrus', 'Command failed: [hidden]'],
  ['set -x; push walrus', '+ push walrus\npush: denied', '+ push [hidden]\npush: denied'],
  ['PORT=8000 node app.js', 'app.js: 8000 is in use', 'app.js: 8000 is in use'],
])('knows what %j may repeat', (command, printed, shown) => {
  rememberCommand(command);
  expect(maskOutput(printed)).toBe(shown);
});

it("hides a variable's value only in what a program prints, and not in our messages", () => {
  rememberCommand('RELEASE=9fceb02d0ae598e9 ./serve');
  expect(maskMessage('cannot write reports/9fceb02d0ae598e9')).toBe('cannot write reports/9fceb02d0ae598e9');
});

it('hides a known secret in JSON and in a URL, and an ordinary word only in output', () => {
  ['a"b/c&d 7', 'leader'].forEach(rememberSecret);
  expect(maskMessage(`${JSON.stringify('a"b/c&d 7')} ${encodeURIComponent('a"b/c&d 7')}`)).toBe('"[hidden]" [hidden]');
  expect([maskMessage('promoted to leader'), maskOutput('as leader')]).toEqual(['promoted to leader', 'as [hidden]']);
});

it.each([
  ['http://h/o?auth=§&n=1', 'http://h/o?auth=[hidden]&n=[hidden]'],
  ['http://h/o?§', 'http://h/o?[hidden]'],
  ['http://h/o?lag=§#state=§', 'http://h/o?lag=[hidden]#state=[hidden]'],
  ['http://h:${PORT}/o?id={id}&v=${V}&w=${V}§', 'http://h:${PORT}/o?id={id}&v=${V}&w=[hidden]'],
  ['http://u:Zq7@h/o?to=a@b&x=§', /^http:\/\/u:\[hidden\]/],
  ['http://u:Zq7?Zq7@h/o', /^http:\/\/u:\[hidden\]/],
])('hides every value in the query of %s', async (url, shown) => {
  const holds = (middle: string): void => {
    const masked = maskUrl(url.replaceAll('§', () => `Zq7!${middle}Zq7.`));
    expect(masked).toMatch(shown);
    expect(masked).not.toContain('Zq7');
    expect(maskUrl(masked)).toBe(masked);
  };
  await fc.assert(fc.property(fc.stringMatching(/^[\w '"<>=?/;%+]{0,8}$/), holds), { seed: 1, numRuns: 30 });
});

it.each([
  ['GET /orders?id=7&auth=Zq7 500', 'GET /orders?id=[hidden]&auth=[hidden] 500'],
  ["no answer from 'https://pay.example/v1?Zq7'.", "no answer from 'https://pay.example/v1?[hidden]'."],
  ['{"url":"amqp://mq/shop?login=Zq7","status":500}', '{"url":"amqp://mq/shop?login=[hidden]","status":500}'],
  ['GET /replica?lag=1MB&gate=Zq7 HTTP/1.0', 'GET /replica?lag=1MB&gate=[hidden] HTTP/1.0'],
])('hides the values of a query in %s', (line, shown) => {
  expect([maskMessage(line), maskOutput(line)]).toEqual([shown, shown]);
});

it("hides a value of the user's URL where the service repeats it, but for a short one", () => {
  rememberUrl('http://h/o?auth=Zq7%2Fa+b&limit=500');
  expect(maskOutput('HTTP 500: Zq7/a b is unknown')).toBe('HTTP 500: [hidden] is unknown');
});

it.each([
  ["psql 'postgresql://u:Zq7slash/x@h/db'", 'invalid integer value "§" for connection option "port"', 'Zq7slash'],
  ["psql 'postgresql://u:x@walrus@h/db'", 'could not translate host name "§@h"', 'walrus'],
  ["psql 'postgresql://u:wal rus@h/db'", 'unexpected spaces found in "§"', 'wal rus'],
  ["psql 'postgresql://u:Zq7%40b@h/db'", 'refused §', 'Zq7@b'],
  ["PGPASSWORD='walrus;tusks' ./push", 'sh: §: not found', 'tusks'],
  ['API_TOKEN=sk-Zq7-live-0123456789 ./push', 'the token §... has expired', 'sk-Zq7-live-01'],
  ['API_TOKEN=Zq7abcdefgh0123456789 ./push', 'the token ***§ has expired', 'gh0123456789'],
  ["PGPASSWORD='walrus;tusks' ./push", 'tried password=§ in vain', 'walrus;other'],
  ["COPY t TO PROGRAM 'push --gate ''walrus'' -'", 'push: § is closed', 'walrus'],
])('hides the part of a password in %s that a program repeats', (command, line, part) => {
  rememberCommand(command);
  expect(maskOutput(line.replace('§', part))).toBe(line.replace('§', '[hidden]'));
});

it('hides a part of a password in a message, unless it is a word or a name', () => {
  ['Zq7slash/x', 'PostgreSQL#replication_password', 'patroni123'].forEach(rememberSecret);
  keepNames(['patroni1']);
  const kept = 'PostgreSQL of patroni1: password authentication failed for replication';
  expect(maskMessage(`${kept} Zq7slash`)).toBe(`${kept} [hidden]`);
});

it('takes linear time for a long line', () => {
  const startedMs = performance.now();
  for (const unit of ['a:', 'a=', 'a', '"a', '://a:', '--a ', 'x:a;', '/?', '/?a=', 'a.'])
    maskOutput(unit.repeat(20_000));
  expect(performance.now() - startedMs).toBeLessThan(20_000);
});
