import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { CheckVerdict } from '../verdict/checks/result.js';
import type { Objectives } from '../rules/rule.js';
import type { Executor } from '../run/jobs/job.js';
import { Audit } from './audit.js';
import { Knowledge } from './findings/knowledge.js';
import { readInput } from '../deployment/input/input.js';
import { planAudit } from './plan/plan.js';
import { AuditStore } from './twin/store.js';
import { carryOut, type Shown as Seen } from './testing/runs.js';
import { all, drop, writeWithUnit, type Change } from '../rules/testing/sample.js';
import { chooseAllFixes } from './testing/static-audit.js';

interface Later {
  /** On the changed twin. */
  after?: Seen | ((name: string, round: number) => Seen);
  rehearsal?: Seen;
  store?: AuditStore;
  /** Audits this variation of the sample instead. */
  sample?: Change;
  accepted?: Record<string, string>;
}

/**
 * Audits Patroni's defaults, with made-up runs, as if the list of failures had only these drills.
 * `batches`: the runs that were started together.
 */
async function audit(drills: string, objectives: Objectives, before: NonNullable<Later['after']>, later: Later = {}) {
  const { after = before, rehearsal = { downMs: 0 }, sample } = later;
  const changes = new Set<string>();
  const request = { ...objectives, accepted: later.accepted, seed: 1, startedAt: '2026-01-01T00:00:00.000Z' };
  const store = later.store ?? (await AuditStore.create(mkdtempSync(join(tmpdir(), 'audit-')), request));
  const batches: string[][] = [];
  const announced: number[][] = [];
  const executor: Executor = {
    runAll: async (jobs, { onEnd }) => {
      batches.push([]);
      for (const job of jobs) {
        const { name, change } = job.scenario;
        const seen = name === 'rehearsal' ? rehearsal : change ? after : before;
        if (change && name !== 'rehearsal') changes.add(JSON.stringify(change.operations));
        const shown = typeof seen === 'function' ? seen(name, changes.size) : seen;
        batches.at(-1)?.push(change && name !== 'rehearsal' ? `${name} changed` : name);
        const downMs = shown.downMs ?? 30_000;
        // The timers explain a long outage, unless the test has given it another reason.
        const ttlMs = downMs > 30_000 && !shown.isBusy && !shown.spoil && !shown.untilHeal ? downMs - 2500 : 20_000;
        await onEnd(job, await carryOut(job, { downMs, ttlMs, ...shown }));
      }
    },
  };
  const files = sample ? writeWithUnit(mkdtempSync(join(tmpdir(), 'audit-')), { change: sample }) : {};
  const plan = { ...(await planAudit(await readInput(files), objectives, drills)), leftOut: [] };
  const one = new Audit(chooseAllFixes(plan), request, store, (_options, _context, use) => use(executor));
  const quiet = () => undefined;
  const context = { signal: new AbortController().signal, log: quiet };
  await one.run({ isStatic: false, execution: { workers: 2 } }, () => context, {
    onPlan: quiet,
    onStage: (_stage, runs) => announced.push([runs.count, ...(runs.later ?? [])]),
    onRun: quiet,
  });
  const page = await one.write();
  const read = (file: string) => readFileSync(join(store.path, file), 'utf8');
  return { ...page, batches, announced, store, read, fixes: page.runbook?.fixes.map(({ rule }) => rule) ?? [] };
}

it('an accepted warning whose harm a drill shows still misses the objective, and its fix is not made', async () => {
  const accepted = { 'slow-failover': 'we keep the defaults' };
  const page = await audit('leader-kill', { rtoMs: 30_000 }, { downMs: 45_000 }, { accepted });
  expect(page).toMatchObject({ verdict: 'fail', unmatchedAcceptances: [] });
  expect(page.findings).toMatchObject([
    { cause: { rule: 'slow-failover', accepted: 'we keep the defaults', fix: { status: 'not-tried' } } },
  ]);
  expect(page.fixes).not.toContain('slow-failover');
  for (const file of ['report.md', 'junit.xml']) expect(page.read(file)).toContain('we keep the defaults');
});

