import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { maskOutgoing } from '../output.js';
import { shellQuoted } from '../shell.js';
import { hideCommandSetting, hideInSql, hideInText, hideInUrl, hideInWords, hideSecret } from './input.js';
import { forgetSecrets } from './known.js';
import { maskPrinted } from './printed.js';

it.each([
  'PAYMENT_KEY=X node app.cjs',
  "export DB_PASS='X'; ./serve",
  'env "API_TOKEN=X" ./serve',
  './serve --api-key X --port 80',
  './serve --db-password=X',
  'java -Dspring.datasource.password=X -jar app.jar',
  "curl -H 'Authorization: X' http://localhost/",
  'curl -H "X-Api-Key: X" http://localhost/',
  `curl -d '{"user":"bob","password":"X"}' http://localhost/`,
  'curl -u bob:X http://localhost/',
  'CACHE=redis://default:X@cache:6379 ./serve',
  "curl 'https://store.example/wal?part=1&sig=X'",
  "psql 'host=db password=X'",
  `psql -c "ALTER ROLE app PASSWORD 'X'"`,
  'sshpass -p X scp a b:',
  'mysql -uroot -pX',
  'echo X | docker login --password-stdin',
])('hides even a plain word in %s, and keeps the rest', (command) => {
  const fill = (value: string) => command.replace(/(?<=[^-A-Z])X(?![-\w])/, value);
  expect(hideInText(fill('swordfish'))).toBe(fill('[hidden]'));
  expect(hideInText(fill('[hidden]'))).toBe(fill('[hidden]'));
});

it.each(['STRIPE=X ./serve', './serve X', './serve --with=X', 'curl https://hooks.example/services/X'])(
  'hides what looks like a secret in %s',
  (command) => {
    for (const secret of [
      'sk_live_4eC39HqLyjWDarj',
      'hunter2',
      'CANARYword',
      'canaryPlace7',
      'Sup3r$ecret!',
      'Q'.repeat(24),
    ])
      expect(hideInText(command.replace('X', () => secret))).toBe(command.replace('X', '[hidden]'));
  },
);

it.each([
  'node app.cjs',
  'NODE_ENV=production PORT=8000 npm run start:prod',
  'python3 -m uvicorn shop.main:app --host 127.0.0.1 --port 8000',
  'java -Xmx512m -XX:+UseG1GC -jar target/OrderService-1.2.3.jar',
  'API_TOKEN=$API_TOKEN PGPASSWORD="${PGPASSWORD}" ./serve --key-file /etc/tls/server.key',
  'DB_PASS=$(cat /run/secrets/db) node /tmp/build-x8F3kLq2/server.js',
  'mkdir -p /var/tmp/wal && psql -p 5432 -h patroni2 -c CHECKPOINT',
  'patronictl edit-config --force --pg work_mem=8MB -s synchronous_mode=on',
  'docker run --rm -p 8000:8000 -e DATABASE_URL shop:latest',
  "curl 'http://127.0.0.1:8000/v2/orders?id={id}&format=json&token=${TOKEN}'",
])('keeps %s', (command) => expect(hideInText(command)).toBe(command));

it.each(['a\\ b', "ab'cd'ef", '$3cr3t'])('hides the whole password %s', (password) => {
  expect(hideInText(`DB_PASS=${password} ./serve`)).toBe('DB_PASS=[hidden] ./serve');
});

it('hides the word after an option in a list of words', () => {
  expect(hideInWords(['serve', '--token', 'two words', '--mode', 'fast'])).toEqual([
    'serve',
    '--token',
    '[hidden]',
    '--mode',
    'fast',
  ]);
});

it.each([
  ['http://h/orders?id={id}&api_key=X', 'http://h/orders?id={id}&api_key=[hidden]'],
  ['${BASE}/orders?access_token=X', '${BASE}/orders?access_token=[hidden]'],
  ['https://bob:X@h/a@b', 'https://bob:[hidden]'],
  ['http://bob:${PASSWORD}@h:80/', 'http://bob:${PASSWORD}@h:80/'],
  ['http://h:80/users/bob@example.com', 'http://h:80/users/bob@example.com'],
])('shows the URL %s as %s', (url, shown) => expect(hideInUrl(url.replace('X', 'swordfish'))).toContain(shown));

