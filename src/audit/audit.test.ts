import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { CheckVerdict } from '../verdict/checks/result.js';
import type { Objectives } from '../rules/rule.js';
import type { Executor } from '../run/jobs/job.js';
import { Audit } from './audit.js';
import { readInput } from '../deployment/input/input.js';
import { planAudit } from './plan/plan.js';
import type { AuditResult } from './result.js';
import { AuditStore } from './twin/store.js';
import { carryOut, type Shown as Seen } from './testing/runs.js';
import { all, drop, writeCluster, type Change } from '../rules/testing/sample.js';
import { chooseAllFixes } from './testing/static-audit.js';

interface Later {
  /** On the changed twin. */
  after?: Seen | ((name: string, round: number) => Seen);
  rehearsal?: Seen;
  /** What a drill shows when it runs a second time. */
  again?: Seen;
  store?: AuditStore;
  /** Audits this variation of the sample instead. */
  sample?: Change;
  accepted?: Record<string, string>;
}

/** Audits Patroni's defaults, with made-up runs. `batches`: the runs that were started together. */
async function audit(drills: string, objectives: Objectives, before: NonNullable<Later['after']>, later: Later = {}) {
  const { after = before, rehearsal = { downMs: 0 }, again = before, sample } = later;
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
        const seen = name === 'rehearsal' ? rehearsal : change ? after : batches.length > 1 ? again : before;
        if (change && name !== 'rehearsal') changes.add(JSON.stringify(change.operations));
        const shown = typeof seen === 'function' ? seen(name, changes.size) : seen;
        batches.at(-1)?.push(change && name !== 'rehearsal' ? `${name} changed` : name);
        const downMs = shown.downMs ?? 30_000;
        // The timers explain a long outage, unless the test has given it another reason.
        const ttlMs = downMs > 30_000 && !shown.isBusy && !shown.spoil ? downMs - 2500 : 20_000;
        await onEnd(job, await carryOut(job, { downMs, ttlMs, ...shown }));
      }
    },
  };
  const files = sample ? writeCluster(mkdtempSync(join(tmpdir(), 'audit-')), { change: sample }) : {};
  const plan = await planAudit(await readInput(files), objectives, drills);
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
  const page = await audit('host-dies', { rtoMs: 30_000 }, { downMs: 45_000 }, { accepted });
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
    const page = await audit('host-dies', { rtoMs: 30_000 }, { downMs: 45_000 }, { after: { downMs: afterMs } });
    expect(page.findings).toMatchObject([{ cause: { rule: 'slow-failover', fix: { status } } }]);
    expect(page.fixes.includes('slow-failover')).toBe(isKept);
    const round = ['rehearsal', 'host-dies changed'];
    expect(page.batches.flat()).toEqual(['host-dies', ...round, ...(isKept ? [] : ['rehearsal'])]);
    expect(page.runbook?.remaining).toHaveLength(status === 'proven' ? 0 : 1);
    expect(page.verdict).toBe('fail');
  });

  it('is not claimed within the spread, even where it meets the objective', async () => {
    const { findings } = await audit('host-dies', { rtoMs: 30_000 }, { downMs: 30_400 }, { after: { downMs: 29_600 } });
    expect(findings[0]?.cause?.fix?.status).toBe('within-spread');
  });

  const TWO_DRILLS = 'host-dies,diverged-leader-returns';
  const LIMITS = { rtoMs: 30_000, rpoMs: 0 };
  const withDefaults = (name: string): Seen =>
    name === 'host-dies' ? { downMs: 32_300 } : { downMs: 28_000, lost: 43 };

  it('is kept with a gain of less than loop_wait, beside that for lost writes', async () => {
    const page = await audit(TWO_DRILLS, LIMITS, withDefaults, { after: { downMs: 22_400 } });
    expect(page.fixes).toEqual(expect.arrayContaining(['slow-failover', 'asynchronous']));
  });

  it.for([
    { afterMs: 32_200, isKept: true },
    { afterMs: 36_000, isKept: false },
  ])('is not blamed for what a dead leader costs without it: $afterMs ms', async ({ afterMs, isKept }) => {
    const after = (name: string): Seen => ({ downMs: name === 'host-dies' ? 32_300 : afterMs });
    const accepted = { 'slow-failover': 'we keep the timers' };
    const page = await audit(TWO_DRILLS, LIMITS, withDefaults, { after, accepted });
    expect(page.fixes.includes('asynchronous')).toBe(isKept);
  });

  it('is not blamed for an outage that crosses the limit by chance', async () => {
    const later = { after: { downMs: 30_300 }, accepted: { 'slow-failover': 'we keep the timers' } };
    const page = await audit('diverged-leader-returns', LIMITS, { downMs: 29_700, lost: 43 }, later);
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
    const page = await audit('postgresql-crashes', { rtoMs: 45_000, rpoMs: 0 }, { downMs: 60_000, spoil }, { after });
    expect(page.findings[0]?.cause?.fix).toMatchObject({
      status: 'no-help',
      cost: expect.stringContaining('3 writes') as string,
    });
    expect(page.fixes).not.toContain('slow-crash-recovery');
  });
});

