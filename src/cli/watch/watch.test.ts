import { expect, it } from 'vitest';
import { ExitCode } from '../../core/errors.js';
import { ForecastLines, openingNotes, resultOf, watchCommand } from './watch.js';

it('takes signals from the first moment on, and no longer than it runs', async () => {
  const options = { rate: '5', readOnly: false, interval: '1min', connectTimeout: '1s', statementTimeout: '3s' };
  const before = process.listenerCount('SIGHUP');
  const watching = watchCommand({ ...options, out: 'reports', patroni: ['http://127.0.0.1:1'] });
  expect(process.listenerCount('SIGHUP')).toBe(before + 1);
  await expect(watching).rejects.toMatchObject({ code: 'REST_UNREACHABLE' });
  expect(process.listenerCount('SIGHUP')).toBe(before);
});

it('says once that it cannot see a watchdog, after what else is worth a note', () => {
  const notes = openingNotes({ notes: ['b does not answer'] }, ['GRANT pg_monitor', null, 'GRANT pg_monitor']);
  expect(notes).toEqual(['b does not answer', 'GRANT pg_monitor', expect.stringContaining('watchdog.mode')]);
});

it('a failover without a report is an error of the environment', () => {
  const passed = { verdict: 'pass', headline: 'b took over.', path: 'reports/watch/1' } as const;
  expect(resultOf('demo', [passed], 0)).toMatchObject({ exitCode: ExitCode.pass });
  const result = resultOf('demo', [passed], 1);
  expect(result.exitCode).toBe(ExitCode.environment);
  expect(result.stdout).toContain('2 failovers of demo, 1 without a report');
  expect(resultOf('demo', [{ ...passed, verdict: 'fail' }], 1).exitCode).toBe(ExitCode.violated);
});

it('prints a warning when it appears and when it is gone, though its numbers change meanwhile', async () => {
  const looks = [['2 of 9'], ['3 of 9'], []].map((texts) => ({
    text: 'if a died now: …',
    warnings: texts.map((text) => ({ about: 'route app', title: text, severity: 'no-failover' as const, text })),
  }));
  const lines: string[] = [];
  const look = () => Promise.resolve(looks.shift() ?? { text: '', warnings: [] });
  const forecast = new ForecastLines({ look }, (_mood, text) => lines.push(text));
  for (let round = 1; round <= 3; round += 1) await forecast.next();
  expect(lines.filter((line) => !line.startsWith('if'))).toEqual(['warning: 2 of 9', 'no longer: 3 of 9']);
});