it.each([
  "CREATE ROLE a LOGIN PASSWORD 'X'",
  'ALTER ROLE a password $p$X$p$',
  "ALTER SYSTEM SET app.signer = 'X'",
  "ALTER SYSTEM SET archive_command = 'push X %p'",
  "SELECT set_config('app.a', 'X', false)",
  "CREATE SUBSCRIPTION s CONNECTION 'host=a password=X' PUBLICATION p",
  "SELECT pgp_sym_encrypt('a', 'X')",
])('hides the literal of %s', (sql) => expect(hideInSql(sql.replace('X', 'swordfish'))).not.toContain('swordfish'));

it.each([
  ['cp %p /var/tmp/wal/%f', undefined],
  ['test ! -f /wal/%f && cp "%p" /wal/%f', undefined],
  ['pgbackrest --stanza=main archive-push %p', undefined],
  ['push swordfish %p', 'push [hidden]'],
  ['STORE=swordfish push %p', '[hidden] push [hidden]'],
])('shows the setting %s whole, or else as %s', (command, shown) => {
  expect(hideCommandSetting(command)).toBe(shown ?? command);
});

it('hides a known secret however a file escapes it, and leaves JSON valid', async () => {
  const inHtml = (text: string) => text.replaceAll(/[&<>"']/g, (one) => `&#${one.charCodeAt(0)};`);
  const forms: ((text: string) => string)[] = [
    String,
    shellQuoted,
    encodeURIComponent,
    inHtml,
    stringify,
    (text: string) => inHtml(shellQuoted(text)),
  ];
  const holds = (middle: string) => {
    const secret = `Zq7head${middle}tail9`;
    forgetSecrets();
    hideSecret(secret);
    for (const form of forms) {
      expect(maskOutgoing(form(secret))).not.toMatch(/head|tail/);
      expect(JSON.parse(maskOutgoing(JSON.stringify(form(secret))))).not.toMatch(/head|tail/);
    }
  };
  await fc.assert(fc.property(fc.stringMatching(/^[a-z'"\\&<*$%/ é]{0,5}$/), holds), { seed: 1, numRuns: 25 });
});

it('hides the start of a secret that a message has cut short', () => {
  hideSecret('Vb8mK2xLp9Qr4Tz');
  expect(maskOutgoing('got "Vb8mK2xLp9…"')).toBe('got "[hidden]…"');
});

it('hides a secret that is an ordinary word only where it is the secret', () => {
  hideInText('ODD_TOKEN=marmalade ./serve');
  expect(maskOutgoing('ODD_TOKEN=marmalade, a marmalade')).toBe('ODD_TOKEN=[hidden], a marmalade');
  expect(maskPrinted('logging in with marmalade')).toBe('logging in with [hidden]');
});

it.each([
  'cache at redis://default:X@cache.invalid:6379',
  'mail login: password=X',
  "  apiKey: 'X',",
  '{"headers":{"authorization":"Basic X"}}',
  "  detail: 'Key (email)=(X) already exists.',",
  'connecting with Xk29Lq8Zr4',
])('hides the secret that a service prints in %s', (line) => {
  expect(maskPrinted(line.replace('X', 'pineapple'))).not.toContain('pineapple');
});

it.each([
  'psycopg2.OperationalError: connection to server at "127.0.0.1", port 5000 failed: Connection refused',
  'org.postgresql.util.PSQLException: FATAL: password authentication failed for user "app"',
  "KeyError: 'total'",
  '{"time":1772359200123,"msg":"listening"}',
  '2026-03-01T10:00:00.123Z error: cannot execute INSERT in a read-only transaction',
])('keeps what a service prints in %s', (line) => expect(maskPrinted(line)).toBe(line));