describe('a fix must not break what passed:', () => {
  const sample = all(drop('failsafe_mode'), drop('synchronous_mode_strict'));
  const objectives = { rtoMs: 45_000, rpoMs: 0 };
  const sound = { downMs: 1000 };
  const lacksFailsafe = (name: string): Seen => (name === 'dcs-lost' ? { downMs: 60_000, untilHeal: true } : sound);
  const changed = (batches: string[][]) => batches.flat().filter((name) => name.endsWith('changed'));

  it('the drills on which a setting bears run again, and the rehearsal does not wait for the first', async () => {
    const { batches, announced } = await audit('*', objectives, lacksFailsafe, {
      sample: drop('failsafe_mode'),
      after: sound,
    });
    expect(announced[0]).toEqual(batches.map(({ length }) => length));
    expect(batches[0]?.at(-1)).toBe('rehearsal');
    const names = ['dcs-lost', 'silent-cut', 'dcs-member-lost', 'short-cut', 'short-dcs-stall'];
    expect(batches.slice(1)).toEqual([names.map((name) => `${name} changed`)]);
  });

  it('each objective is shown before and after', async () => {
    const page = await audit('*', objectives, lacksFailsafe, { sample, after: sound });
    expect(page.objectives.map(({ state, after }) => `${state} ${after?.state}`)).toEqual([
      'missed met',
      ...['met met', 'met met', 'met met'],
    ]);
    for (const file of ['report.md', 'runbook.md'])
      expect(page.read(file)).toMatch(/RTO 45 s +\|.*missed.*dcs-lost +\|.*met.*\n.*RPO 0.*but for cancelled commits/);
    expect(page.verdict).toBe('fail');
  });

  it('one that makes a drill miss an objective is taken out, and the others stay', async () => {
    const after = (name: string, round: number) =>
      round === 1 && name === 'standby-lost' ? { downMs: 50_000 } : sound;
    const page = await audit('*', objectives, lacksFailsafe, { sample, after });
    expect(page.fixes).toEqual(['no-failsafe']);
    expect(page.remedies.editConfig).not.toContain('strict');
    expect(page.warnings).toMatchObject([
      { rule: 'not-strict', fix: { status: 'no-help', breaks: { drill: 'standby-lost' } } },
    ]);
    expect(page.read('report.md')).toContain('standby-lost got worse (writes were down for 50.0 s)');
    expect(changed(page.batches).filter((name) => name.startsWith('dcs-lost'))).toHaveLength(2);
  });

  it('so is a proven one', async () => {
    const after = (name: string) => (name === 'silent-cut' ? { ...sound, stale: 3 } : sound);
    const page = await audit('*', objectives, lacksFailsafe, { sample: drop('failsafe_mode'), after });
    expect([page.runbook, page.findings[0]?.cause?.fix?.status]).toEqual([undefined, 'no-help']);
  });

  it('an objective whose drill has no result afterwards is undecided there', async () => {
    const after = (name: string): Seen =>
      name === 'host-dies' ? { ...sound, checks: { 'lost-writes': 'inconclusive' } } : sound;
    const { objectives: judged } = await audit('*', objectives, lacksFailsafe, { sample, after });
    expect(judged[1]).toMatchObject({ name: 'rpo', state: 'met', after: { state: 'unknown' } });
  });
});

const check = (name: string, verdict: CheckVerdict) => ({ [name]: verdict });