describe('a fix for an outage beyond the objective', () => {
  // The fault is aimed, so the spread is 1 s, although loop_wait is 10 s.
  it.for([
    { afterMs: 24_000, status: 'proven', isKept: true },
    { afterMs: 31_000, status: 'helps', isKept: true },
    { afterMs: 43_000, status: 'helps', isKept: true },
    { afterMs: 44_500, status: 'within-spread', isKept: false },
    { afterMs: 46_000, status: 'no-help', isKept: false },
  ])('is $status from 45 s to $afterMs ms', async ({ afterMs, status, isKept }) => {
    const page = await audit('leader-kill', { rtoMs: 30_000 }, { downMs: 45_000 }, { after: { downMs: afterMs } });
    expect(page.findings).toMatchObject([{ cause: { rule: 'slow-failover', fix: { status } } }]);
    expect(page.fixes.includes('slow-failover')).toBe(isKept);
    const round = ['rehearsal', 'leader-kill changed'];
    expect(page.batches.flat()).toEqual(['leader-kill', ...round, ...(isKept ? [] : ['rehearsal'])]);
    expect(page.runbook?.remaining).toHaveLength(status === 'proven' ? 0 : 1);
    expect(page.verdict).toBe('fail');
  });

  it('is not claimed within the spread, even where it meets the objective', async () => {
    const { findings } = await audit(
      'leader-kill',
      { rtoMs: 30_000 },
      { downMs: 30_400 },
      { after: { downMs: 29_600 } },
    );
    expect(findings[0]?.cause?.fix?.status).toBe('within-spread');
  });

  const TWO_DRILLS = 'leader-kill,leader-diverged';
  const LIMITS = { rtoMs: 30_000, rpoMs: 0 };
  const withDefaults = (name: string): Seen =>
    name === 'leader-kill' ? { downMs: 32_300 } : { downMs: 28_000, lost: 43 };

  it('is kept with a gain of less than loop_wait, beside that for lost writes', async () => {
    const page = await audit(TWO_DRILLS, LIMITS, withDefaults, { after: { downMs: 22_400 } });
    expect(page.fixes).toEqual(expect.arrayContaining(['slow-failover', 'asynchronous']));
  });

  it.for([
    { afterMs: 32_200, isKept: true },
    { afterMs: 36_000, isKept: false },
  ])('is not blamed for what a dead leader costs without it: $afterMs ms', async ({ afterMs, isKept }) => {
    const after = (name: string): Seen => ({ downMs: name === 'leader-kill' ? 32_300 : afterMs });
    const accepted = { 'slow-failover': 'we keep the timers' };
    const page = await audit(TWO_DRILLS, LIMITS, withDefaults, { after, accepted });
    expect(page.fixes.includes('asynchronous')).toBe(isKept);
  });

  it('is not blamed for an outage that crosses the limit by chance', async () => {
    const later = { after: { downMs: 30_300 }, accepted: { 'slow-failover': 'we keep the timers' } };
    const page = await audit('leader-diverged', LIMITS, { downMs: 29_700, lost: 43 }, later);
    expect(page.fixes).toContain('asynchronous');
  });

  it('is not recommended where it does graver harm', async () => {
    const after = { downMs: 5000, lost: 3 };
    const ofLeader = { unc: 0, src: 'test', node: 'patroni1' };
    const spoil: NonNullable<Seen['spoil']> = (history) =>
      history
        .add({ kind: 'database', t: 5000, ...ofLeader, bytes: 2 ** 30, redoLsn: '0/1000000', maxWalSize: '1GB' })
        .add({ kind: 'recovery-log', t: 8000, ...ofLeader, line: 'database system was interrupted' })
        .add({ kind: 'recovery-log', t: 9000, ...ofLeader, line: 'redo starts at 0/1000000' })
        .add({ kind: 'recovery-log', t: 60_000, ...ofLeader, line: 'redo done at 0/41000000' })
        .add({ kind: 'recovery-log', t: 61_000, ...ofLeader, line: 'database system is ready to accept connections' });
    const page = await audit('postmaster-kill', { rtoMs: 45_000, rpoMs: 0 }, { downMs: 60_000, spoil }, { after });
    expect(page.findings[0]?.cause?.fix).toMatchObject({
      status: 'no-help',
      cost: expect.stringContaining('3 writes') as string,
    });
    expect(page.fixes).not.toContain('slow-crash-recovery');
  });
});

