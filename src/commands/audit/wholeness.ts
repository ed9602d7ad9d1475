import { formatDuration } from '../../core/units.js';
import type { NoCluster } from '../../history/no-cluster.js';
import type { RunResult } from '../../verdict/judge/run-result.js';
import type { StepSummary } from '../../verdict/judge/events/step-summaries.js';
import type { HarmKind } from '../../verdict/rules/rule.js';
import { INVARIANTS } from './checks.js';
import { busyDuring, doubtOf, occurred, type DrillRun, type Measure } from './measure.js';

/** Whether the cluster is whole after a drill: each node can lead and follow, and has the same rows. */

function broken(kind: HarmKind, short: string, text: string): Measure {
  return { ...occurred(kind, true, short, text), lastsUntilHeal: true, misses: 'integrity' };
}

export function wholeness(run: DrillRun): Measure[] {
  const ofNodes = run.drill.kind === 'turns' ? turns(run) : oldLeader(run);
  const isExplained = ofNodes.some(({ isHarm }) => isHarm);
  return [
    ...ofNodes,
    invariants(
      run.result,
      INVARIANTS.filter((name) => !isExplained || name !== 'convergence'),
    ),
  ];
}

/** What a twin shows that has not become one cluster. */
export function unformed({ primaries, problems }: NoCluster): Measure[] {
  const all = problems.map(({ text, ...where }) => ({ ...broken('no-cluster', 'does not form', text), ...where }));
  const [first = broken('no-cluster', 'does not form', 'the nodes formed no cluster'), ...others] = all;
  if (primaries.length < 2) return [first, ...others];
  const text = `${primaries.join(' and ')} were primaries at the same time`;
  const short = `${primaries.length} primaries`;
  return [{ ...first, kind: 'split-brain', short, text, misses: 'one-primary' }, first, ...others];
}

function invariants(result: RunResult, always: readonly string[]): Measure {
  const failed = result.checks.find(({ name, verdict }) => verdict === 'fail' && always.includes(name));
  const copy = result.consumers?.find(({ missed }) => missed === 0);
  const passed = `no check failed${copy ? `, and the consumer missed none of ${copy.rows} rows` : ''}`;
  if (!failed) return occurred('failed-check', false, 'passes', passed);
  const text = (failed.reason ?? failed.measured).replace(/\.$/, '');
  return { ...occurred('failed-check', true, 'fails', text), misses: 'integrity', check: failed.name };
}

function oldLeader({ result, drill }: DrillRun): Measure[] {
  const { node, ms, reason, means } = result.rejoin;
  if (drill.kind !== 'failover' || node === null || node === result.leader.after) return [];
  if (ms !== null) {
    const length = formatDuration(ms);
    return [occurred('stuck', false, `back in ${length}`, `the old leader streamed again after ${length}`)];
  }
  const unseen = means === 'unknown' ? 'Nothing tells whether the old leader is back.' : undefined;
  const beganAtMs = result.faults.at(-1)?.healedAtMs ?? 0;
  const busy = busyDuring({ beganAtMs, endedAtMs: beganAtMs + (result.harness.phasesMs['recover'] ?? 0) }, result);
  const text = `the old leader did not come back${reason === undefined ? '' : `: ${reason}`}`;
  return [{ ...broken('stuck', 'stays out', text), node, doubt: doubtOf(result, 'rejoin') ?? unseen ?? busy }];
}

function turns({ result, drill }: DrillRun): Measure[] {
  const taken = (result.steps ?? []).filter(({ name, outcome }) => name === 'lead' && outcome !== null);
  const planned = drill.steps.filter((step) => 'lead' in step).length;
  const tried = taken.filter(({ problem }) => !problem || problem.kind === 'no-route').length;
  const doubt = tried < planned ? `only ${tried} of ${planned} nodes have led a whole cluster` : undefined;
  const text = taken.map(({ node, outcome }) => `${node} leads: ${outcome}`).join('; ');
  return (['no-lead', 'no-route', 'stuck'] as const).flatMap((kind) => {
    const found = taken.flatMap((step) => (step.problem?.kind === kind ? problemOf(step, result) : []));
    return found.length > 0 ? found : { ...occurred(kind, false, 'none', text), doubt };
  });
}

function problemOf(step: StepSummary, result: RunResult): Measure[] {
  if (!step.problem || step.problem.kind === 'not-tried') return [];
  const { kind, node, logLine, setting, text } = step.problem;
  const known = { node, logLine, setting, doubt: logLine === undefined ? busyDuring(step, result) : undefined };
  if (kind === 'no-lead')
    return [{ ...broken(kind, 'refused', `${node} did not get the lead: ${step.outcome}`), ...known }];
  if (kind === 'stuck')
    return [{ ...broken(kind, 'stays out', text ?? `${node} did not follow ${step.node}`), ...known }];
  return [{ ...broken(kind, 'no way', `clients were not served while ${node} led`), ...known, misses: 'rto' }];
}