describe('a rehearsal', () => {
  const rehearse = (rehearsal: Seen) =>
    audit('dcs-lost', { rtoMs: 45_000 }, { untilHeal: true }, { rehearsal, after: { downMs: 0 } });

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
    expect(batches.flat()).toEqual(['dcs-lost', 'rehearsal']);
  });

  it('whose step fails on a saturated machine runs again, and is not recommended meanwhile', async () => {
    const step = { name: 'change', label: 'pause', effect: 'change' as const, beganAtMs: 5000, endedAtMs: 14_000 };

    const steps = [{ ...step, outcome: 'late', undone: null, missed: 'success' }];
    const { batches, runbook } = await rehearse({ other: { steps }, isBusy: true });
    expect([...batches.flat(), runbook?.status]).toEqual(['dcs-lost', 'rehearsal', 'rehearsal', 'failed']);
  });

  it('fails too where its change fails on the twin of a later drill', async () => {
    const after = { brokenOff: 'error', isEarly: true, errorCode: 'CHANGE_FAILED' } as const;
    const { runbook } = await audit('dcs-lost', { rtoMs: 45_000 }, { untilHeal: true }, { after });
    expect(runbook).toMatchObject({ status: 'failed', reason: 'on the twin for dcs-lost: No login.' });
  });

  it('without a result proves nothing', async () => {
    expect((await rehearse({ checks: check('lost-writes', 'inconclusive') })).runbook?.status).toBe('not-tried');
  });
});

describe('a drill without a result', () => {
  it.for(['inconclusive', 'error'] as const)('runs again alone: %s on a busy machine', async (verdict) => {
    const page = await audit(
      'host-dies,dcs-lost',
      {},
      { brokenOff: verdict, isBusy: true },
      { again: { downMs: 1000 }, after: { downMs: 1000 } },
    );
    expect(page.batches).toEqual([
      ['dcs-lost', 'host-dies', 'rehearsal'],
      ['dcs-lost'],
      ['host-dies'],
      ['dcs-lost changed'],
    ]);
    expect(page.drills.map(({ state }) => state)).toEqual(['passed', 'passed']);
  });

  it('stays an error on an idle machine', async () => {
    const { batches, verdict } = await audit('host-dies', {}, { brokenOff: 'error' });
    expect([batches.flat(), verdict]).toEqual([['host-dies', 'rehearsal'], 'error']);
  });

  it('hides no versions, and is the only one to run when the audit is resumed', async () => {
    const { store } = await audit('dcs-lost', {}, { downMs: 0 });
    const open = await audit('host-dies,dcs-lost', {}, { brokenOff: 'inconclusive', isEarly: true }, { store });
    expect(open.versions).toMatchObject({ patroni: '4.0.4' });
    expect((await audit('host-dies,dcs-lost', {}, {}, { store })).batches).toEqual([['host-dies']]);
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
    const slow = { downMs: 50_000, stale: 121, isBusy: true };
    const first = (name: string): Seen => (name === 'patroni-frozen' ? slow : sound);
    const page = await audit('*', strict, first, { sample, again: sound });
    expect(page.batches.slice(1)).toEqual([['patroni-frozen']]);
    expect(page.objectives.map(({ state }) => state)).toEqual(['met', 'met', 'missed', 'met']);
    expect(page.drills.find(({ name }) => name === 'patroni-frozen')).toMatchObject({
      state: 'harm',
      run: 'runs/patroni-frozen',
      runs: [{ verdict: 'fail' }, { run: 'runs/patroni-frozen--2', verdict: 'pass' }],
    });
    for (const run of ['patroni-frozen', 'patroni-frozen--2'])
      expect(existsSync(join(page.store.path, 'runs', run, 'run.json'))).toBe(true);
    expect(page.read('report.md')).toContain('runs/patroni-frozen--2/report.md');
  });

  it('so do those of a run that was killed, when the audit is resumed', async () => {
    const { store } = await audit('host-dies', strict, { stale: 7, brokenOff: 'killed' }, { sample, again: sound });
    rmSync(join(store.path, 'runs/host-dies/run.json'));
    rmSync(join(store.path, 'runs/host-dies--2'), { recursive: true });
    const page = await audit('host-dies', strict, sound, { sample, store });
    expect(page.batches).toEqual([['host-dies']]);
    expect(page).toMatchObject({ verdict: 'fail', findings: [{ harm: { value: 7, run: 'runs/host-dies' } }] });
    expect(page.read('runs/host-dies/report.md')).toContain('FAIL');
  });
});

