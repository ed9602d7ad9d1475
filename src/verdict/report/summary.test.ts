import { describe, expect, test } from 'vitest';
import { renderBriefSummary, renderSummary } from './summary.js';
import { columns } from './terminal/text.js';
import { abortedRun, exampleRun, failingRun, type Example } from './testing/example.js';

const ESC = String.fromCharCode(27);
const reproduce = 'patroni-chaos run leader-kill --profile fast --seed 42';
const runDir = 'reports/leader-kill/20251103T091422Z-42';
const summary = (run: Example, width = 80, color = false) =>
  renderSummary(run.result, run.events, { width, color, runDir, reproduce });

/** A path and an option stay whole, so that they can be copied. */
const findWidest = (lines: string[]) => Math.max(...lines.filter((line) => !line.includes(runDir)).map(columns));

describe('the brief summary', () => {
  const brief = ({ result, events }: Example, width = 80) =>
    renderBriefSummary(result, events, { width, color: false, runDir, reproduce }).trimEnd();

  test('of a pass has the verdict, the main measurements and the report, and no more', () => {
    const lines = brief(exampleRun()).split('\n');
    expect(lines[0]).toMatch(/^PASS leader-kill: Writes were down for 20\.7 s\./);
    expect(lines.join('\n')).toMatch(/✓ write outage.*✓ lost writes.*old leader/s);
    expect(lines.at(-1)).toMatch(new RegExp(`^Report +${runDir}/report.html$`));
    expect(lines.length).toBeLessThanOrEqual(12);
  });

  test('says that the old leader is not back, unless it leads again', () => {
    const { result, events } = exampleRun();
    const gone = { ...result, rejoin: { ...result.rejoin, node: 'patroni1', means: 'none' as const, ms: null } };
    expect(brief({ result: gone, events })).toMatch(/old leader .*not back/);
    const leader = { ...result.leader, after: 'patroni1' };
    expect(brief({ result: { ...gone, leader }, events })).not.toContain('not back');
  });

  test('of a failure has what was missed first, and the command that keeps the cluster', () => {
    const text = brief(failingRun());
    expect(text).toMatch(/^FAIL leader-kill: Acknowledged writes were lost\..*\n\n {2}✗ lost writes +17 writes that/s);
    expect(text).toMatch(new RegExp(`^Inspect +${reproduce} --keep$`, 'm'));
    expect(text).not.toContain('convergence');
  });

  test.each([40, 80, 200])('fits %i columns, and counts the checks that it has no room for', (width) => {
    const { result, events } = failingRun();
    const checks = result.checks.map((check) => ({ ...check, verdict: 'fail' as const }));
    const worst = { result: { ...result, checks }, events };
    for (const run of [exampleRun(), failingRun(), abortedRun(), worst])
      expect(findWidest(brief(run, width).split('\n'))).toBeLessThanOrEqual(width);
    expect(brief(worst, width)).toContain('✗ other checks');
  });

  test("leads each page of the manual into the reader's package", () => {
    const { result, events } = exampleRun();
    const options = { width: 80, color: false, runDir, reproduce, packageFolder: 'node_modules/patroni-chaos' };
    const hint = 'See docs/reference/services.md#secrets.';
    expect(renderBriefSummary(result, events, { ...options, hint })).toContain(
      'See node_modules/patroni-chaos/docs/reference/services.md#secrets.',
    );
  });
});

