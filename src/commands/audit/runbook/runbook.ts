import type { RunResult } from '../../../verdict/judge/run-result.js';
import { writeScript } from '../../../run/change/script/script.js';
import { remarkOf } from '../findings.js';
import { editFiles } from '../patch/file-edits.js';
import { remediesFor } from '../patch/remedies.js';
import type { Plan } from '../plan.js';
import type { Finding, Observation, Remedies, Runbook, RunbookFix, RunbookStep } from '../result.js';
import type { Change } from './change.js';
import { operationsFor } from './order.js';
import type { RehearsalOutcome } from './rehearsal.js';
import { byHandOf, runbookOnPods } from './on-pods.js';
import { preconditionsOf } from './preconditions.js';
import { describeUsersSite } from './users-site.js';

/** What the twins have shown of a change. */
export interface Evidence {
  outcome: RehearsalOutcome;
  rehearsal?: { result: RunResult; run: string } | undefined;
  findings: readonly Finding[];
  remaining: Observation[];
}

const NO_REMEDIES = { remedies: { patchCommand: null, editConfig: null, byHand: [] }, patch: null };

/** The runbook of a change, with its patch. One that has failed gets no patch. */
export function writeRunbook(
  plan: Plan,
  change: Change,
  { outcome, rehearsal, findings, remaining }: Evidence,
  patchPath: string,
): { runbook?: Runbook; remedies: Remedies; patch: string | null } {
  const { edits, operations } = change;
  const fixOf = (warning: Change['made'][number], leftOut?: string): RunbookFix[] => {
    const { rule, fix } = remarkOf(warning, plan);
    const isConfirmed = findings.some(({ cause }) => cause?.rule === rule);
    const isCalledFor =
      !isConfirmed && leftOut === undefined && !plan.warnings.some(({ about, isGuess }) => about === rule && !isGuess);
    return fix
      ? [
          {
            rule,
            why: whyOf(warning, plan),
            changes: fix.changes,
            preconditions: fix.preconditions,
            cost: fix.cost,
            isConfirmed,
            isCalledFor,
            leftOut,
          },
        ]
      : [];
  };
  const fixes = [
    ...change.made.flatMap((one) => fixOf(one)),
    ...change.leftOut.flatMap(({ warning, why }) => fixOf(warning, why)),
  ];
  if (fixes.length === 0) return NO_REMEDIES;
  const { remedies: ofPods, ...onPods } = byHandOf(plan.input) ? runbookOnPods(plan.input, edits) : { remedies: null };
  const { remedies, patch } = ofPods
    ? { remedies: ofPods, patch: null }
    : remediesFor(plan.input, edits, { patchPath, version: plan.standard.configuration.version });
  const files = editFiles(plan.input, edits);
  const site = describeUsersSite(plan, change, files, { patchPath, patchCommand: remedies.patchCommand });
  const { steps, back } = writeScript(site, operationsFor(plan, edits, 'before'));
  const runbook = {
    ...outcome,
    run: rehearsal?.run ?? null,
    fixes,
    preconditions: edits.length === 0 ? [] : preconditionsOf(plan.input, site, files.left),
    steps: steps.map((step) => ({
      ...step,
      ...(step.operation && seenOf(operations.indexOf(step.operation), rehearsal?.result)),
    })),
    back,
    warningsAfter: change.warningsAfter.map(({ about, severity, text }) => ({
      rule: about,
      severity,
      text,
      isNew: !plan.warnings.some((one) => one.about === about && !one.isGuess),
    })),
    remaining,
    ...onPods,
  };
  if (outcome.status === 'failed') return { runbook, ...NO_REMEDIES };
  const manual = change.leftOut.filter(({ warning }) => warning.fix?.edits.some(({ of }) => of === 'hand'));
  const byHand = [
    ...remedies.byHand,
    ...manual.flatMap(({ warning }) => fixOf(warning)).flatMap(({ changes }) => changes),
  ];
  return { runbook, remedies: { ...remedies, byHand: [...new Set(byHand)] }, patch };
}

/** Only the text of the plan is about the user's files. Any other is about those with the fixes before this one. */
function whyOf({ about, text, causedBy }: Change['made'][number], { warnings }: Plan): string {
  const own = warnings.find((one) => one.about === about);
  if (own && (!own.isGuess || causedBy === undefined)) return own.text;
  return `after ${causedBy === undefined ? 'the other fixes' : `the fix for the warning \`${causedBy}\``}: ${text}`;
}

/** What became of an operation in the rehearsal. An outage counts for the step during which it began. */
function seenOf(index: number, result: RunResult | undefined): Pick<RunbookStep, 'state' | 'outageMs'> {
  const step = result?.steps?.[index];
  if (!result || !step || step.endedAtMs === null) return { state: 'not-tried' };
  const { beganAtMs, endedAtMs, missed } = step;
  const { writeOutage, otherWriteOutages = [] } = result.timings;
  const outageMs = [writeOutage ?? [], otherWriteOutages]
    .flat()
    .filter(({ fromMs }) => fromMs >= beganAtMs && fromMs < endedAtMs)
    .reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
  return { state: missed === null ? 'done' : 'failed', outageMs };
}
