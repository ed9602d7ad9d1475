import { expect, it } from 'vitest';
import { judge } from '../../verdict/judge/judge.js';
import { leaderKill, scenario } from '../../verdict/judge/testing/cases.js';
import { formatRuns } from './print-runs.js';

const judgeAs = (writeOutage: string) => judge(scenario({}, { writeOutage }), leaderKill().events());
const [passed, failed] = [judgeAs('< 30s'), judgeAs('< 10s')];
const RISK = {
  text: 'failsafe_mode is off.',
  at: ['db1.yml:12'],
  risk: { text: 'That misses your RTO.', fix: { changes: ['Turn it on.'] } },
  audit: 'patroni-chaos audit . --rto 30s',
};

function print(results: object[], more = {}): string[] {
  const options = { width: 80, color: false, runDir: 'run', reproduce: 'again' };
  const done = results.map((result, index) => ({
    result: { ...result, scenario: `run-${index + 1}` },
    shown: { events: [], options },
    access: '',
  }));
  return formatRuns(done, { width: 80, color: false, out: 'reports', unrun: 0, ...more })
    .trimEnd()
    .split('\n');
}

const countLines = (lines: string[], text: string) => lines.filter((line) => line.includes(text)).length;

it('gives a pass of a checklist one line, and ends with the overall verdict', () => {
  const lines = print([passed, failed, passed].map((result) => ({ ...result, tags: ['acceptance'] })));
  expect(lines.filter((line) => /run-[13]/.test(line))).toEqual([
    'PASS  run-1  writes down 21.1 s',
    'PASS  run-3  writes down 21.1 s',
  ]);
  expect(lines).toContain("FAIL  run-2: Writes were down for 21.1 s. The scenario's limit is 10 s.");
  expect(lines.at(-2)).toBe('FAIL: 2 of 3 runs passed: 1 fail.');
});

it('keeps what a pass of a checklist has changed or left untested', () => {
  const own = { ...passed, differences: [{ text: 'A slot is gone.' }], notTested: [RISK] };
  const lines = print([passed, own, passed].map((result) => ({ ...result, tags: ['acceptance'] })));
  expect(['A slot is gone.', RISK.audit].map((text) => countLines(lines, text))).toEqual([1, 1]);
});

it("prints a shared note once, below the names of its runs, and leaves a pass's own to its report", () => {
  const [first, second] = [['Shared.', 'Own.'], ['Shared.']].map((notes) => ({ ...passed, notes, notTested: [RISK] }));
  const lines = print([first, second, passed]);
  expect(['Shared.', 'Own.', RISK.audit, 'Turn it on.'].map((text) => countLines(lines, text))).toEqual([1, 0, 1, 0]);
  expect(lines[lines.findIndex((line) => line.includes('Shared.')) - 1]).toBe('run-1 and run-2:');
  expect(countLines(print([first, second], { verbose: true }), 'Turn it on.')).toBe(2);
});

it('does not pass as a whole if a scenario never ran', () => {
  expect(print([passed, passed], { unrun: 1 }).at(-2)).toMatch(/^INCONCLUSIVE: .* 1 further scenario did not run/);
});
