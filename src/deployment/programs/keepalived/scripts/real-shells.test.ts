import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { passes, type Answer } from '../../../../cluster/components/keepalived/check.js';
import { readCheck } from './read-script.js';

/** The reader against real shells. `curl` and `pidof` are functions there, which answer as $STATUS says. */
const STUBS = `curl() {
  case $* in *http_code*) printf %s "$STATUS";; esac
  case $STATUS$1 in 000*) return 7;; 503-sf) return 22;; esac
}
pidof() { [ "$STATUS" = 200 ] && echo 1001; }`;
const ANSWERS: Record<string, Answer> = { '200': 'ok-primary', '503': 'error-replica', '000': 'none' };
const CURL = 'curl -sf -o /dev/null http://localhost:8008/primary';
const CODE = 'curl -s -o /dev/null -w "%{http_code}" http://localhost:8008/primary';

const COMMANDS = `${CURL}
${CURL} &>/dev/null
${CURL} >/dev/null 2>&1
${CURL} | :
pidof haproxy
${CODE} | grep -q 200
c=$(${CODE})
c=$(pidof haproxy)
export c=$(${CODE})
c=503 true
c=
c=$?
[ "$c" = 200 ]
[ "$c" == 200 ]
[ $c -eq 200 ]
[ ! $c = 200 ]
[ -n $c ]
[ -z "$c" -o "$c" -gt 200 ]
[ "$c" = 200]
[ "\${c-200}" = 200 ]
[ "\${c:-200}" = 200 ]
[ -z "$1" ]
[ $? -ne 0 ]
[[ $c == 2* ]]
[[ $c == "2*" ]]
[[ $c =~ "2.0" ]]
[[ $c -ne 200 ]]
case $c in [25]00) true;; *) false;; esac
echo -n 200
echo -e 200
printf %s 200
echo $c
set +e
set +o errexit
false
true
exit
exit 1
exit 0
return 1`.split('\n');

/** A and B stand for further commands. */
const FORMS = `A && B
A || B
A; B
! { A; }
( A; B )
{ A; } >/dev/null; B
if A; then B; fi
if A; then exit 0; else B; fi
case "$c" in 2*) A;; "") B;; esac
c=$( A; B )
[ "$( A; B )" = 200 ]
f() { A; }; f >/dev/null; B
g() { local c=$(${CODE}); A; }; g; B
function h { A; }; h`.split('\n');

function generate(depth: number): fc.Arbitrary<string> {
  const command = fc.constantFrom(...COMMANDS);
  if (depth === 0) return command;
  const parts = fc.tuple(fc.constantFrom(...FORMS), generate(depth - 1), generate(depth - 1));
  return fc.oneof(
    command,
    parts.map(([form, a, b]) => form.replaceAll(/\b[AB]\b/g, (name) => (name === 'A' ? a : b))),
  );
}

const OPTIONS = fc.constantFrom('', '', 'set -e', 'set -eu', 'set -o pipefail');
const SCRIPTS = [
  ...COMMANDS.map((command) => ['', command]),
  ...(await fc.sample(fc.tuple(OPTIONS, generate(2), generate(1)), { seed: 98, numRuns: 300 })),
].map((lines) => ['c=200', ...lines].join('\n'));

it.for([
  ['/bin/sh', '/bin/dash'],
  ['/bin/bash', '/bin/bash'],
] as const)('reads a script for %s as %s runs it, or not at all', { timeout: 120_000 }, ([named, shell], { skip }) => {
  skip(!existsSync(shell));
  const runs = SCRIPTS.flatMap((text) => {
    const files = new Map([['/check', `#!${named}\n${text}\n`]]);
    const check = readCheck(['/check'], { files, member: 'db1', primaryRole: 'primary', user: 'root' });
    if (!check) return [];
    return Object.entries(ANSWERS)
      .slice(0, check.asks.length > 0 ? undefined : 1)
      .map(([status, answer]) => {
        const isPassed = passes(check, ({ kind }) => (kind === 'http' ? answer : status === '200' ? 'yes' : 'no'));
        return { text, status, isPassed };
      });
  });
  // One shell runs them all, since Node is slow to start a process.
  const input = [
    STUBS,
    ...runs.map(({ text, status }) => `(STATUS=${status}; eval '${text}\nexit') </dev/null >/dev/null 2>&1; echo $?`),
  ].join('\n');
  const codes = spawnSync(shell, { input, encoding: 'utf8' }).stdout.trim().split('\n');
  expect(codes).toHaveLength(runs.length);
  expect(runs.filter(({ isPassed }, index) => isPassed !== (codes[index] === '0'))).toEqual([]);
  expect(new Set(runs.map(({ text }) => text)).size).toBeGreaterThan(SCRIPTS.length / 4);
});
