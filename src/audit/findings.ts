import type { Edit } from '../rules/edit.js';
import type { Fix, Warning } from '../rules/rule.js';
import { byGravity, diagnose, statusOf, unexplained, type Diagnosis } from './diagnose.js';
import { harmsOf, observationsOf, outcomeOf, type Endings } from './outcomes.js';
import { describeEdit, placeOf } from './places.js';
import { fixKey, type Plan } from './plan.js';
import {
  isRecommended,
  type DrillOutcome,
  type Finding,
  type Observation,
  type Remark,
  type TriedFix,
} from './result.js';

export interface Conclusions {
  findings: Finding[];
  warnings: Remark[];
  /** The edits of each fix to make, that of the worst finding first. */
  fixes: (readonly Edit[])[];
}

interface Context {
  plan: Plan;
  harms: Observation[];
  endings: Endings;
}

type Explained = Finding & { diagnosis: Diagnosis };

const NO_RULE = 'No rule knows its cause: see the run.';
const OF_DRIVER =
  'Give the driver timeouts and keepalives. The run compares its defaults with the recommended settings.';

/** Puts together what the rules say, what the drills measured, and what the fixes did. */
export function conclude(plan: Plan, drills: readonly DrillOutcome[], endings: Endings): Conclusions {
  const harms = harmsOf(drills);
  const diagnoses = diagnose(plan.warnings, harms);
  const all = diagnoses.map((diagnosis) => explained(diagnosis, { plan, harms, endings }));
  const kept = all.filter((one) => !isRefuted(one, all)).toSorted((a, b) => byGravity(worstOf(a), worstOf(b)));
  const unshown = plan.warnings.filter(
    (one) => !one.isGuess && !kept.some(({ diagnosis }) => diagnosis.warning === one),
  );
  const isOwnProject = plan.input.stack.project !== undefined;
  return {
    findings: [
      ...kept.map(({ diagnosis: _diagnosis, ...finding }) => finding),
      ...withoutCause(unexplained(harms, diagnoses), plan, endings),
    ].toSorted((a, b) => byGravity(worstOf(a), worstOf(b))),
    warnings: unshown.map(
      (warning) => all.find(({ diagnosis }) => diagnosis.warning === warning)?.cause ?? remarkOf(warning, plan),
    ),
    fixes: kept.flatMap(({ cause, diagnosis: { warning } }) =>
      warning.fix && (isOwnProject || isRecommended(cause?.fix)) ? [warning.fix.edits] : [],
    ),
  };
}

function worstOf({ harm, others }: Finding): Observation {
  return [harm, ...others].toSorted(byGravity)[0] ?? harm;
}

/** Its fix did nothing, and that of another rule did: so the other one has the cause. */
function isRefuted({ cause, diagnosis }: Explained, all: readonly Explained[]): boolean {
  const cured = all.filter((other) => isRecommended(other.cause?.fix)).flatMap((other) => other.diagnosis.harms);
  return cause?.fix?.status === 'no-help' && diagnosis.harms.every((harm) => cured.includes(harm));
}

function explained(diagnosis: Diagnosis, context: Context): Explained {
  const { warning } = diagnosis;
  const [harm, ...others] = diagnosis.harms;
  const remark = remarkOf(warning, context.plan);
  const fix = remark.fix && { ...remark.fix, ...tried(diagnosis, remark.fix, context) };
  const isUnreachable = warning.isUnreachable === true;
  const advice = isUnreachable ? 'No setting reaches this objective: choose another one.' : undefined;
  return { diagnosis, harm, others, cause: { ...remark, fix }, advice, isUnreachable };
}

function remarkOf({ about, text, cause, fix }: Warning, { input }: Plan): Remark {
  const blamed = cause ?? fix?.edits[0];
  const untried = ({ edits, cost }: Fix): TriedFix => {
    return { changes: edits.map((edit) => describeEdit(input, edit)), cost, status: 'not-tried' };
  };
  return { rule: about, text, at: blamed ? placeOf(input, blamed) : null, fix: fix && untried(fix) };
}

function tried({ warning, harms: [harm] }: Diagnosis, { cost }: TriedFix, context: Context): Partial<TriedFix> {
  const { plan, harms, endings } = context;
  if (plan.input.stack.project) return { whyNotTried: 'your compose project is never changed' };
  const drill = plan.drills.find(({ name }) => name === harm.drill);
  const outcome = drill && outcomeOf(drill, endings.get(fixKey(warning, harm.drill)));
  const seen = observationsOf(outcome ? [outcome] : []);
  const after = seen.find(({ kind }) => kind === harm.kind);
  if (!after) return { whyNotTried: outcome?.reason ?? 'its run has not measured this' };
  const isNew = (one: Observation): boolean => !harms.some((old) => old.drill === one.drill && old.kind === one.kind);
  const added = seen.filter((one) => one.isHarm && isNew(one));
  const isWorse = added.some((one) => byGravity(one, harm) < 0);
  return {
    after,
    status: isWorse ? 'no-help' : statusOf(harm, after, plan.standard.promises.spreadMs),
    cost: [cost, ...added.map(({ text }) => `With it, ${text}.`)].join(' '),
  };
}

/** One finding for each kind of harm, and one for each drill that has no remedy. */
function withoutCause(harms: readonly Observation[], { drills }: Plan, endings: Endings): Finding[] {
  const hasClients = [...endings.values()].some((one) => 'result' in one && one.result.clients?.length);
  const noRemedyOf = ({ drill, kind }: Observation): string | undefined =>
    kind === 'outage' || kind === 'hang' ? drills.find(({ name }) => name === drill)?.noRemedy : undefined;
  const groupOf = (harm: Observation): string => noRemedyOf(harm) ?? harm.kind;
  return [...new Set(harms.map(groupOf))].flatMap((group) => {
    const [harm, ...others] = harms.filter((one) => groupOf(one) === group).toSorted(byGravity);
    if (!harm) return [];
    const noRemedy = noRemedyOf(harm);
    const usual = harm.kind === 'hang' && hasClients ? OF_DRIVER : NO_RULE;
    const advice = noRemedy === undefined ? usual : `${noRemedy} To accept it: \`--drills '!${harm.drill}'\`.`;
    return { harm, others, advice, isUnreachable: noRemedy !== undefined, ...(noRemedy && { standsApart: true }) };
  });
}
