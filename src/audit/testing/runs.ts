import { packageVersion } from '../../core/paths.js';
import { writeFile } from 'node:fs/promises';
import { InterruptedError } from '../../core/errors.js';
import type { Job, JobOutcome } from '../../run/jobs/job.js';
import { writeScenario } from '../../run/output/write-scenario.js';
import type { HistoryEvent } from '../../history/events.js';
import type { NoCluster } from '../../history/no-cluster.js';
import type { LeadProblem } from '../../history/step-stage.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { isFault, singleSteps } from '../../scenario/file/steps.js';
import { judgeNamed as judge } from '../../verdict/judge/testing/judge-named.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { history, type HistoryBuilder } from '../../verdict/judge/testing/history.js';
import { prepareDrill, type Runnable } from '../twin/drill-job.js';
import type { Ending, Endings } from '../findings/outcomes.js';
import { drillTrials, type Plan, type Trial } from '../plan/plan.js';
import type { Check, CheckVerdict } from '../../verdict/checks/result.js';

/** Made-up histories of drills, which the judge holds against the drills' own scenarios. */

/** What a history shows. Without anything, it is harmless. */
export interface Shown {
  /** From the fault on. By default 10 s where the lead moves, and else none. */
  downMs?: number;
  /** The ttl in force, which decides how much of an outage the timers explain. */
  ttlMs?: number;
  /** The heal begins a second before writes are back. */
  untilHeal?: boolean;
  /** When the heal begins, from the fault on. */
  healMs?: number;
  /** A further outage, from the fault on. */
  stall?: { fromMs: number; toMs: number };
  /** Writes never come back. */
  isDownForGood?: boolean;
  /** Reads fail for this long, from the fault on. */
  readsDownMs?: number;
  /** Whether another node takes over; by default where the drill asks for that. */
  moves?: boolean;
  /** The leader is demoted and promoted again. */
  isDemoted?: boolean;
  lost?: number;
  stale?: number;
  /** Stale writes that came through the route. They are lost too. */
  routedStale?: number;
  misrouted?: number;
  unexpected?: number;
  /** A write that began with the fault waits for this long. */
  hangMs?: number;
  /** The old leader does not come back. */
  staysOut?: boolean;
  /** What the first step `lead` finds. */
  problem?: LeadProblem;
  /** The machine is saturated, and the harness is late. */
  isBusy?: boolean;
  /** The run ends before its final read. `early`: before its fault. */
  brokenOff?: 'interrupted' | 'error' | 'inconclusive' | 'killed';
  isEarly?: boolean;
  /** When it is broken off, from the fault on. By default at the end of the load. */
  brokenOffMs?: number;
  errorCode?: string;
  noCluster?: NoCluster;
  spoil?: (builder: HistoryBuilder) => HistoryBuilder;
  /** The worst case of the write outage, in place of what the judge has found. */
  worstMs?: number;
  /** What the write outage would at worst have waited for without end. */
  endlessWait?: string;
  /** Other verdicts of some checks, and other fields of the result. */
  checks?: Record<string, CheckVerdict>;
  other?: Partial<RunResult>;
}

/** When the fault comes. */
export const FAULT_MS = 6000;
/** Slower than a drill's load, which keeps the histories small. */
const PACE_MS = 100;
const PROBE_MS = 800;