describe('a fix must not break what passed:', () => {
  const sample = all(drop('failsafe_mode'), drop('synchronous_mode_strict'));
  const drills = 'etcd-quorum-loss,leader-network-loss,leader-kill,replica-kill';
  const objectives = { rtoMs: 45_000, rpoMs: 0 };
  const sound = { downMs: 1000 };
  const lacksFailsafe = (name: string): Seen =>
    name === 'etcd-quorum-loss' ? { downMs: 60_000, untilHeal: true } : sound;
  const changed = (batches: string[][]) => batches.flat().filter((name) => name.endsWith('changed'));

  it('a setting bears on some of the drills', async () => {
    const files = writeWithUnit(mkdtempSync(join(tmpdir(), 'audit-')), { change: drop('failsafe_mode') });
    const known = new Knowledge(chooseAllFixes(await planAudit(await readInput(files), objectives, '*')));
    const repeated = known.drillsToRepeat(await known.change()).map(({ name }) => name);
    const names = ['etcd-quorum-loss', 'etcd-leader-loss', 'leader-etcd-cut', 'dcs-returns-to-replicas'];
    expect(repeated.toSorted()).toEqual([...names, 'leader-network-loss', 'short-cut', 'short-dcs-stall'].toSorted());
  });

  it('those run again, and the rehearsal does not wait for the first', async () => {
    const { batches, announced } = await audit(drills, objectives, lacksFailsafe, {
      sample: drop('failsafe_mode'),
      after: sound,
    });
    expect(announced[0]).toEqual(batches.map(({ length }) => length));
    expect(batches[0]?.at(-1)).toBe('rehearsal');
    expect(batches[1]?.toSorted()).toEqual(['etcd-quorum-loss changed', 'leader-network-loss changed']);
  });

  it('each objective is shown before and after', async () => {
    const page = await audit(drills, objectives, lacksFailsafe, { sample, after: sound });
    expect(page.objectives.map(({ state, after }) => `${state} ${after?.state}`)).toEqual([
      'missed met',
      ...['met met', 'met met', 'met met'],
    ]);
    for (const file of ['report.md', 'runbook.md'])
      expect(page.read(file)).toMatch(
        /RTO 45 s +\|.*missed.*etcd-quorum-loss +\|.*met.*\n.*RPO 0.*but for cancelled commits/,
      );
    expect(page.verdict).toBe('fail');
  });

  it('one that makes a drill miss an objective is taken out, and the others stay', async () => {
    const after = (name: string, round: number) =>
      round === 1 && name === 'replica-kill' ? { downMs: 50_000 } : sound;
    const page = await audit(drills, objectives, lacksFailsafe, { sample, after });
    expect(page.fixes).toEqual(['no-failsafe']);
    expect(page.remedies.editConfig).not.toContain('strict');
    expect(page.warnings).toMatchObject([
      { rule: 'not-strict', fix: { status: 'no-help', breaks: { drill: 'replica-kill' } } },
    ]);
    expect(page.read('report.md')).toContain('replica-kill got worse (writes were down for 50.0 s)');
    expect(changed(page.batches).filter((name) => name.startsWith('etcd-quorum-loss'))).toHaveLength(2);
  });

  it('so is a proven one', async () => {
    const after = (name: string) => (name === 'leader-network-loss' ? { ...sound, stale: 3 } : sound);
    const page = await audit(drills, objectives, lacksFailsafe, { sample: drop('failsafe_mode'), after });
    expect([page.runbook, page.findings[0]?.cause?.fix?.status]).toEqual([undefined, 'no-help']);
  });

  it('an objective whose drill has no result afterwards is undecided there', async () => {
    const after = (name: string): Seen =>
      name === 'leader-kill' ? { ...sound, checks: { 'lost-writes': 'inconclusive' } } : sound;
    const { objectives: judged } = await audit(drills, objectives, lacksFailsafe, { sample, after });
    expect(judged[1]).toMatchObject({ name: 'rpo', state: 'met', after: { state: 'unknown' } });
  });
});