describe('the stalled disk', () => {
  it('stands apart, fails nothing, and does not run again', async () => {
    const { read, batches } = await audit('disk-stalls', { rtoMs: 45_000 }, { untilHeal: true });
    expect(read('report.html')).toContain('What no configuration survives');
    expect(read('report.html')).not.toContain('id="finding-1"');
    expect(read('junit.xml')).toContain('failures="0"');
    expect(batches.flat()).toEqual(['disk-stalls', 'rehearsal']);
  });
});

describe('objectives', () => {
  it('are not missed by a stall around the heal, long after writes came back', async () => {
    const stall = { fromMs: 27_500, toMs: 32_000 };
    expect((await audit('silent-cut', { rtoMs: 45_000 }, { downMs: 20_000, healMs: 31_000, stall })).findings).toEqual(
      [],
    );
  });

  it('stay undecided by a split-brain that rests on an unknown watchdog, and the page says so', async () => {
    const { verdict, findings, read } = await audit('patroni-frozen', {}, { stale: 40 });
    expect([verdict, findings[0]?.cause?.rule]).toEqual(['inconclusive', 'no-watchdog']);
    expect(read('report.md')).toContain('**Assumed:**');
  });

  it.for([
    ['host-dies', 10_000, { downMs: 35_000 }],
    ['disk-stalls', 45_000, { untilHeal: true }],
  ] as const)('that no setting reaches are called so: %s', async ([name, rtoMs, seen]) => {
    expect((await audit(name, { rtoMs }, seen)).findings).toMatchObject([{ isUnreachable: true }]);
  });

  it('are neither met nor missed by an outage that a busy machine may explain', async () => {
    const { verdict, findings } = await audit('host-dies', { rtoMs: 45_000 }, { downMs: 60_000, isBusy: true });
    expect([verdict, findings]).toEqual(['inconclusive', []]);
  });
});

describe('a timing of a busy machine', () => {
  const busy: Seen = { spoil: (builder) => builder.machine({ from: 1000, to: 60_000 }) };
  const verdictsIn = (drills: AuditResult['drills'] = []) => drills[0]?.runs?.map(({ verdict }) => verdict);
  const accepted = { 'slow-failover': 'known' };

  it.for([
    { again: { downMs: 28_000 }, verdict: 'pass' },
    { again: { downMs: 32_000 }, verdict: 'fail' },
  ])('that misses the RTO is taken again alone, and that run decides: $verdict', async ({ again, verdict }) => {
    const later = { again, accepted, after: { downMs: 5000 } };
    const page = await audit('host-dies', { rtoMs: 30_000 }, { downMs: 32_000, ...busy }, later);
    expect([page.batches[1], verdictsIn(page.drills)]).toEqual([['host-dies'], ['inconclusive', verdict]]);
    expect(page.objectives[0]?.worst).toMatchObject({ isHarm: verdict === 'fail', run: 'runs/host-dies--2' });
  });

  it('is taken again beside a loss, which stands', async () => {
    const later = { again: { downMs: 33_000 }, after: { downMs: 5000 } };
    const page = await audit('host-dies', { rtoMs: 30_000, rpoMs: 0 }, { downMs: 60_000, lost: 3, ...busy }, later);
    expect(page.drills[0]?.measures.flatMap(({ misses }) => misses ?? [])).toEqual(['rpo', 'rto']);
  });

  it('that would reject a fix is taken again alone', async () => {
    const afterMs = [32_500, 21_000];
    const after = (): Seen => ({ downMs: afterMs.shift() ?? 32_500, ...busy });
    const page = await audit('host-dies', { rtoMs: 30_000 }, { downMs: 33_000 }, { after });
    expect(page.batches.slice(1)).toEqual([['host-dies changed'], ['host-dies changed']]);
    expect(page.findings[0]?.cause?.fix?.status).toBe('proven');
  });
});

it("a drill that has missed the DCS's leader runs once more, and the page says what was not tried", async () => {
  const role = { role: 'dcsLeader', wanted: 'same-host', found: 'other-host', reason: 'it did not stay' } as const;
  const other = { placement: { target: 'leader', node: 'patroni1', roles: [role] } };
  const page = await audit('host-dies', { rtoMs: 45_000 }, { downMs: 5000, other }, { sample: all() });
  expect(page.batches).toEqual([['host-dies'], ['host-dies']]);
  expect(page.read('report.md')).toContain("Not tried with the DCS's leader on the primary's host: it did not stay.");
});