function historyOf(scenario: Scenario, shown: Shown = {}): HistoryEvent[] {
  const isReplaced =
    scenario.expect.leader === 'changes' && !scenario.departures?.some(({ kind }) => kind === 'leader');
  const { moves = isReplaced || scenario.steps.some((step) => 'lead' in step) } = shown;
  const { lost = 0, stale = 0, routedStale = 0, misrouted = 0, stall, staysOut, isDownForGood } = shown;
  const isPromoted = moves || shown.isDemoted === true || stale + routedStale > 0;
  const { downMs = isPromoted ? 10_000 : 0, healMs = downMs + (shown.untilHeal ? -1000 : 5000) } = shown;
  const [backAt, healAt] = [FAULT_MS + downMs, FAULT_MS + healMs];
  const endAt = Math.max(backAt, healAt, FAULT_MS + Math.max(stall?.toMs ?? 0, shown.hangMs ?? 0)) + 10_000;
  const hasMoved = moves || stale + routedStale > 0;
  const [node, timeline] = [hasMoved ? 'patroni2' : 'patroni1', isPromoted ? 2 : 1];
  const every = PACE_MS;
  const readsBackAt = Math.min(endAt, FAULT_MS + (shown.readsDownMs ?? 0));
  const span = (from: number, to: number): { from: number; to: number; every: number } => ({
    from,
    to,
    every: PROBE_MS,
  });
  const builder = history()
    .start({ writesPerSecond: 1000 / PACE_MS, readsPerSecond: 2 })
    .config(shown.ttlMs === undefined ? {} : { patroni: { ttlMs: shown.ttlMs } })
    .phase('bring-up', 0)
    .phase('steady', 1000)
    .keyPut(500, 'patroni1')
    .acks({ from: 999 + PACE_MS, to: FAULT_MS - lost * PACE_MS, every })
    .acks({ from: FAULT_MS - (lost - 1) * PACE_MS - 1, to: FAULT_MS, every, lost: true })
    .phase('faults', FAULT_MS - 100)
    .fails({ from: FAULT_MS, to: isDownForGood ? endAt : backAt, every })
    .reads({ ...span(1000, FAULT_MS), node: 'patroni3' })
    .reads({ ...span(readsBackAt, endAt), node: 'patroni3' })
    .replica('patroni3', span(1000, endAt), timeline)
    .loopDelay({ from: 0, to: endAt }, shown.isBusy ? 1500 : 5);
  const refused = { kind: 'read', unc: 0, src: 'reader-0', reader: 0, outcome: 'rejected', stage: 'connect' } as const;
  for (let t = FAULT_MS; t < readsBackAt; t += PROBE_MS) builder.add({ ...refused, t, startMs: t - 5, code: 'CLOSED' });
  const [stallFrom, stallTo] = stall ? [FAULT_MS + stall.fromMs, FAULT_MS + stall.toMs] : [endAt, endAt];
  if (!isDownForGood)
    builder
      .acks({ from: backAt, to: stallFrom, every, node, timeline })
      .fails({ from: stallFrom, to: stallTo, every })
      .acks({ from: stallTo, to: endAt, every, node, timeline });
  const promotedAt = Math.max(FAULT_MS + 100, backAt - 2000);
  if (isPromoted) builder.keyDelete(promotedAt - 50).keyPut(promotedAt, node);
  builder.primary('patroni1', span(1000, FAULT_MS), 1);
  if (hasMoved) builder.replica('patroni2', span(1000, promotedAt), 1).primary(node, span(promotedAt + 50, endAt), 2);
  else builder.replica('patroni2', span(1000, endAt), timeline).primary(node, span(promotedAt, endAt), timeline);
  const rejoinAt = Math.max(backAt, healAt) + 4000;
  if (hasMoved && !staysOut) builder.replica('patroni1', span(rejoinAt, endAt), 2);
  if (hasMoved && staysOut) builder.replica('patroni1', span(rejoinAt, endAt), 1, null);
  const beside = (count: number): { from: number; to: number; every: number } => ({
    from: backAt + 501,
    to: backAt + 501 + count * 2,
    every: 2,
  });
  builder
    .directWrites('patroni1', beside(stale), 1)
    .acks({ ...beside(routedStale), lost: true })
    .fails({ ...beside(misrouted), code: '25006', stage: 'execute', node: 'patroni3', inRecovery: true });
  for (let seq = 1; seq <= (shown.unexpected ?? 0); seq += 1) builder.strangeRow(77, seq);
  if (shown.hangMs) {
    const from = FAULT_MS + shown.hangMs;
    builder.fails({ from, to: from + 1, tookMs: shown.hangMs, outcome: 'indeterminate', stage: 'execute' });
  }
  if (shown.isBusy) builder.machine({ from: 1000, to: endAt });
  addSteps(builder, scenario, shown, { healAt, endAt });
  return ended(shown.spoil?.(builder) ?? builder, shown, { endAt, node, timeline });
}

function addSteps(
  builder: HistoryBuilder,
  { steps }: Scenario,
  { problem }: Shown,
  at: { healAt: number; endAt: number },
): void {
  const singles = singleSteps(steps);
  const firstLead = singles.findIndex(({ step }) => 'lead' in step);
  for (const [step, single] of singles.entries()) {
    if (isFault(single)) {
      const isHealed = singles.slice(step).some((later) => 'heal' in later.step);
      const { fault, target } = single.step;
      builder.fault(
        { fault, target, node: target.includes('dcs') ? 'etcd1' : 'patroni1', injection: step + 1, step },
        {
          injecting: FAULT_MS - 50,
          effective: FAULT_MS,
          healed: at.healAt + 100,
          ...(isHealed && { healing: at.healAt }),
        },
      );
    }
    const name = ['lead', 'surge', 'change', 'exec'].find((key) => key in single.step);
    if (name === undefined) continue;
    const base = {
      kind: 'step',
      unc: 0,
      src: 'runner',
      action: step + 1,
      step,
      name,
      label: name,
      node: 'patroni2',
    } as const;
    const found = step === firstLead && problem && { problem, missed: 'a whole cluster' };
    builder
      .add({ ...base, effect: 'load', stage: 'began', t: FAULT_MS - 10 })
      .add({ ...base, effect: 'load', stage: 'ended', t: at.endAt - 1000, outcome: 'all follow', ...found });
  }
}

