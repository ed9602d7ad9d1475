import { suggestDrills } from '../../scenario/file/suggest.js';
import { UsageError } from '../../core/errors.js';
import type { Objectives, Warning } from '../../rules/rule.js';
import { matching } from '../../scenario/file/select.js';
import { standardOf, warningsOf } from '../../rules/weigh/configuration.js';
import type { Drill } from '../drills/define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { DRILLS, twinDrills } from '../drills/registry.js';
import { markAgreed, weighUnknowns } from '../../rules/weigh/few-values.js';
import type { Input, Stack } from '../../deployment/input/input.js';
import { PROBLEMS } from '../../rules/registry.js';
import { didYouMean } from '../../core/nearest.js';

/** All that is known before the first drill. */
export interface Plan {
  input: Input;
  standard: Standard;
  warnings: Warning[];
  drills: Drill[];
  /** Those that fit the cluster, and that the user did not choose. */
  leftOut: Drill[];
  /** The names of the warnings whose fixes the user wants, also where they are only options. */
  chosenFixes?: readonly string[] | undefined;
  /** The user's own cluster, where the drills run on that and not on a twin. */
  usersStack?: Stack;
  /** Its addresses that refuse the load's login. */
  unmeasured?: readonly string[] | undefined;
  /** The addresses of proxies that poll its members, and that the load goes past. */
  pollers?: readonly string[] | undefined;
  /** A name of the primary that applications may use, and the load does not. */
  dnsName?: string | undefined;
}

/** A drill on the twin as it is, or after the runbook. */
export interface Trial {
  /** The name of its run directory. */
  key: string;
  drill: Drill;
  standard: Standard;
  stack: Stack;
}

/** `only`: patterns of drills. @throws UsageError if they leave none. */
export async function planAudit(input: Input, objectives: Objectives, only?: string): Promise<Plan> {
  const standard = await standardOf(input, objectives);
  const chosen = chooseDrills(twinDrills(standard), only);
  const { warnings, alternatives } = await weighUnknowns(
    input,
    objectives,
    await warningsOf(input, objectives),
    twinDrills,
  );
  const untested = markAgreed(standard.untested ?? [], alternatives);
  return { input, standard: { ...standard, untested, alternatives, warnings }, warnings, ...chosen };
}

/** @throws UsageError for a name that no rule has. */
export function chooseFixes(plan: Plan, names: readonly string[] = []): Plan {
  const known = PROBLEMS.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return { ...plan, chosenFixes: names };
  throw new UsageError(`expected --with-fix with the name of a warning, got ${unknown}${didYouMean(unknown, known)}`);
}

/** @throws UsageError if the patterns of `only` leave none. */
export function chooseDrills(fitting: readonly Drill[], only: string | undefined): Pick<Plan, 'drills' | 'leftOut'> {
  const chosen = matching(
    DRILLS.map(({ name }) => name),
    only,
    noDrill,
  );
  const drills = fitting.filter(({ name }) => chosen.includes(name));
  if (drills.length === 0) {
    const hint = `These do: ${fitting.map(({ name }) => name).join(', ')}.`;
    throw new UsageError(`expected --drills with one that fits this cluster, got ${only}`, { hint });
  }
  return { drills, leftOut: fitting.filter((drill) => !drills.includes(drill)) };
}

function noDrill(pattern: string, names: readonly string[]): UsageError {
  const message = `expected --drills with names of drills, got ${pattern}${suggestDrills(pattern, names)}`;
  return new UsageError(message, { hint: `There are: ${names.join(', ')}.` });
}

export function drillTrials(plan: Plan, drills = plan.drills): Trial[] {
  const { input, usersStack: stack = input.stack, standard } = plan;
  return drills.map((drill) => ({ key: drill.name, drill, standard, stack }));
}