const check = (name: string, verdict: CheckVerdict) => ({ [name]: verdict });

describe('a rehearsal', () => {
  const rehearse = (rehearsal: Seen) =>
    audit('etcd-quorum-loss', { rtoMs: 45_000 }, { untilHeal: true }, { rehearsal, after: { downMs: 0 } });

  it('tells what the change cost, and which fixes no drill has asked for', async () => {
    const { read, runbook } = await rehearse({ downMs: 50_000 });
    for (const file of ['report.html', 'report.md', 'runbook.md'])
      expect(read(file)).toMatch(/cost 50.0 s of write outage.*beyond your RTO/);
    expect(runbook?.fixes.filter(({ isConfirmed }) => isConfirmed)).toMatchObject([{ rule: 'no-failsafe' }]);
    expect(read('runbook.md')).toContain('no drill has shown a need');
  });

  it.for(['steps', 'leader', 'lost-writes'])('that fails in %s is not recommended anywhere', async (name) => {
    const { read, remedies, batches, findings } = await rehearse({ checks: check(name, 'fail') });
    for (const file of ['report.html', 'report.md', 'runbook.md', 'junit.xml'])
      expect(read(file)).toContain('Do not follow the runbook');
    expect(remedies.editConfig).toBeNull();
    expect(findings[0]?.cause?.fix?.status).toBe('not-tried');
    expect(batches.flat()).toEqual(['etcd-quorum-loss', 'rehearsal']);
  });

  it('fails too where its change fails on the twin of a later drill', async () => {
    const after = { brokenOff: 'error', isEarly: true, errorCode: 'CHANGE_FAILED' } as const;
    const { runbook } = await audit('etcd-quorum-loss', { rtoMs: 45_000 }, { untilHeal: true }, { after });
    expect(runbook).toMatchObject({ status: 'failed', reason: 'on the twin for etcd-quorum-loss: No login.' });
  });

  it('without a result proves nothing', async () => {
    expect((await rehearse({ checks: check('lost-writes', 'inconclusive') })).runbook?.status).toBe('not-tried');
  });
});

describe('a drill without a result', () => {
  it('stays an error on an idle machine', async () => {
    const { batches, verdict } = await audit('leader-kill', {}, { brokenOff: 'error' });
    expect([batches.flat(), verdict]).toEqual([['leader-kill', 'rehearsal'], 'error']);
  });

  it('hides no versions, and is the only one to run when the audit is resumed', async () => {
    const { store } = await audit('etcd-quorum-loss', {}, { downMs: 0 });
    const open = await audit(
      'leader-kill,etcd-quorum-loss',
      {},
      { brokenOff: 'inconclusive', isEarly: true },
      { store },
    );
    expect(open.versions).toMatchObject({ patroni: '4.0.4' });
    expect((await audit('leader-kill,etcd-quorum-loss', {}, {}, { store })).batches).toEqual([['leader-kill']]);
  });

  it('is not followed by more than one other where the twin forms no cluster', async () => {
    const noCluster = {
      primaries: [],
      problems: [{ node: 'patroni2', text: 'it cannot log in', logLine: 'no entry' }],
    };
    const { batches, runbook, state, drills } = await audit('*', {}, { noCluster });
    expect([batches.flat().length, state, drills.at(-1)?.state]).toEqual([2, 'complete', 'skipped']);
    expect(runbook).toMatchObject({ status: 'not-tried', reason: 'the twin forms no cluster' });
  });
});

