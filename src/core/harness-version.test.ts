import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { rejudgeCommand, replayCommand } from '../cli/run/replay.js';
import { reportCommand } from '../cli/run/report.js';
import { Audit } from '../audit/audit.js';
import { readInput } from '../deployment/input/input.js';
import { planAudit } from '../audit/plan/plan.js';
import { readRequest } from '../audit/input/request.js';
import { AuditStore } from '../audit/twin/store.js';
import { auditStatically, formsOf } from '../audit/testing/static-audit.js';
import { analyse } from '../commands/campaign/analyse.js';
import { renderCampaignSummary } from '../commands/campaign/report/terminal.js';
import { roundOf } from '../commands/campaign/round.js';
import { saveBaseline } from '../commands/campaign/save-baseline.js';
import { planRound } from '../commands/campaign/schedule.js';
import { CampaignStore, readCampaign } from '../commands/campaign/store.js';
import { campaignByHand, cellByHand, roundByHand } from '../commands/campaign/testing/example.js';
import { Exploration, subjectOf } from '../commands/explore/explore.js';
import { renderBugReport } from '../commands/explore/report/bug-report.js';
import { ExploreStore } from '../commands/explore/store.js';
import { storedJson, storedPath } from '../dev/released/releases.js';
import type { HistoryEvent } from '../history/events.js';
import { Recorder } from '../history/recorder.js';
import type { RunResult } from '../verdict/explain/run-result.js';
import { toMarkdown } from '../verdict/report/document/markdown.js';
import { matrixJson, suiteMatrix } from '../verdict/report/suite-matrix/matrix.js';
import { matrixPage } from '../verdict/report/suite-matrix/page.js';
import { renderMatrixText } from '../verdict/report/suite-matrix/terminal.js';
import { upgradeResult } from '../verdict/report/upgrade-result.js';
import type { VersionStamp } from './harness-version.js';
import { packageVersion } from './paths.js';

const RELEASE = 'c176e661';
const VERSION = packageVersion();
const OWN = `patroni-chaos ${VERSION}`;
const OF_OLD_RUNS = `${OWN} (recorded by a release before 0.9.0)`;
const PROPERTY = `<property name="harnessVersion" value="${VERSION}"/>`;
const OLD_RUN = upgradeResult(storedJson(RELEASE, 'run.json') as RunResult);

const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

function parseStamp(json: string): VersionStamp {
  const { harnessVersion, recordedBy } = JSON.parse(json) as VersionStamp;
  return { harnessVersion, recordedBy };
}

function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'version-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function unpackRun(run: string): string {
  for (const file of ['scenario.yaml', 'run.json']) cpSync(storedPath(RELEASE, file), join(run, file));
  writeFileSync(join(run, 'history.ndjson'), gunzipSync(readFileSync(storedPath(RELEASE, 'history.ndjson.gz'))));
  return run;
}

function unpackCommand(name: string): string {
  const path = makeFolder();
  cpSync(storedPath(RELEASE, name), path, { recursive: true });
  const stored = storedJson(RELEASE, `${name}/request.json`) as object;
  writeFileSync(join(path, 'request.json'), JSON.stringify({ ...stored, directory: process.cwd() }));
  return path;
}

