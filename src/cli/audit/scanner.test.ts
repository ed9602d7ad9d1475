import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ajv from 'ajv-draft-04';
import formats from 'ajv-formats';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { AuditResult, Finding, Observation } from '../../audit/result.js';
import { unacceptedIn } from '../../audit/input/acceptance.js';
import { renderSarif } from '../../audit/report/sarif.js';
import { PLANTS, SECRET, writeCluster } from '../../audit/testing/plants.js';
import { program } from '../program.js';
import type { CommandResult } from '../scenarios/list.js';
import { auditCommand } from './audit.js';
import { formatFileList } from './file-list.js';

interface Result {
  ruleId: string;
  ruleIndex: number;
  level: string;
  message: { text: string };
  locations: { physicalLocation: { artifactLocation: { uri: string }; region: { startLine: number } } }[];
  partialFingerprints: object;
  suppressions: object[];
}

const load = createRequire(import.meta.url);
// One of the schema's patterns is not valid in Unicode mode.
const isSarif = formats
  .default(new ajv.default({ strict: false, unicodeRegExp: false }))
  .compile(load('@microsoft/jest-sarif/lib/schemas/sarif-2.1.0-rtm.5.json') as object);

/** The results of a log that the schema accepts. */
function resultsIn(text: string): Result[] {
  const log = JSON.parse(text) as { runs: [{ results: Result[]; tool: { driver: { rules: { id: string }[] } } }] };
  expect([isSarif(log), isSarif.errors]).toEqual([true, null]);
  const [{ results, tool }] = log.runs;
  expect(results.map(({ ruleIndex }) => tool.driver.rules[ruleIndex]?.id)).toEqual(results.map(({ ruleId }) => ruleId));
  return results;
}

function placeOf({ locations }: Result): string {
  return locations.map(({ physicalLocation: at }) => `${at.artifactLocation.uri}:${at.region.startLine}`).join();
}