describe('every run is kept, and counts:', () => {
  const sample = all();
  const strict = { rtoMs: 45_000, rpoMs: 0 };
  const sound = { downMs: 1000 };

  it('stale writes on a busy machine stand, although the repeat has none', async () => {
    const slow = { downMs: 50_000, stale: 121, isBusy: true, brokenOff: 'error' as const };
    const first = (name: string): Seen => (name === 'patroni-freeze' ? slow : sound);
    const drills = 'leader-kill,patroni-freeze,replica-kill';
    const { store } = await audit(drills, strict, first, { sample });
    const page = await audit(drills, strict, sound, { sample, store });
    expect(page.batches).toEqual([['patroni-freeze']]);
    expect(page.objectives.map(({ state }) => state)).toEqual(['met', 'met', 'missed', 'met']);
    expect(page.drills.find(({ name }) => name === 'patroni-freeze')).toMatchObject({
      state: 'harm',
      run: 'runs/patroni-freeze',
      runs: [{ verdict: 'fail' }, { run: 'runs/patroni-freeze--2', verdict: 'pass' }],
    });
    for (const run of ['patroni-freeze', 'patroni-freeze--2'])
      expect(existsSync(join(page.store.path, 'runs', run, 'run.json'))).toBe(true);
    expect(page.read('report.md')).toContain('runs/patroni-freeze--2/report.html');
  });

  it('so do those of a run that was killed, when the audit is resumed', async () => {
    const { store } = await audit('leader-kill', strict, { stale: 7, brokenOff: 'killed' }, { sample });
    rmSync(join(store.path, 'runs/leader-kill/run.json'));
    const page = await audit('leader-kill', strict, sound, { sample, store });
    expect(page.batches).toEqual([['leader-kill']]);
    expect(page).toMatchObject({ verdict: 'fail', findings: [{ harm: { value: 7, run: 'runs/leader-kill' } }] });
    expect(page.read('runs/leader-kill/report.md')).toContain('FAIL');
  });
});

describe('objectives', () => {
  it('stay undecided by a split-brain that rests on an unknown watchdog, and the page says so', async () => {
    const { verdict, read } = await audit('patroni-freeze', {}, { stale: 40 });
    expect(verdict).toBe('inconclusive');
    expect(read('report.md')).toContain('whether the hosts have a watchdog');
  });

  it.for([['leader-kill', 10_000, { downMs: 35_000 }]] as const)(
    'that no setting reaches are called so: %s',
    async ([name, rtoMs, seen]) => {
      expect((await audit(name, { rtoMs }, seen)).findings).toMatchObject([{ isUnreachable: true }]);
    },
  );

  it('are neither met nor missed by an outage that a busy machine may explain', async () => {
    const { verdict, findings } = await audit('leader-kill', { rtoMs: 45_000 }, { downMs: 60_000, isBusy: true });
    expect([verdict, findings]).toEqual(['inconclusive', []]);
  });
});

it('a busy machine does not reject a fix whose gain it may have hidden', async () => {
  const spoil: Seen['spoil'] = (history) => history.machine({ from: 1000, to: 60_000 });
  const page = await audit(
    'leader-kill',
    { rtoMs: 30_000 },
    { downMs: 45_000 },
    { after: { downMs: 45_000, ttlMs: 42_500, spoil } },
  );
  expect([page.findings[0]?.cause?.fix?.status, page.fixes.includes('slow-failover')]).toEqual(['not-tried', true]);
});

it('the page and JUnit are those of its runs, under the objectives, and name the cluster as a copy', async () => {
  const shows = (name: string): Seen => (name === 'leader-kill' ? { downMs: 1000, lost: 3 } : { downMs: 1000 });
  const { read } = await audit('host-dies,switchover', { rtoMs: 45_000, rpoMs: 0 }, shows, { sample: all() });
  expect(read('report.html')).toMatch(
    /a copy of shop[^]*RPO 0[^]*class="costs"[^]*id="finding-1"[^]*id="open"[^]*id="runs-1"/,
  );
  expect(read('junit.xml').match(/(?<=<testsuite name=")[^"]+/g)).toEqual(['audit', 'leader-kill', 'switchover']);
  for (const file of ['report.html', 'junit.xml', 'audit.json']) expect(read(file)).not.toContain('host-dies');
});
