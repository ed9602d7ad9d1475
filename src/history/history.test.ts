import { appendFileSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { EnvironmentError } from '../core/errors.js';
import { packageVersion } from '../core/paths.js';
import { readHistory } from './read.js';
import { Recorder } from './recorder.js';
import { forgetSecrets, keepNames, rememberSecret } from '../core/secrets/mask.js';

let directory = '';
beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'patroni-chaos-test-'))));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const phase = (t: number) => ({ kind: 'phase', t, unc: 0, src: 'runner', phase: 'steady' }) as const;
const unexpected = (error: EnvironmentError) => {
  throw error;
};

describe('a history on disk', () => {
  it.each([
    ['a file', 2 ** 31, '2.0 GB'],
    ['a line', 2 ** 25, '16.0 MB'],
  ])('is refused with %s past its limit', async (_what, bytes, figure) => {
    const file = join(directory, 'history.ndjson');
    writeFileSync(file, '');
    truncateSync(file, bytes);
    const message = expect.stringContaining(figure) as string;
    await expect(readHistory(file)).rejects.toMatchObject({ code: 'HISTORY_TOO_LARGE', message });
  });

  it('is read back as it was recorded, numbered from 1', async () => {
    const file = join(directory, 'history.ndjson');
    const recorder = new Recorder(file, unexpected);
    recorder.record(phase(1));
    recorder.record(phase(2.0005));
    await recorder.close();
    expect(await readHistory(file)).toEqual([
      { id: 1, ...phase(1), harnessVersion: packageVersion() },
      { id: 2, ...phase(2.001) },
    ]);
  });

  it('has no secret, and neither have the events in memory, while the recorded object keeps its own', async () => {
    const file = join(directory, 'history.ndjson');
    const recorder = new Recorder(file, unexpected);
    onTestFinished(forgetSecrets);
    keepNames(['prod-db1']);
    ['Sw0rdfish', 'prod-db1', 'leftovers', 'leader'].forEach(rememberSecret);
    const items = ['the leader prod-db1 refused Sw0rdfish', 'no answer from https://a.example/?sig=abc: \u202egnp'];
    recorder.record({ kind: 'leftovers', t: 1, unc: 0, src: 'runner', items });
    await recorder.close();
    const masked = [
      'the leader prod-db1 refused [hidden]',
      'no answer from https://a.example/?sig=[hidden]: \u202egnp',
    ];
    expect(recorder.events).toMatchObject([{ kind: 'leftovers', items: masked }]);
    expect(await readHistory(file)).toEqual(recorder.events);
    expect(readFileSync(file, 'utf8')).toContain(String.raw`\u202egnp`);
    expect(items[0]).toContain('Sw0rdfish');
  });

  it('whose last line was cut off by a kill is read up to there', async () => {
    const file = join(directory, 'history.ndjson');
    writeFileSync(file, `${JSON.stringify({ id: 1, ...phase(1) })}\n`);
    appendFileSync(file, '{"id":2,"ki');
    expect(await readHistory(file)).toHaveLength(1);
  });

  it('with a broken line in the middle is refused by file and line', async () => {
    const file = join(directory, 'history.ndjson');
    const line = JSON.stringify({ id: 1, ...phase(1) });
    writeFileSync(file, `${line}\nnonsense\n${line}\n`);
    await expect(readHistory(file)).rejects.toMatchObject({
      code: 'HISTORY_INVALID',
      exitCode: 64,
      message: `${file}:2:1: expected one event of a history as JSON`,
    });
  });

  it('that cannot be written is told of once, with the cause', async () => {
    const failures: EnvironmentError[] = [];
    const recorder = new Recorder(join(directory, 'missing', 'history.ndjson'), (error) => failures.push(error));
    recorder.record(phase(1));
    await new Promise((resolve) => setTimeout(resolve, 50));
    await recorder.close();
    expect(failures.map(({ code }) => code)).toEqual(['HISTORY_WRITE']);
  });
});
