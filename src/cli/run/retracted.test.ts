import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { ExitCode } from '../../core/errors.js';
import { packageRoot } from '../../core/paths.js';
import { applyRetraction } from '../../verdict/report/retracted.js';
import { exampleRun } from '../../verdict/report/testing/example.js';
import { replayCommand } from './replay.js';
import { reportCommand } from './report.js';

/** Copies files that 0.15.0 has stored with `--rto`. */
function copyReleased(...paths: string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'retracted-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const path of paths)
    cpSync(join(packageRoot(), 'src/dev/released/806aae7a', path), join(folder, path.replace(/.*\//, '')));
  return folder;
}

it('counts a retracted campaign as inconclusive in the report of its own folder', async () => {
  const folder = copyReleased('campaign.json', 'scenario.yaml');
  const { exitCode, stdout } = await reportCommand([folder], {});
  expect(exitCode).toBe(ExitCode.inconclusive);
  for (const text of [stdout, readFileSync(join(folder, 'report.html'), 'utf8')]) expect(text).toContain('retracted');
});

it('counts a retracted run as inconclusive in replay, in its report and in the index', async () => {
  const folder = copyReleased('limits/scenario.yaml', 'limits/history.ndjson.gz');
  writeFileSync(join(folder, 'history.ndjson'), gunzipSync(readFileSync(join(folder, 'history.ndjson.gz'))));
  const retracted = { verdict: 'inconclusive', isRetracted: true };
  expect(JSON.parse((await replayCommand(folder, { json: true })).stdout)).toMatchObject(retracted);
  expect((await replayCommand(folder, {})).stdout.match(/Repeat this run/g)).toHaveLength(1);
  expect((await reportCommand([folder], {})).exitCode).toBe(ExitCode.inconclusive);
  expect(JSON.parse(readFileSync(join(folder, 'run.json'), 'utf8'))).toMatchObject(retracted);
  expect((await reportCommand([folder], { out: folder })).stdout).toContain('retracted');
});

it.each([
  ['patroni3 tags.nofailover', 'true', 'inconclusive'],
  ['patroni3 tags.nofailover', 'false', 'pass'],
  ['db3 tags.nofailover', 'true', 'pass'],
])('counts a pass of 0.17.0 on db1 with %s %s as %s', (name, value, verdict) => {
  const { result } = exampleRun();
  const changes = { recordedBy: ['0.17.0'], leader: { before: 'db1', after: 'db2' }, settings: { [name]: value } };
  expect(applyRetraction({ ...result, ...changes }).verdict).toBe(verdict);
});
