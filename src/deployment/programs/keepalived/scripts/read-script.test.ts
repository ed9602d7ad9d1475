import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { linesOf, statementsOf } from '../../../../cluster/components/keepalived/statements.js';
import { commandOf, onlyReports, readCheck } from './read-script.js';

const URL = 'http://localhost:8008';
const CODE = `curl -s -o /dev/null -w "%{http_code}" ${URL}/primary`;
const OK = ['ok-primary', 'ok-replica', 'ok-other'];
const ANY = [...OK, 'error-primary', 'error-replica', 'error-other'];
const PRIMARY = ['ok-primary', 'error-primary'];

const contextOf = (path: string, text: string) => ({
  files: new Map([[path, text]]),
  member: 'db1',
  primaryRole: 'primary',
  user: 'root',
});
const inFile = (text: string, path = '/etc/check.sh') => readCheck([path], contextOf(path, `#!/bin/bash\n${text}\n`));
const inline = (command: string) =>
  statementsOf(linesOf(`script "${command}"`)).map((one) => readCheck(commandOf(one), contextOf('', '')))[0];

it.each([
  [`/usr/bin/curl -sf ${URL}/primary`, OK],
  [`curl -s ${URL}/primary`, ANY],
  [`wget -qO- ${URL}/leader`, OK],
  [`/bin/sh -c 'curl -sI ${URL}/primary | grep -q 200'`, OK],
  [`curl -s ${URL}/primary | grep -q 200`, []],
  ['killall -0 haproxy', ['yes']],
  ['/bin/systemctl is-active --quiet haproxy.service', ['yes']],
  ['nc -zv localhost 5000', ['yes']],
  ["/bin/bash -c '</dev/tcp/127.0.0.1/5000'", ['yes']],
  // keepalived passes it to /bin/sh, and dash has no /dev/tcp.
  ['</dev/tcp/127.0.0.1/5000', undefined],
  ['pg_isready -q -p 5000 -h localhost', ['yes']],
  ['/bin/true', ['']],
])('reads the command %s', (command, passesOn) => {
  expect(inline(command)?.passesOn).toEqual(passesOn);
});

it.each([
  [`RET=\`${CODE}\`\nif [[ $RET -eq "200" ]]\nthen\n  exit 0\nfi\nexit 1`, OK],
  [`code=$(${CODE})\n[ "$code" != 200 ] && exit 1 # no\nexit 0`, OK],
  [`if [ "$(${CODE})" = 200 ]; then echo up; else echo down; fi`, [...ANY, 'none']],
  [`case "$(${CODE})" in\n 2*) exit 0;;\n *) exit 1;;\nesac`, OK],
  [`fail() { echo "$*" >&2; exit 1; }\ncurl -fsS ${URL}/primary > /dev/null 2>&1 || fail no`, OK],
  [`set -euo pipefail\ncurl -sf ${URL}/primary | cat\nlogger fine`, OK],
  [`[ "$(curl -s ${URL}/patroni | jq -r .role)" == primary ]`, PRIMARY],
  [`curl -s ${URL} | grep -Eq '"role": *"(master|primary)"'`, PRIMARY],
  [`curl -s ${URL} | grep -q '"role": "master"'`, []],
  ['/bin/kill -0 `cat /run/haproxy/haproxy.pid`', ['yes']],
  ['if [ $(ps -C haproxy --no-header | wc -l) -eq 0 ]; then exit 1; fi', ['yes']],
  ['pidof haproxy > /dev/null\nexit $?', ['yes']],
  ['[ "$(sudo -u postgres psql -tAc "SELECT pg_is_in_recovery();")" = f ]', ['primary']],
  ['[ "$(psql -t -c "select pg_is_in_recovery()")" = f ]', []],
  ['patronictl -c /etc/p.yml list | grep "$(hostname)" | grep -q Leader', ['primary']],
  ['patronictl list | grep -q Leader', ['primary', 'replica']],
  ['pgrep -x haproxy && nc -z localhost 5000', ['yes yes']],
])('reads the script %j', (text, passesOn) => {
  expect(inFile(text)?.passesOn).toEqual(passesOn);
});

it('keeps a timeout, or that there is none, and no login', () => {
  const ask = { kind: 'http', host: 'localhost', port: 8008, path: '/primary' };
  expect(inline('curl -f -u a:CANARY http://b:CANARY@localhost:8008/primary')?.asks).toEqual([ask]);
  expect(inFile(`timeout 3s curl -f --max-time=5 ${URL}/primary`)?.asks).toEqual([{ ...ask, timeoutS: 3 }]);
});

it('knows that pgrep finds a script with the name that it looks for', () => {
  expect(inFile('pgrep haproxy', '/etc/check_haproxy.sh')).toEqual({ asks: [], passesOn: [''] });
  expect(inFile('pgrep -x haproxy', '/etc/check_haproxy.sh')?.passesOn).toEqual(['yes']);
});

it.each([
  'pidof haproxy || systemctl start haproxy',
  'killall haproxy',
  'pgrep nginx',
  `curl -f -X POST ${URL}/restart`,
  `for i in 1 2; do curl -f ${URL}/primary; done`,
  '. /etc/more',
  'pidof patroni',
  'pidof haproxy\r',
  '[ $(pgrep -c haproxy) -eq 1 ]',
  'patronictl list | grep Leader | grep -q 192.0.2.11',
  'patronictl list | grep Leader | grep -q $(hostname -i)',
  `curl -s ${URL} | grep -q shop`,
  `curl -s ${URL} | jq -e '.role == "primary"'`,
  'psql -tAc "select pg_is_in_recovery()" 2>&1 | grep -q f',
  '[ "$(date +%H)" = 03 ]',
  '[ -f /etc/maintenance ]',
  'curl -f "$URL"',
  'f() { f; }; f',
  '/etc/check.sh',
])('does not know %j', (text) => {
  expect(inFile(text)).toBeUndefined();
});

it('tells a script that only reports from one that acts', () => {
  const reports = (text: string): boolean =>
    onlyReports(['/n'], contextOf('/n', `case $3 in MASTER) ${text};; esac`).files);
  expect([reports('echo "$(date) $2" | mail -s x root'), reports('hcloud floating-ip assign')]).toEqual([true, false]);
});

it('gives a check or nothing for any text', async () => {
  const words = `if then fi ( ) { } ; | && " ' \` $( $x x=1 [ ] [[ ]] exit 1 pidof haproxy grep -q > \n case in esac ;; exec \\`;
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...words.split(' '))), (some) => {
      expect(inFile(some.join(' '))?.asks.length ?? 0).toBeLessThan(2);
    }),
    { seed: 1, numRuns: 500 },
  );
});