function ended(
  builder: HistoryBuilder,
  shown: Shown,
  end: { endAt: number; node: string; timeline: number },
): HistoryEvent[] {
  const { node, timeline } = end;
  const endAt = Math.min(end.endAt, FAULT_MS + (shown.brokenOffMs ?? Infinity));
  if (endAt < end.endAt) builder.without(({ t }) => t > endAt);
  const { noCluster, brokenOff = noCluster && 'error', isEarly = noCluster !== undefined } = shown;
  if (isEarly) builder.without(({ t, kind }) => t > 0 || kind === 'run-start');
  if (brokenOff === 'killed') return builder.events();
  if (brokenOff) {
    const aborted = {
      reason: brokenOff,
      code: shown.errorCode ?? 'MADE_UP',
      message: 'no login',
      ...(noCluster && { noCluster }),
    };
    return builder
      .add({ kind: 'aborted', t: endAt, unc: 0, src: 'run', ...aborted })
      .phase('tear-down', endAt)
      .events();
  }
  return builder
    .phase('drain', endAt)
    .phase('final-read', endAt + 100)
    .finalReads(endAt + 200, timeline, node, shown.staysOut ? ['patroni2', 'patroni3'] : undefined)
    .leftovers(endAt + 300)
    .phase('tear-down', endAt + 400)
    .leftovers(endAt + 500)
    .events();
}

/** Drops the limits about which a made-up history says nothing, such as the means of a rejoin. */
function simplify(scenario: Scenario): Scenario {
  const { readOnly: _readOnly, readersLeave: _readersLeave, rejoin: _rejoin, ...kept } = scenario.expect;
  const rejoin = kept.leader === 'changes' && { rejoin: 'eventually' as const };
  return { ...scenario, expect: { ...kept, writeOutage: 'any', readOutage: 'any', timeline: 'any', ...rejoin } };
}

export function runOf(scenario: Scenario, shown: Shown = {}, events = historyOf(scenario, shown)): RunResult {
  const result = { ...judge(simplify(scenario), events), harnessVersion: packageVersion() };
  const [record] = result.outages;
  if (record && shown.worstMs !== undefined)
    Object.assign(record, {
      worstMs: shown.worstMs,
      unused: [{ of: 'the leader key', ms: shown.worstMs - record.measuredMs }],
    });
  if (record && shown.endlessWait !== undefined) record.endlessWait = shown.endlessWait;
  if (!shown.checks) return { ...result, ...shown.other };
  const given = Object.entries(shown.checks).map(([name, verdict]): Check => {
    return { name, verdict, expected: '', measured: '', evidence: [], reason: name };
  });
  const checks = [...result.checks.filter(({ name }) => !given.some((one) => one.name === name)), ...given];
  const verdict = (['fail', 'inconclusive'] as const).find((one) => checks.some((check) => check.verdict === one));
  return { ...result, checks, verdict: verdict ?? 'pass', ...shown.other };
}

/** Most drills of a test are harmless, and judging them again would take most of its time. */
const harmless = new Map<string, RunResult>();

const prepared = new WeakMap<Trial['input'], Map<string, Promise<Runnable>>>();

function prepareOnce(trial: Trial): Promise<Runnable> {
  const ofInput = prepared.getOrInsertComputed(trial.input, () => new Map());
  const key = JSON.stringify([trial.key, trial.standard.objectives]);
  return ofInput.getOrInsertComputed(key, () => prepareDrill(trial, { twinFile: 'stack.yaml' }));
}

async function resultOf(trial: Trial, shown: Shown): Promise<RunResult> {
  const isPlain = Object.keys(shown).length === 0;
  const { scenario } = await prepareOnce(trial);
  const key = JSON.stringify(scenario);
  const known = isPlain ? harmless.get(key) : undefined;
  const result = known ?? runOf(scenario, shown);
  if (isPlain) harmless.set(key, result);
  return result;
}

/** The runs of a plan's drills. `skipped`: the stack refuses the drill. Undefined: it has not run. */
export async function endingsOf(plan: Plan, shows: (drill: string) => Shown | 'skipped' | undefined): Promise<Endings> {
  const endings = new Map<string, Ending>();
  for (const trial of drillTrials(plan)) {
    const shown = shows(trial.key);
    if (shown === 'skipped') endings.set(trial.key, { refusal: 'no' });
    else if (shown) endings.set(trial.key, { trial, runs: [{ run: 'run', result: await resultOf(trial, shown) }] });
  }
  return endings;
}

/** What an executor does with a job, for a made-up history. */
export async function carryOut(job: Job, shown: Shown): Promise<JobOutcome> {
  const [events, directory] = [historyOf(job.scenario, shown), job.createDirectory?.(false)];
  const result = runOf(job.scenario, shown, events);
  if (directory) {
    await writeScenario(directory, simplify(job.scenario));
    await writeFile(directory.file('history.ndjson'), events.map((event) => `${JSON.stringify(event)}\n`).join(''));
    await writeFile(directory.file('run.json'), JSON.stringify(result));
  }
  return {
    result,
    failure: shown.brokenOff === 'interrupted' ? new InterruptedError('SIGINT') : null,
    directory: directory?.path ?? '',
  };
}
