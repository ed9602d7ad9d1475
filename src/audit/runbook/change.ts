import { createHash } from 'node:crypto';
import type { Warning } from '../../rules/rule.js';
import { scenarioSchema } from '../../scenario/file/schema.js';
import type { Operation } from '../../scenario/steps/operations.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { prepareDrill, type Runnable, type Standard, type Additions } from '../twin/drill-job.js';
import type { Drill } from '../drills/define-drill.js';
import { twinDrills } from '../drills/registry.js';
import { combineFixes, type CombinedFixes, type Restrictions } from '../patch/combine-fixes.js';
import { editInput } from '../../deployment/input/edit-input.js';
import type { Plan, Trial } from '../plan/plan.js';
import { standardOf } from '../../rules/weigh/configuration.js';
import { selectSafePart, type SafePart } from '../patch/safe-alone.js';
import { listUnverified } from './unverified.js';
import { operationsFor } from './order.js';
import { editFiles } from '../patch/file-edits.js';
import { chooseVariant } from './users-site.js';

/** All fixes together, as a change to a running cluster. */
export interface Change extends CombinedFixes {
  /** Part of the names of its runs, so that a resumed audit takes none of another change. */
  id: string;
  operations: Operation[];
  safePart: SafePart;
  /** What the drills on the changed twin are judged by. */
  standard: Standard;
  /** What an audit of the changed configuration says. */
  warningsAfter: Warning[];
}

/** `warnings`: the most urgent first. */
export async function planChange(
  plan: Plan,
  warnings: readonly Warning[],
  restrictions?: Restrictions,
): Promise<Change> {
  const {
    input,
    standard: { objectives, untested = [] },
  } = plan;
  const combined = await combineFixes(input, objectives, warnings, restrictions);
  const safePart = await selectSafePart(plan, warnings, combined);
  const confirm: Operation[] = listUnverified(combined).length > 0 ? [{ do: 'confirm' }] : [];
  const operations = operationsFor(plan, combined.edits, 'after').toSpliced(1, 0, ...confirm);
  const id = createHash('sha256')
    .update(JSON.stringify([combined.stack, operations]))
    .digest('hex')
    .slice(0, 6);
  const standard = {
    ...(await standardOf(await editInput(input, combined.edits), objectives)),
    untested,
    warnings: combined.warnings,
  };
  const warningsAfter = combined.warnings.filter(({ isGuess }) => !isGuess);
  return {
    ...combined,
    made: withShortfalls(combined.made, warningsAfter),
    id,
    operations,
    safePart,
    standard,
    warningsAfter,
  };
}

/** A fix whose own warning outlasts the change says what remains. */
function withShortfalls(made: CombinedFixes['made'], after: readonly Warning[]): CombinedFixes['made'] {
  return made.map((warning) => {
    const { fix, about } = warning;
    const left = after.find((one) => one.about === about);
    if (!fix || !left) return warning;
    const verdict =
      left.outageMs === undefined && !left.rulesOut ? 'It is not enough' : 'It does not meet the objective';
    return { ...warning, fix: { ...fix, cost: `${fix.cost} ${verdict}: after the runbook, ${left.text}.` } };
  });
}

/** The name of the run of a drill, or of the `rehearsal`, with a change. */
export function keyWith({ id }: Change, name: string): string {
  // A stored rehearsal without this ending has not run the shell text, so a resumed audit does not take it.
  return `${name}--change-${id}${name === NO_FAULT.name ? '-sh' : ''}`;
}

/** The same steps as before the change, judged by what the changed configuration promises. */
export function changedTrial(change: Change, drill: Drill): Trial {
  const { stack, standard } = change;
  const now = twinDrills(standard).find(({ name }) => name === drill.name);
  return {
    key: keyWith(change, drill.name),
    drill: {
      ...drill,
      isSurvived: now?.isSurvived ?? true,
      ...(now?.forecast && { forecast: now.forecast }),
    },
    standard,
    stack,
  };
}

/** A drill on a twin that starts without the fixes, and gets them by the runbook. @throws as prepareDrill */
export async function prepareChanged(
  plan: Plan,
  { operations, edits }: Change,
  { drill, stack, standard }: Trial,
  additions: Additions,
): Promise<Runnable> {
  const before = (await prepareDrill(drill, plan.input.stack, plan.standard, additions)).scenario.stack;
  const { scenario } = await prepareDrill(drill, stack, standard, additions);
  // The fault has to hit the node at which it did harm.
  const after = { ...scenario.stack, firstLeader: before.firstLeader };
  const variant = chooseVariant(plan.input, editFiles(plan.input, edits).files);
  return {
    scenario: { ...scenario, stack: after, change: { before, after, operations, variant } },
    ...(await resolveStack(after)),
  };
}

const NO_FAULT: Drill = {
  name: 'rehearsal',
  title: 'The runbook is carried out under load',
  steps: [],
  ...{ hits: '', failure: 'the runbook', harshness: 0, situations: [], neededBy: [], demands: [] },
  isSurvived: false,
};

/** The runbook as a scenario. It may cost an outage, but no write and no failover. @throws as prepareDrill */
export async function prepareRehearsal(plan: Plan, change: Change, additions: Additions): Promise<Runnable> {
  const { scenario } = await prepareChanged(plan, change, changedTrial(change, NO_FAULT), additions);
  delete scenario.isDrill;
  const stack = scenario.change?.before ?? scenario.stack;
  const { name, steps, expect, recoveryTimeout } = scenarioSchema.parse({
    name: 'rehearsal',
    title: scenario.title,
    steps: [{ change: 'now' }],
    recoveryTimeout: '30s',
    expect: { leader: 'stays', writeOutage: 'any', misroutes: '>= 0', readsOnPrimary: '>= 0' },
  });
  return { scenario: { ...scenario, name, stack, steps, expect, recoveryTimeout }, ...(await resolveStack(stack)) };
}