/** A repository whose cluster is asynchronous, which `--rpo` rules out, and whose HAProxy keeps sessions. */
function repository() {
  const root = mkdtempSync(join(tmpdir(), 'scanner-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [folder, out, sarif] = [join(root, 'our cluster'), join(root, 'reports'), join(root, 'new/audit.sarif')];
  for (const path of [folder, join(root, '.git')]) mkdirSync(path);
  const files = writeCluster(
    folder,
    PLANTS.find(({ rule }) => rule === 'asynchronous'),
  );
  const edit = (path: string, change: (text: string) => string) =>
    writeFileSync(path, change(readFileSync(path, 'utf8')));
  edit(files.haproxy, (text) => text.replaceAll(' on-marked-down shutdown-sessions', ''));
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const call = async (...args: string[]): Promise<CommandResult> => {
    let result: CommandResult = { exitCode: 3, stdout: '' };
    await program((one) => (result = one)).parseAsync(args, { from: 'user' });
    return result;
  };
  const audit = (...args: string[]) => call('audit', root, '--static', '--out', out, ...args);
  const latest = join(out, 'audit/latest');
  return {
    ...files,
    root,
    folder,
    sarif,
    latest,
    edit,
    call,
    audit,
    stderr: () => stderr.mock.calls.map(([text]) => text).join(''),
  };
}

const resultOf = ({ stdout }: CommandResult): AuditResult => JSON.parse(stdout) as AuditResult;

describe('audit FOLDER', () => {
  it('says what it took, gives the result of the options, and can be resumed beside its own reports', async () => {
    const { root, patroni, haproxy, latest, call, audit, stderr } = repository();
    const byFolder = resultOf(await audit('--json'));
    expect(stderr()).toMatch(
      /^Took\n {2}Patroni .*db1\.yml,[^]*\n {2}HAProxy .*haproxy\.cfg\n[^]*HAProxy has not checked .*\n/,
    );
    const resumed = resultOf(await auditCommand(undefined, { resume: latest, out: '', static: true, json: true }));
    expect(resumed.files).toEqual(byFolder.files);
    await expect(call('audit', root, '--resume', root)).rejects.toThrow('expected --resume without');
    const options = [...patroni.flatMap((path) => ['--patroni', path]), '--haproxy', haproxy];
    const byOptions = resultOf(await call('audit', ...options, '--static', '--json', '--out', join(root, 'reports')));
    expect([byFolder.warnings, byFolder.files]).toEqual([byOptions.warnings, byOptions.files]);
    expect(byFolder.warnings).toHaveLength(1);
  });

  it('patches the copies of a haproxy.cfg too', async () => {
    const { root, haproxy, latest, audit } = repository();
    const copy = join(root, 'lb2.cfg');
    writeFileSync(copy, `# The second proxy\n${readFileSync(haproxy, 'utf8')}`);
    await audit('--rto', '45s');
    execFileSync('patch', ['-p1', '-d', root, '-i', join(latest, 'audit.patch')]);
    expect(readFileSync(copy, 'utf8')).toContain('shutdown-sessions');
    expect(readFileSync(copy, 'utf8')).toBe(`# The second proxy\n${readFileSync(haproxy, 'utf8')}`);
  });

  it('keeps the list short and its paths whole', () => {
    const long = `${'deep/'.repeat(20)}db1.yml`;
    const left = Array.from({ length: 500 }, (_none, index) => ({ path: `${index}\u001b.j2`, why: 'a template' }));
    const files = { taken: [{ path: long, kind: 'patroni' as const }], left, others: 9000, kindsNotGiven: [] };
    expect(formatFileList(files, 80).split('\n')).toEqual([
      ...['Took', `  Patroni      ${long}`, 'Left', '  a template:'],
      ...['    0?.j2, 1?.j2, 2?.j2, and 497 more', '  9000 other files', ''],
    ]);
    expect(formatFileList(files, 80, true)).toContain('499?.j2');
  });
});

describe('--sarif', () => {
  it('puts each warning on its line in the repository, and knows it again when lines have moved', async () => {
    const { haproxy, sarif, edit, audit } = repository();
    const { warnings } = resultOf(await audit('--json', '--rpo', '0', '--sarif', sarif));
    const first = resultsIn(readFileSync(sarif, 'utf8'));
    expect(readFileSync(sarif, 'utf8')).not.toContain(SECRET);
    expect(first.map(({ ruleId, level }) => `${ruleId} ${level}`)).toEqual([
      'asynchronous error',
      'no-shutdown-sessions warning',
    ]);
    expect(first.map(placeOf)).toEqual(warnings.map(({ at }) => at?.replace(/.*our cluster/, 'our%20cluster')));
    expect(first[0]?.message.text).toMatch(/Fix: .*synchronous_mode: true[^]*Needs: [^]*Cost: /);

    edit(haproxy, (text) => `# One more line\n${text}`);
    await audit('--rpo', '0', '--sarif', sarif, '--accept', 'asynchronous=we replay {orders}');
    const [moved, accepted] = resultsIn(readFileSync(sarif, 'utf8'));
    expect(moved?.locations).not.toEqual(first[1]?.locations);
    expect([accepted?.partialFingerprints, moved?.partialFingerprints]).toEqual(
      first.map((one) => one.partialFingerprints),
    );
    expect(accepted).toMatchObject({ level: 'note', suppressions: [{ justification: 'we replay {orders}' }] });
    expect(accepted?.message.text).toContain('we replay {{orders}}');
  });

  it('has findings, and gives a file to what has no line', async () => {
    const result = resultOf(await repository().audit('--json', '--rpo', '0'));
    const [cause, other] = result.warnings.map((one) => ({ ...one, at: null }));
    const harm = { kind: 'loss', when: 'The host dies', text: 'writes were lost', misses: 'rpo' } as Observation;
    const finding: Finding = { harm, others: [], isUnreachable: false };
    const findings = [{ ...finding, ...(cause && { cause }) }, finding];
    const drilled = { ...result, findings, warnings: other ? [other, other] : [] };
    const results = resultsIn(renderSarif(drilled));
    expect(results.map(({ ruleId }) => ruleId).slice(0, 2)).toEqual(['asynchronous', 'finding/loss']);
    expect(new Set(results.map(placeOf))).toEqual(new Set(['our%20cluster/db1.yml:1']));
    expect(new Set(results.map((one) => JSON.stringify(one.partialFingerprints))).size).toBe(4);
    const ofUrl = resultsIn(renderSarif({ ...drilled, files: undefined, subject: 'http://db1:8008' }));
    expect(ofUrl.map(placeOf)[0]).toBe('http%3A%2F%2Fdb1%3A8008:1');
    expect(unacceptedIn(drilled, 'advice')).toEqual(['asynchronous', 'no-shutdown-sessions']);
  });

  it('is checked against a schema that refuses a wrong log', () => {
    const results = [{ message: { text: '' }, level: 'fatal' }];
    expect(isSarif({ version: '2.1.0', runs: [{ tool: { driver: { name: '' } }, results }] })).toBe(false);
  });
});

it('--fail-on fails for a warning that is that grave or graver, unless it is accepted', async () => {
  const { audit } = repository();
  const failed = await audit('--fail-on', 'advice');
  expect(failed.stdout).toContain('--fail-on advice fails the command. Fix or accept: no-shutdown-sessions.');
  const others = [
    await audit('--fail-on', 'outage'),
    await audit('--fail-on', 'no-failover'),
    await audit('--fail-on', 'outage', '--accept', 'no-shutdown-sessions=ours'),
  ];
  expect([failed, ...others].map(({ exitCode }) => exitCode)).toEqual([1, 1, 0, 0]);
});
