import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { toHtml } from '../../verdict/report/document/html.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import { conclude } from '../findings/findings.js';
import { readInput } from '../../deployment/input/input.js';
import { objectivesOf } from '../findings/objectives.js';
import { drillOutcomes, resultsOf } from '../findings/outcomes.js';
import { planAudit } from '../plan/plan.js';
import type { AuditResult } from '../result.js';
import { endingsOf, type Shown } from '../testing/runs.js';
import { drop, OBJECTIVES, writeWithUnit } from '../../rules/testing/sample.js';
import { auditStatically, terminalOf } from '../testing/static-audit.js';
import { verdictOf } from '../findings/verdict.js';
import { describeCaveats } from './caveats.js';
import { compactLists } from './compact.js';
import { headlineOf } from './headline.js';
import { auditPage } from './page.js';
import { describeState } from './words.js';
import type { FoundRun } from '../../verdict/report/run-index/run-index.js';

const files = writeWithUnit(mkdtempSync(join(tmpdir(), 'audit-')), { change: drop('failsafe_mode') });
const input = await readInput(files);

/** An audit of a sample without failsafe mode, with only these drills. */
async function audited(shows: Record<string, Shown | 'skipped'>): Promise<AuditResult & { runs: FoundRun[] }> {
  const plan = await planAudit(input, OBJECTIVES, Object.keys(shows).join());
  const endings = await endingsOf(plan, (name) => shows[name]);
  const drills = drillOutcomes(plan, endings);
  const runs = resultsOf(endings).map((result) => ({ path: result.scenario, hasReport: true, result }));
  const concluded = { objectives: objectivesOf(plan, drills), drills, ...conclude(plan, drills, endings) };
  const judged = { state: 'complete' as const, subject: 'sample', leftOut: [], runs, ...concluded };
  return {
    ...judged,
    ...{ schemaVersion: 1, verdict: verdictOf(judged), headline: headlineOf(judged, runs), rtoMs: 45_000 },
    ...{ startedAt: '', durationMs: 0, seed: 1, versions: null, limits: [] },
    remedies: { patchCommand: null, editConfig: null, byHand: [] },
  };
}

const failed = await audited({
  'etcd-quorum-loss': { downMs: 60_000, untilHeal: true },
  'leader-kill': { misrouted: 1, stall: { fromMs: 17_000, toMs: 19_000 } },
  'patroni-freeze': { stale: 7 },
  switchover: 'skipped',
  'short-cut': 'skipped',
});

describe('the headline', () => {
  it('is worded as in the stored text', async () => {
    const plain = await audited({ 'leader-kill': {} });
    const met = { ...plain, objectives: plain.objectives.map((one) => ({ ...one, state: 'met' as const })) };
    const texts = {
      'a second primary, beside other misses': failed.headline,
      'a node that stays out': (await audited({ 'postmaster-kill': { moves: true, staysOut: true } })).headline,
      'one drill without harm': plain.headline,
      'a skipped drill': (await audited({ 'leader-kill': 'skipped' })).headline,
      'all objectives met': headlineOf(met, met.runs),
      'the same without a proxy': describeCaveats({ ...met, assumedWay: 'hosts' }),
      'sound files': (await auditStatically({})).headline,
    };
    const text = Object.entries(texts).map(([title, headline]) => `# ${title}\n${headline}\n`);
    await expect(text.join('\n')).toMatchFileSnapshot('answer.txt');
  });

  it('names the line of the first cause', async () => {
    const { headline } = await audited({ 'etcd-quorum-loss': { downMs: 60_000, untilHeal: true } });
    expect(headline).toMatch(/\. Start with failsafe_mode \(\S*db1\.yml:\d+\)\. 0 of 1 run/);
  });

  it('claims of undecided objectives only what the drills have shown', async () => {
    const { headline, objectives } = await audited({ 'leader-kill': {} });
    expect(new Set(objectives.map(({ state }) => state))).toEqual(new Set(['unknown']));
    expect(headline).toMatch(/^All objectives are undecided/);
  });

  it('names the worst case, by which the RTO is decided, and the drill that has it', async () => {
    const { drills } = await audited({ 'leader-kill': { downMs: 20_000 }, 'leader-network-loss': { downMs: 21_000 } });
    const measures = drills.flatMap((drill) => (drill.name === 'leader-kill' ? drill.measures : []));
    for (const one of measures) if (one.kind === 'outage') one.worstMs = 31_700;
    const [rto] = objectivesOf(await planAudit(input, OBJECTIVES, 'leader-kill,leader-network-loss'), drills);
    expect(describeState({ state: 'met', worst: rto.worst })).toBe('20.0 s (at worst 31.7 s) in leader-kill');
  });

  it('says for which way the RTO holds, where no proxy was given', async () => {
    const result = await audited({ 'leader-kill': {} });
    const objectives = result.objectives.map((one) => ({ ...one, state: 'met' as const }));
    expect(describeCaveats({ ...result, objectives, assumedWay: 'hosts' })).toMatch(/^No proxy .* list all nodes\.$/);
  });

  it('points to drill where a part of the way is not tested, and the terminal names that part once', async () => {
    const sound = await auditStatically({});
    const untested = { untested: 'way', reason: 'Not tested: notify_master.' } as const;
    const objectives = sound.objectives.map((one) => (one.limit === null ? one : { ...one, ...untested }));
    const questions = { lines: [], commands: [{ command: 'patroni-chaos drill --ssh HOSTS', breaksCluster: true }] };
    const result = { ...sound, objectives, questions };
    expect(headlineOf(result, [])).toMatch(/^RTO 45 s and RPO 0 .* undecided.* patroni-chaos drill/);
    expect(terminalOf(result).match(/notify_master/g)).toHaveLength(1);
  });

  it('says which files gave nothing, and what was not judged', async () => {
    const result = await auditStatically({});
    const left = [{ path: 'etcd.j2', why: 'a template' }];
    expect(describeCaveats({ ...result, files: result.files && { ...result.files, left } })).toMatch(
      /^Judged: \S*db1\.yml, .*haproxy\.service\. Not judged: etcd\.j2; PgBouncer, etcd/,
    );
  });

  it('asks for no file of etcd where the DCS is another, and says that this was not judged', async () => {
    const result = await auditStatically({ change: (text) => text.replace(/^etcd3:\n(  .*\n)+/m, 'consul: {}\n') });
    const page = toMarkdown(auditPage(result));
    expect(page).toContain("only etcd's files are read");
    expect(page).toContain('PgBouncer, keepalived and vip-manager: no file');
  });
});