it('a history names its release once, and so does each report of the run', async () => {
  const run = unpackRun(makeFolder());
  const lines = read(run, 'history.ndjson').trim().split('\n');
  rmSync(join(run, 'history.ndjson'));
  const recorder = new Recorder(join(run, 'history.ndjson'), () => undefined);
  for (const line of lines) recorder.record(JSON.parse(line) as HistoryEvent);
  await recorder.close();
  expect(read(run, 'history.ndjson').match(/"harnessVersion":"[^"]*"/g)).toEqual([`"harnessVersion":"${VERSION}"`]);
  await rejudgeCommand(run);
  expect(parseStamp(read(run, 'run.json'))).toEqual({ harnessVersion: VERSION });
  for (const page of ['report.html', 'report.md']) expect(read(run, page)).toContain(OWN);
  expect(read(run, 'junit.xml')).toContain(PROPERTY);
  expect((await replayCommand(run, { verbose: true })).stdout.replace(/\s+/g, ' ')).toContain(OWN);
});

it('an old run that is judged again is not attributed to this release', async () => {
  const run = unpackRun(makeFolder());
  const { stdout } = await replayCommand(run, { json: true });
  expect(parseStamp(stdout)).toEqual({ harnessVersion: VERSION, recordedBy: [null] });
  await rejudgeCommand(run);
  for (const page of ['report.html', 'report.md']) expect(read(run, page)).toContain(OF_OLD_RUNS);
  expect(read(run, 'junit.xml')).toContain('<property name="recordedBy" value="unknown"/>');
});

it('an index leaves an old run as it is, and says that it is old', async () => {
  const reports = makeFolder();
  const run = unpackRun(join(reports, 'small', 'one'));
  await reportCommand([reports], {});
  for (const page of ['index.html', 'index.md']) expect(read(reports, page)).toContain(OF_OLD_RUNS);
  expect(parseStamp(read(run, 'run.json'))).toEqual({});
});

it('a matrix names the releases that recorded its runs, not those that judged them', () => {
  const result = { ...OLD_RUN, harnessVersion: '1.1.0', recordedBy: ['1.0.0'] };
  const matrix = suiteMatrix([{ suite: 'trixie', runs: [{ path: 'one', hasReport: true, result }] }], '1.2.0');
  expect(matrixJson(matrix)).toMatchObject({ harnessVersion: '1.2.0', recordedBy: ['1.0.0'] });
  for (const text of [toMarkdown(matrixPage(matrix)), renderMatrixText(matrix, { width: 80, color: false })])
    expect(text).toContain('patroni-chaos 1.2.0 (recorded by 1.0.0)');
});

it('a resumed campaign and its baseline keep the release of each round', async () => {
  const rest = { stack: 1, directory: 'rounds/02', loopOffsetMs: 0, sinceLoopMs: null };
  const added = roundOf(planRound({ seed: 1 }, 2), { ...OLD_RUN, harnessVersion: VERSION }, rest);
  const result = analyse(campaignByHand([cellByHand([roundByHand(1, 20_000), added])]));
  const store = new CampaignStore(makeFolder(), 'leader-kill');
  await store.write(result);
  await saveBaseline(store.file('baseline.json'), result);
  for (const file of ['campaign.json', 'baseline.json']) {
    const stored = await readCampaign(store.file(file));
    expect(stored).toMatchObject({ harnessVersion: VERSION, recordedBy: [null, VERSION] });
    expect(stored.cells[0]?.rounds.map(({ harnessVersion }) => harnessVersion)).toEqual([undefined, VERSION]);
  }
  const summary = renderCampaignSummary(result, { width: 400, color: false, directory: store.path });
  for (const text of [read(store.file('report.html')), read(store.file('report.md')), summary])
    expect(text).toContain(`${OWN} (recorded by a release before 0.9.0 and ${VERSION})`);
  expect(analyse({ ...result, cells: [cellByHand([added])] })).not.toHaveProperty('recordedBy');
});

it('each form of an audit names the release', async () => {
  const result = await auditStatically({});
  expect(parseStamp(JSON.stringify(result))).toEqual({ harnessVersion: VERSION });
  for (const form of formsOf(result))
    expect(form.replace(/\s+/g, ' ')).toContain(form.startsWith('<?xml') ? PROPERTY : OWN);
});

it('a resumed audit says that its runs are old, also in the runbook', async () => {
  const path = unpackCommand('audit');
  const request = { ...(await readRequest(path)), patroni: [join(path, 'patroni.yml')] };
  const plan = await planAudit(await readInput(request), request, request.drills);
  rmSync(join(path, 'stack.yaml'));
  const run = join(path, 'runs', 'dcs-lost');
  mkdirSync(run, { recursive: true });
  cpSync(join(path, 'run.json'), join(unpackRun(run), 'run.json'));
  const audit = new Audit(plan, request, AuditStore.open(path), (_how, _context, use) =>
    use({ runAll: () => Promise.reject(new Error('no engine')) }),
  );
  const quiet = (): void => undefined;
  const context = { signal: new AbortController().signal, log: quiet };
  const listener = { onPlan: quiet, onStage: quiet, onRun: quiet };
  await expect(audit.run({ isStatic: false, execution: {} }, () => context, listener)).rejects.toThrow('no engine');
  await audit.write();
  expect(parseStamp(read(path, 'audit.json'))).toEqual({ harnessVersion: VERSION, recordedBy: [null] });
  expect(parseStamp(read(path, 'request.json'))).toEqual({ harnessVersion: VERSION });
  for (const page of ['report.html', 'runbook.md']) expect(read(path, page)).toContain(OF_OLD_RUNS);
});

it('a resumed search says that its runs are old', async () => {
  const store = await ExploreStore.open(unpackCommand('explore'), {});
  await new Exploration(await subjectOf(store.request), store).write();
  expect(parseStamp(read(store.path, 'explore.json'))).toEqual({ harnessVersion: VERSION, recordedBy: [null] });
  for (const page of ['report.html', 'report.md']) expect(read(store.path, page)).toContain(OF_OLD_RUNS);
});

it('a bug report names the release of its run', async () => {
  const result = { ...OLD_RUN, harnessVersion: '1.0.0' };
  const shown = { result, directory: makeFolder(), check: 'convergence', tally: { failed: 1, passed: 0 }, text: '' };
  expect(await renderBugReport(shown)).toContain('patroni-chaos 1.0.0');
});
