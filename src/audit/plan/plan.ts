import { UsageError } from '../../core/errors.js';
import type { Objectives, Warning } from '../../rules/rule.js';
import { matching } from '../../scenario/file/select.js';
import { standardOf, warningsOf } from '../../rules/weigh/configuration.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { markAgreed, weighUnknowns } from '../../rules/weigh/few-values.js';
import type { Input, Stack } from '../../deployment/input/input.js';
import { PROBLEMS } from '../../rules/registry.js';
import { didYouMean } from '../../core/nearest.js';
import { classifyFailure } from '../../rules/question/classify-failure.js';
import { findUnmetNeed } from '../../rules/question/needs.js';
import { whyLeftOut } from '../../rules/question/select-failures.js';
import type { Failure } from '../../rules/weigh/failure.js';
import type { AcceptanceEntry } from '../../scenario/file/acceptance-schema.js';
import { listFailures } from '../../scenario/file/failures.js';
import { upgradeName } from '../../scenario/file/former-names.js';
import type { Scenario, ScenarioInput } from '../../scenario/file/schema.js';
import { makeWorstCase } from '../../scenario/file/worst-case.js';

/** A failure of the list, as the rules see it on one cluster. */
export interface Drill extends Failure, AcceptanceEntry {
  name: string;
  title: string;
  /** The file of its scenario. The rehearsal and the switchover back are no failures, and have none. */
  source: string | ScenarioInput;
  /** What a game day changes in that scenario, to spare the real cluster. */
  adjust?: ((scenario: Scenario) => void) | undefined;
}

/** All that is known before the first drill. */
export interface Plan {
  input: Input;
  standard: Standard;
  warnings: Warning[];
  drills: Drill[];
  /** Those that fit the cluster, and that the user did not choose. */
  leftOut: Drill[];
  /** Each failure of the list that does not run, with the reason. */
  whyLeftOut: { name: string; reason: string }[];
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
  input: Input;
}

/** `only`: patterns of drills. @throws UsageError if they leave none. */
export async function planAudit(input: Input, objectives: Objectives, only?: string): Promise<Plan> {
  const standard = await standardOf(input, objectives);
  const chosen = chooseDrills(input, standard, only);
  const { warnings, alternatives } = await weighUnknowns(
    input,
    objectives,
    await warningsOf(input, objectives),
    (one) => listDrills(input.stack, one),
  );
  const untested = markAgreed(standard.untested ?? [], alternatives);
  return { input, standard: { ...standard, untested, alternatives }, warnings, ...chosen };
}

/** @throws UsageError for a name that no rule has. */
export function chooseFixes(plan: Plan, names: readonly string[] = []): Plan {
  const known = PROBLEMS.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return { ...plan, chosenFixes: names };
  throw new UsageError(`expected --with-fix with the name of a warning, got ${unknown}${didYouMean(unknown, known)}`);
}

/** Returns the failures of the list that apply to a cluster, the mildest first. */
export function listDrills(stack: Stack, standard: Standard): Drill[] {
  return listFailures().flatMap(({ file, ...failure }) => {
    const { name, title, acceptance } = failure;
    if (findUnmetNeed(acceptance, standard) !== undefined) return [];
    const scenario = { ...failure, stack };
    makeWorstCase(scenario);
    const { situations, isSurvived } = classifyFailure(scenario, standard);
    return { name, title, source: file, ...acceptance, situations, isSurvived };
  });
}

/** `only`: the patterns of `--drills`, which may have former names. @throws UsageError if they leave none. */
export function chooseDrills(
  { stack, accepted }: Input,
  standard: Standard,
  only: string | undefined,
): Pick<Plan, 'drills' | 'leftOut' | 'whyLeftOut'> {
  const all = listFailures();
  const patterns = only?.replaceAll(/[^\s,!]+/g, upgradeName);
  const chosen = matching(
    all.map(({ name }) => name),
    patterns,
    noDrill,
  );
  const named = patterns?.split(',').map((one) => one.trim()) ?? [];
  const reasons = new Map(all.map((one) => [one.name, whyLeftOut(one, standard, accepted)]));
  const fitting = listDrills(stack, standard).filter(({ name }) => !reasons.get(name) || named.includes(name));
  const drills = fitting.filter(({ name }) => chosen.includes(name));
  if (drills.length === 0) {
    const hint = `These do: ${fitting.map(({ name }) => name).join(', ')}.`;
    throw new UsageError(`expected --drills with one that fits this cluster, got ${only}`, { hint });
  }
  return {
    drills,
    leftOut: fitting.filter((drill) => !drills.includes(drill)),
    whyLeftOut: all.flatMap(({ name }) =>
      drills.some((one) => one.name === name) ? [] : { name, reason: reasons.get(name) ?? 'Not among --drills.' },
    ),
  };
}

function noDrill(pattern: string, names: readonly string[]): UsageError {
  const message = `expected --drills with names from the list of failures, got ${pattern}${didYouMean(pattern, names)}`;
  return new UsageError(message, { hint: `There are: ${names.join(', ')}.` });
}

/** Makes a run that is no failure of the list. */
export function defineRun(source: ScenarioInput & { title: string }, situations: Failure['situations']): Drill {
  const { name, title } = source;
  return {
    name,
    title,
    source,
    situations,
    isSurvived: true,
    needs: [],
    decides: [],
    order: Infinity,
    hits: 'the leader',
  };
}

/** On a real cluster the rules see its settings in force, as they do in `run`. */
export function drillTrials({ input, usersStack, standard, drills: planned }: Plan, drills = planned): Trial[] {
  const own = usersStack ? { stack: usersStack, accepted: input.accepted ?? {} } : input;
  return drills.map((drill) => ({ key: drill.name, drill, standard, input: own }));
}
