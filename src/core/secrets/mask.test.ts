import * as fc from 'fast-check';
import { afterEach, expect, it } from 'vitest';
import { rememberCommand } from './commands.js';
import { forgetSecrets, maskMessage, maskOutput, rememberSecret } from './mask.js';
import { cutClientMessages } from './server-messages.js';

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
  'GET /orders?id=7&api_key=§ 500',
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
  'GET /oauth2/orders?passengers=2&sort=key HTTP/1.1',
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
  [
    `ERROR:  42P01: relation "orders" does not exist\nLINE 1: INSERT INTO orders VALUES ('walrus')\n`,
    'ERROR:  42P01: relation "orders" does not exist\nLINE 1: [hidden]\n',
  ],
  [
    'ERROR:  23505: duplicate key value violates unique constraint "a"\nDETAIL:  Key (pw)=(wal\nrus) already exists.',
    'ERROR:  23505: duplicate key value violates unique constraint "a"\nDETAIL:  Key (pw)=[hidden]',
  ],
  [
    `ERROR:  22012: division by zero\nCONTEXT:  SQL statement "SELECT\n'walrus', 1/0"`,
    'ERROR:  22012: division by zero\nCONTEXT:  [hidden]',
  ],
  [`ERROR:  42601: syntax error at or near "'walrus'"`, 'ERROR:  42601: syntax error at or near [hidden]'],
])('keeps the reason of %j, and not its statement', (printed, shown) => {
  expect(cutClientMessages(printed)).toBe(shown);
});

it('takes linear time for a long line', () => {
  const startedMs = performance.now();
  for (const unit of ['a:', 'a=', 'a', '"a', '://a:', '--a ', 'x:a;']) maskOutput(unit.repeat(20_000));
  expect(performance.now() - startedMs).toBeLessThan(20_000);
});