describe('summary', () => {
  test('offers no command after a skipped run, since it would be skipped again', () => {
    const { result, events } = failingRun();
    expect(summary({ result: { ...result, verdict: 'skipped' }, events })).not.toContain(reproduce);
  });

  test('says the verdict first, and last what to type next', () => {
    const lines = summary(exampleRun()).trimEnd().split('\n');
    expect(lines[0]).toMatch(/^PASS leader-kill: Writes were down for 20\.7 s\./);
    expect(lines.at(-1)).toMatch(new RegExp(`Again +${reproduce}$`));
    expect(lines.at(-2)).toMatch(new RegExp(`Report +${runDir}/report.html$`));
  });

  test('goes on with what it was given, and keeps the way to do it again', () => {
    const next = 'patroni-chaos campaign leader-kill --profile fast --runs 20';
    const { result, events } = exampleRun();
    const lines = renderSummary(result, events, { width: 80, color: false, runDir, reproduce, next }).trimEnd();
    expect(lines.split('\n').slice(-2)).toEqual([`Again    ${reproduce}`, `Next     ${next}`]);
  });

  test('breaks a command that is wider than the terminal so that it can be pasted', () => {
    const { result, events } = exampleRun();
    const long = `patroni-chaos run ${runDir}/copies/of/it/scenario.yaml --profile fast --seed 42`;
    const text = renderSummary(result, events, { width: 80, color: false, runDir, reproduce: long });
    const lines = text.trimEnd().split('\n');
    expect(lines.slice(-3)).toEqual([
      'Again    patroni-chaos run \\',
      `         ${runDir}/copies/of/it/scenario.yaml \\`,
      '         --profile fast --seed 42',
    ]);
  });

  test('breaks no command within its quotes', () => {
    const { result, events } = exampleRun();
    const app = `'./manage.py migrate && gunicorn --threads 8 shop.wsgi'`;
    const options = { width: 80, color: false, runDir, reproduce: `patroni-chaos run leader-kill --app ${app}` };
    expect(renderSummary(result, events, options)).toContain(app);
  });

  test.each([80, 72, 60, 40, 200])('no line but a path is wider than %i columns', (width) => {
    for (const run of [exampleRun(), failingRun(), abortedRun()]) {
      for (const color of [false, true]) {
        const widest = findWidest(summary(run, width, color).split('\n'));
        expect(widest).toBeLessThanOrEqual(width);
      }
    }
  });

  test('colours only when told to', () => {
    expect(summary(failingRun(), 80, false)).not.toContain(ESC);
    expect(summary(failingRun(), 80, true)).toContain(`${ESC}[31m✗`);
  });

  test('shows expected and measured of every check, and the reason of what is not a pass', () => {
    const text = summary(failingRun());
    expect(text).toMatch(/✓ leader +expected changes +measured patroni1 → patroni2/);
    expect(text).toMatch(/✗ lost-writes +expected 0 +measured 17\n {4}17 writes that patroni1 acknowledged/);
    expect(text).toMatch(/\? read-outage +expected < 5 s +measured unknown\n {4}The readers made no attempt/);
  });

  test('charts the outage as a valley between the marks of fault and first write', () => {
    const lines = summary(exampleRun()).split('\n');
    const floor = lines.find((line) => /^ +0┤/.test(line)) ?? '';
    const fault = lines.find((line) => line.includes('▲ kill patroni1 8.0 s')) ?? '';
    const back = lines.find((line) => line.includes('▲ writes back 28.7 s')) ?? '';
    expect(Math.abs(floor.indexOf('╰') - fault.indexOf('▲ kill'))).toBeLessThanOrEqual(1);
    expect(Math.abs(floor.indexOf('╯') - back.indexOf('▲ writes'))).toBeLessThanOrEqual(1);
    expect(lines.some((line) => line.includes('▲ heal 30.4 s'))).toBe(true);
  });

  test('charts the latency on a logarithmic scale, interrupted where nothing was acknowledged', () => {
    const lines = summary(exampleRun()).split('\n');
    const from = lines.findIndex((line) => line.includes('latency of the slowest'));
    const plot = lines.slice(
      from + 1,
      lines.findIndex((line, index) => index > from && line.includes('└')),
    );
    expect(plot.map((line) => /^ *(\S+ m?s)[┤┼]/.exec(line)?.[1])).toEqual([
      '10 ms',
      '5.6 ms',
      '3.2 ms',
      '1.8 ms',
      '1 ms',
    ]);
    const fault = (lines.find((line) => line.includes('▲ kill')) ?? '').indexOf('▲');
    const back = (lines.find((line) => line.includes('▲ writes back')) ?? '').indexOf('▲');
    const drawn = (from: number, to: number) =>
      plot
        .map((line) => line.slice(from, to))
        .join('')
        .trim();
    expect(drawn(fault + 1, back - 1)).toBe('');
    expect(drawn(9, fault - 1)).not.toBe('');
    expect(drawn(back + 2, 80)).not.toBe('');
  });

  test('an outage that never ended, one of zero and a run of nothing are shown without NaN', () => {
    const { result, events } = exampleRun();
    const timings = {
      ...result.timings,
      writeOutage: null,
      writeOutageMs: null,
      milestones: {},
      phases: {},
    };
    const quiet = { ...result, faults: [], timings: { ...timings, writeOutageMs: 0 } };
    for (const run of [
      { result: { ...result, timings }, events },
      { result: quiet, events },
      { result: quiet, events: [] },
      abortedRun(),
    ]) {
      expect(summary(run)).not.toMatch(/NaN|undefined|Infinity|null/);
    }
  });

  test('text from elsewhere cannot steer the terminal', () => {
    const { result, events } = exampleRun();
    const headline = `one${ESC}[2J${ESC}]0;title\u0007\ntwo`;
    expect(summary({ result: { ...result, headline }, events })).not.toContain(ESC);
  });
});
