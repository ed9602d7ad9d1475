import { createHash } from 'node:crypto';
import { bySeverity, type Warning } from '../../rules/rule.js';
import type { Operation } from '../../scenario/steps/operations.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { prepareDrill, type Runnable, type Additions } from '../twin/drill-job.js';
import { combineFixes, type CombinedFixes, type Restrictions } from '../patch/combine-fixes.js';
import { editInput } from '../../deployment/input/edit-input.js';
import { defineRun, listDrills, type Drill, type Plan, type Trial } from '../plan/plan.js';
import { standardOf } from '../../rules/weigh/configuration.js';
import { selectSafePart, type SafePart } from '../patch/safe-alone.js';
import { listUnverified } from './unverified.js';
import { operationsFor } from './order.js';
import { editFiles } from '../patch/file-edits.js';
import { chooseVariant } from './users-site.js';
import type { Input } from '../../deployment/input/input.js';
import type { Standard } from '../../rules/weigh/standard.js';

/** All fixes together, as a change to a running cluster. */
export interface Change extends CombinedFixes {
  /** Part of the names of its runs, so that a resumed audit takes none of another change. */
  id: string;
  operations: Operation[];
  safePart: SafePart;
  /** What the drills on the changed twin are judged by. */
  standard: Standard;
  /** The user's configuration with the fixes. */
  changedInput: Input;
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
  const changedInput = { ...(await editInput(input, combined.edits)), stack: combined.stack };
  const standard = {
    ...(await standardOf(changedInput, objectives)),
    untested,
  };
  const warningsAfter = combined.warnings.filter(({ isGuess }) => !isGuess);
  return {
    ...combined,
    made: withShortfalls(combined.made, warningsAfter),
    id,
    operations,
    safePart,
    standard,
    changedInput,
    warningsAfter,
  };
}

/** A fix whose own warning outlasts the change says what remains. */
function withShortfalls(made: CombinedFixes['made'], after: readonly Warning[]): CombinedFixes['made'] {
  return made.map((warning) => {
    const { fix, about } = warning;
    const left = after.find((one) => one.about === about);
    if (!fix || !left) return warning;
    const rest = bySeverity(left, warning) > 0 ? 'A smaller risk remains' : 'It is not enough';
    const verdict = left.outageMs === undefined && !left.rulesOut ? rest : 'It does not meet the objective';
    return { ...warning, fix: { ...fix, cost: `${fix.cost} ${verdict}: after the runbook, ${left.text}.` } };
  });
}

/** The name of the run of a drill, or of the `rehearsal`, with a change. */
export function keyWith({ id }: Change, name: string): string {
  // A stored rehearsal without this ending has not run the shell text, so a resumed audit does not take it.
  return `${name}--change-${id}${name === REHEARSAL.name ? '-sh' : ''}`;
}

/** The same failure as before the change, on the changed configuration. */
export function changedTrial(change: Change, drill: Drill): Trial {
  const { changedInput: input, standard } = change;
  const now = listDrills(input.stack, standard).find(({ name }) => name === drill.name);
  return { key: keyWith(change, drill.name), drill: now ?? drill, standard, input };
}

/** A drill on a twin that starts without the fixes, and gets them by the runbook. @throws as prepareDrill */
export async function prepareChanged(
  plan: Plan,
  { operations, edits }: Change,
  trial: Trial,
  additions: Additions,
): Promise<Runnable> {
  const before = (await prepareDrill({ ...plan, drill: trial.drill }, additions)).scenario.stack;
  const { scenario } = await prepareDrill(trial, additions);
  // The fault has to hit the node at which it did harm.
  const after = { ...scenario.stack, firstLeader: before.firstLeader };
  const variant = chooseVariant(plan.input, editFiles(plan.input, edits).files);
  return {
    scenario: { ...scenario, stack: after, change: { before, after, operations, variant } },
    ...(await resolveStack(after)),
  };
}

/** It may cost an outage, but no write and no failover. */
const REHEARSAL = defineRun(
  {
    name: 'rehearsal',
    title: 'The runbook is carried out under load',
    recoveryTimeout: '30s',
    expect: { leader: 'stays', writeOutage: 'any', misroutes: '>= 0', readsOnPrimary: '>= 0' },
  },
  [],
);

/** The runbook as a scenario. The user's limits are about failures, so it has none. @throws as prepareDrill */
export async function prepareRehearsal(plan: Plan, change: Change, additions: Additions): Promise<Runnable> {
  const { scenario } = await prepareChanged(plan, change, changedTrial(change, REHEARSAL), additions);
  const { userOptions: _limits, filesSay: _warnings, ...plain } = scenario;
  const stack = scenario.change?.before ?? scenario.stack;
  return { scenario: { ...plain, stack, steps: [{ change: 'now' }] }, ...(await resolveStack(stack)) };
}
