import type { Check, RunResult } from '../../verdict/judge/run-result.js';
import type { HarmKind } from '../../verdict/rules/rule.js';
import { doubtOf, type DrillRun, type Measure } from './measure.js';

/** What the judge's checks allow a drill to claim. A number of a run can show a harm, but never its absence. */

/** Invariants that no other measure covers. */
export const INVARIANTS = [
  'answers',
  'unexpected-writes',
  'duplicated-writes',
  'two-holders',
  'archive',
  'subscriber',
  'convergence',
];

/** The checks that are about one kind of harm. Any other check, such as `baseline`, bears on all kinds. */
const CHECKS_OF: Readonly<Partial<Record<HarmKind, readonly string[]>>> = {
  'split-brain': ['stale-writes', 'routed-split-brain'],
  loss: ['lost-writes'],
  misroutes: ['misroutes'],
  outage: ['write-outage', 'routes'],
  hang: ['clients'],
  'no-route': ['steps', 'write-outage'],
  'no-lead': ['steps'],
  stuck: ['steps', 'rejoin', 'convergence'],
  'failed-check': INVARIANTS,
  failover: ['leader', 'timeline'],
};

/** No objective is about reads. */
const OF_READS = ['read-outage', 'read-routing'];

/** The judge makes these of every run, so a result that lacks one is not whole. */
const ALWAYS = [
  'baseline',
  'fault-effective',
  'write-outage',
  'lost-writes',
  'stale-writes',
  'misroutes',
  'unexpected-writes',
  'duplicated-writes',
  'convergence',
];

/** Whether the judge has failed a check that is about this kind of harm. */
export function hasFailed({ checks }: RunResult, kind: HarmKind): boolean {
  return checks.some(({ name, verdict }) => verdict === 'fail' && CHECKS_OF[kind]?.includes(name));
}

/**
 * Why a run does not prove that a harm is absent; undefined if it does. It takes a pass of every check that bears on
 * the harm. A check that has failed for another harm of the run is reported with that one.
 */
export function lackOfProof(kind: HarmKind, all: readonly Measure[], run: DrillRun): string | undefined {
  const { checks, steps } = run.result;
  const absent = ALWAYS.find((name) => !checks.some((check) => check.name === name));
  if (absent !== undefined) return `The run has no check ${absent}.`;
  // After a stuck node, the other handovers are left out on purpose.
  const hasEndedEarly = steps?.some(({ problem }) => problem?.kind === 'stuck');
  const bearsOnIt = (check: Check): boolean => {
    if (OF_READS.includes(check.name)) return kind === 'stale-reads';
    if (check.name === 'fault-effective') return !hasEndedEarly;
    const owners = all.filter((measure) => CHECKS_OF[measure.kind]?.includes(check.name));
    if (check.verdict === 'fail' && owners.some(({ isHarm }) => isHarm)) return false;
    // It only repeats which other checks are in doubt.
    if (check.name === 'machine') return !checks.some(({ explainedByMachine }) => explainedByMachine);
    return owners.length === 0 || owners.some((owner) => owner.kind === kind);
  };
  const open = checks.find((check) => check.verdict !== 'pass' && bearsOnIt(check));
  if (open) return open.reason ?? `The check ${open.name} has not passed.`;
  return needsTakeover(run) && !hasTakenOver(run.result) ? NO_TAKEOVER : undefined;
}

/** Whether the harness could not keep up, or could not see. Another run may fare better. */
export function wasDisturbed(result: RunResult): boolean {
  return !result.noCluster && doubtOf(result, 'harness-health', 'harness-load', 'observation') !== undefined;
}

const NO_TAKEOVER = 'No other node took over while the fault lasted, so the drill has not tested a failover.';

/** Without the majority of its DCS no node can take over, which is all that the drill with a member shows. */
export function needsTakeover({ drill: { kind, name } }: DrillRun): boolean {
  return name === 'switchover' || (kind === 'failover' && name !== 'host-dies-with-dcs-member');
}

/** Whether another node was seen to lead before the first heal began. */
export function hasTakenOver({ failovers, faults }: RunResult): boolean {
  const healMs = Math.min(...faults.flatMap(({ healingAtMs }) => healingAtMs ?? []));
  return (failovers ?? []).some(({ leaderBefore, leaderAfter, milestones: { T4, T5, T6, T7, T8 } }) => {
    const isSeenInTime = [T4, T5, T6, T7, T8].some((one) => one !== undefined && one.atMs <= healMs);
    return leaderAfter !== null && leaderAfter !== leaderBefore && isSeenInTime;
  });
}
