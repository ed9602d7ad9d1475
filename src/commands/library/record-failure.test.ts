import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { EnvironmentError } from '../../core/errors.js';
import { storedPath } from '../../dev/released/releases.js';
import { rejudge } from '../../run/output/rejudge.js';
import { recordFailure } from './record-failure.js';
import { nameScenario } from './vitest/name-test.js';
import { readError } from './read-error.js';

/** A real run that passed; with `share`, only its beginning, as after an interruption. */
async function copyRun(share = 1) {
  const directory = mkdtempSync(join(tmpdir(), 'failed-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const lines = gunzipSync(readFileSync(storedPath('a6696469', 'history.ndjson.gz')))
    .toString()
    .trim()
    .split('\n');
  writeFileSync(join(directory, 'history.ndjson'), `${lines.slice(0, lines.length * share).join('\n')}\n`);
  writeFileSync(join(directory, 'scenario.yaml'), readFileSync(storedPath('a6696469', 'scenario.yaml')));
  const read = (name: string) => readFileSync(join(directory, name), 'utf8');
  return { outcome: { ...(await rejudge(directory)), directory, failure: null }, read };
}

const DOUBLED = { message: 'expected [ <b>7</b> ] to equal []', at: 'charge.test.ts:23', diff: '- []\n+ [ 7 ]' };

it('a failed assertion comes first on the page, before the timeline, and is a failure in JUnit', async () => {
  const { outcome, read } = await copyRun();
  expect(outcome.result.verdict).toBe('pass');
  const { result } = await recordFailure(outcome, [DOUBLED], new Date());
  expect(result).toMatchObject({ verdict: 'fail', testErrors: [DOUBLED], timings: outcome.result.timings });
  expect(result.cause).toContain('The test failed at charge.test.ts:23: expected [');
  expect((await rejudge(outcome.directory)).result).toEqual(result);
  const page = read('report.html');
  expect(page).toContain('<h1>The test failed: expected [ &lt;b&gt;7&lt;/b&gt; ] to equal []</h1>');
  expect(page).toContain('- []\n+ [ 7 ]');
  expect(page.indexOf('- []\n+ [ 7 ]')).toBeLessThan(page.indexOf('<section id="'));
  expect(read('junit.xml')).toMatch(/<testsuites [^>]*failures="1".*<failure [^>]*>charge\.test\.ts:23/s);
  expect(read('report.md')).toMatch(/FAIL.*- \[\]\n\+ \[ 7 \].*Writes were down for/s);
});

it('it fails an interrupted run too', async () => {
  const { outcome, read } = await copyRun(0.5);
  expect(outcome.result.verdict).toBe('inconclusive');
  expect((await recordFailure(outcome, [DOUBLED], new Date())).result.verdict).toBe('fail');
  expect(read('junit.xml')).toMatch(/<testsuites [^>]*failures="1"/);
});

it('an error of the harness that the test only passed on is no failed assertion', async () => {
  const { outcome } = await copyRun(0.5);
  const failure = new EnvironmentError('the engine went away');
  const { result } = await recordFailure({ ...outcome, failure }, [readError(failure, '/a.test.ts')], new Date());
  expect(result).toEqual(outcome.result);
});

it('an error keeps its line in the test file, and loses its colours and most of a long diff', () => {
  const file = join(process.cwd(), 'a.test.ts');
  const stack = `Error\n at /lib/x.js:1:2\n at ${file}:12:5\n at ${file}:40:1`;
  const { at, diff } = readError({ message: 'no', stack, diff: '\u001b[31m+ 1\u001b[39m\n'.repeat(500) }, file);
  expect([at, diff]).toEqual(['a.test.ts:12', `${'+ 1\n'.repeat(30)}…`]);
  expect(readError('a text', file)).toEqual({ message: 'a text' });
});

it("the error of node:test is unwrapped, and gets the first line of the user's own", () => {
  const stack = `Error\n    at f (/p/node_modules/x.js:1:2)\n    at Test.run (file://${process.cwd()}/a.mjs:12:5)`;
  const cause = Object.assign(new Error('2 !== 1'), { stack });
  expect(readError({ code: 'ERR_TEST_FAILURE', cause })).toEqual({ message: '2 !== 1', at: 'a.mjs:12' });
});

it('every test gets a valid name of its own', () => {
  const titles = ['a b', 'a  b', '日本', '中国', '../..', `${'x'.repeat(300)}1`, `${'x'.repeat(300)}2`];
  const tests = titles.flatMap((title) => [
    { file: 'a/pay.test.ts', title },
    { file: 'b/pay.test.ts', title },
    { file: 'b/pay.test.ts', title, namesakes: 1 },
  ]);
  const names = tests.map((test) => nameScenario(test));
  expect(new Set(names).size).toBe(tests.length);
  for (const name of names) expect(name).toMatch(/^(?=.{1,70}$)pay(-[a-z0-9]+)+$/);
});