describe('a finding without a rule', () => {
  it("has the run's sentences below its heading, and nowhere else", async () => {
    const result = await audited({ 'postmaster-kill': { moves: true, staysOut: true } });
    const page = toMarkdown(auditPage(result));
    expect(result.findings).toMatchObject([{ harm: { drill: 'postmaster-kill', kind: 'stuck' } }]);
    expect(page.match(/^.*At the end db1/gm)).toEqual(['- **The run:** At the end db1']);
  });

  it('has its own advice in the terminal, and no other', async () => {
    const ignoredLines = [{ node: 'etcd1', text: 'etcd ignores ETCD_TYPO', logLine: 'unrecognized' }];
    const text = terminalOf(await audited({ 'leader-kill': { other: { ignoredLines } } }));
    expect(text).toContain('Correct the line or remove it.');
    expect(text).not.toContain('timeouts');
  });
});

it('the terminal lists every finding, however little room is left', () => {
  const text = compactLists(failed, { width: 80, color: false }, 3).flat().join('\n');
  expect(failed.findings.map(({ harm }) => text.includes(`${harm.drill}: `))).toEqual([true, true, true]);
});

it('the RTO shows an outage that misses it, rather than a misrouted session', () => {
  expect(failed.objectives[0]?.worst).toMatchObject({ kind: 'outage', drill: 'etcd-quorum-loss' });
});

describe('the drills', () => {
  it('are one chart, with each outage to scale against the RTO, and the same after the runbook', async () => {
    const repeated = (await audited({ 'etcd-quorum-loss': { downMs: 15_000 } })).drills;
    const runbook = { status: 'rehearsed' as const, run: null, fixes: [], preconditions: [], steps: [], back: [] };
    const html = toHtml(auditPage({ ...failed, runbook: { ...runbook, remaining: [], repeated } }, failed.runs));
    expect(html.match(/class="costs"/g)).toHaveLength(1);
    const numberOf = (pattern: RegExp): number => Number(pattern.exec(html)?.[1]);
    const rto = numberOf(/class="limit" x1="([\d.]+)%"/);
    const secondsOf = (style: string): number =>
      Math.round((45 * numberOf(new RegExp(`class="${style}"[^>]*width="([\\d.]+)%"`))) / rto);
    expect(['bar missed', 'bar ', 'compared'].map(secondsOf)).toEqual([60, 10, 15]);
    expect(html).toMatch(/class="count bad".*>7</);
  });

  it('that are left out take one line for each reason, and without any there is no section', async () => {
    expect(toMarkdown(auditPage(failed))).toContain('### Left out\n\n- short-cut, switchover: no\n');
    expect(toMarkdown(auditPage(await auditStatically({})))).not.toMatch(/# Left out|All drills|each failure/);
  });

  it.for([false, true])('are not cut in a terminal (verbose: %s)', (verbose) => {
    expect(terminalOf(failed, { verbose })).not.toContain('…');
  });
});
