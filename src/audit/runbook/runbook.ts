import { dirname, join } from 'node:path';
import type { Edit } from '../../cluster/source/edit.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { writeScript } from '../../run/rehearsal/script/script.js';
import { RUNBOOK_PATCH } from '../../run/rehearsal/script/site.js';
import { remarkOf } from '../findings/findings.js';
import { editFiles } from '../patch/file-edits.js';
import { remediesFor } from '../patch/remedies.js';
import type { Plan } from '../plan/plan.js';
import type { Finding, Observation, Remedies, Runbook, RunbookStep } from '../result.js';
import type { Change } from './change.js';
import { isInCompose } from './compose-site.js';
import { operationsFor } from './order.js';
import type { RehearsalOutcome } from './rehearsal.js';
import { byHandOf, runbookOnPods } from './on-pods.js';
import { preconditionsOf } from './preconditions.js';
import { describeUsersSite } from './users-site.js';
import { listFixes } from './fixes.js';
import { listWriteOutages } from '../../verdict/explain/load-outages.js';

/** What the twins have shown of a change. */
export interface Evidence {
  outcome: RehearsalOutcome;
  rehearsal?: { result: RunResult; run: string } | undefined;
  findings: readonly Finding[];
  remaining: Observation[];
}

const NO_REMEDIES = { remedies: { patchCommand: null, editConfig: null, byHand: [] }, patch: null, runbookPatch: null };
const NOT_ALONE =
  'Do not apply this patch alone. runbook-script.md applies it, after the checks that its fixes need.\n';

/** The runbook of a change, with its own patch and that of the fixes which are safe alone. One that has failed gets none. */
export function writeRunbook(
  plan: Plan,
  change: Change,
  { outcome, rehearsal, findings, remaining }: Evidence,
  patchPath: string,
): { runbook?: Runbook; remedies: Remedies; patch: string | null; runbookPatch: string | null } {
  const { edits, operations, safePart } = change;
  const makeRemedies = (own: readonly Edit[], path = patchPath): ReturnType<typeof remediesFor> =>
    remediesFor(plan.input, own, { patchPath: path, version: plan.standard.configuration.version });
  if (edits.length + change.leftOut.length === 0) return NO_REMEDIES;
  const { remedies: byHandOnly, ...onPods } = byHandOf(plan.input)
    ? runbookOnPods(plan.input, change)
    : { remedies: null };
  // The files of a Compose project can be patched, also where no command can put them in force.
  const ofPods = isInCompose(plan.input) ? null : byHandOnly;
  const whole = ofPods
    ? { remedies: ofPods, patch: null }
    : makeRemedies(edits, join(dirname(patchPath), RUNBOOK_PATCH));
  const files = editFiles(plan.input, edits);
  const site = describeUsersSite(plan, change, files, { patchPath, patchCommand: whole.remedies.patchCommand });
  const fixes = listFixes(plan, change, findings, site);
  const { steps, back } = writeScript(site, operationsFor(plan, edits, 'before'));
  const runbook = {
    ...outcome,
    run: rehearsal?.run ?? null,
    fixes: whole.patch === null ? fixes.map((one) => ({ ...one, notInPatch: undefined })) : fixes,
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
  const withheld = ofPods ? [] : fixes.filter(({ notInPatch }) => notInPatch !== undefined);
  const byHand = [
    ...whole.remedies.byHand,
    ...withheld.flatMap(({ changes, notInPatch }) => changes.map((one) => `${one} (by the runbook: ${notInPatch})`)),
    ...manual.flatMap(({ warning }) => remarkOf(warning, plan).fix?.changes ?? []),
  ];
  const { remedies, patch } = ofPods ? whole : makeRemedies(safePart.patched);
  const { editConfig } = ofPods ?? makeRemedies(safePart.edits).remedies;
  return {
    runbook,
    remedies: { ...remedies, editConfig, byHand: [...new Set(byHand)] },
    patch,
    runbookPatch: byHandOnly ? null : whole.patch && NOT_ALONE + whole.patch,
  };
}

/** What became of an operation in the rehearsal. An outage counts for the step during which it began. */
function seenOf(index: number, result: RunResult | undefined): Pick<RunbookStep, 'state' | 'outageMs'> {
  const step = result?.steps?.[index];
  if (!result || !step || step.endedAtMs === null) return { state: 'not-tried' };
  const { beganAtMs, endedAtMs, missed } = step;
  const outageMs = listWriteOutages(result)
    .filter(({ fromMs }) => fromMs >= beganAtMs && fromMs < endedAtMs)
    .reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
  return { state: missed === null ? 'done' : 'failed', outageMs };
}
