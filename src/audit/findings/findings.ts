import { isDeepStrictEqual } from 'node:util';
import { changing } from '../../cluster/source/edit.js';
import { listTexts, type Fix } from '../../deployment/fix.js';
import { formatList } from '../../core/words.js';
import { bySeverity, type Warning } from '../../rules/rule.js';
import { byGravity, diagnose, unexplained, type Diagnosis } from './diagnose.js';
import { occurred } from './readings.js';
import { harmsOf, type Endings } from './outcomes.js';
import type { CombinedFixes } from '../patch/combine-fixes.js';
import { describeChanges, nameSetting, placeOf } from '../../deployment/input/places.js';
import type { Plan } from '../plan/plan.js';
import type { AuditResult, DrillOutcome, Finding, Observation, Remark, TriedFix } from '../result.js';
import { describeEnactment } from '../runbook/preconditions.js';
import type { Proof } from '../runbook/proof.js';
import { quoteLog, withUsersNames } from './users-names.js';
import { forecastMisses, rankByNeed } from '../plan/forecast.js';
import { REPAIR_ARCHIVE } from '../../verdict/measure/writes/archive.js';

/** The fixes as the runbook makes them, and what the drills say of each, by its rule. */
interface Fixes extends Pick<CombinedFixes, 'made' | 'leftOut'> {
  proofs: ReadonlyMap<string, Proof>;
}

const CORRECT_LINE = "Correct the line or remove it. The twin's release may differ from yours, so check your own log.";

/** Puts together what the rules say, what the drills measured, and what the fixes did. */
export function conclude(
  plan: Plan,
  drills: readonly DrillOutcome[],
  endings: Endings,
  { made, leftOut, proofs }: Fixes = { made: [], leftOut: [], proofs: new Map() },
): Pick<AuditResult, 'findings' | 'warnings'> {
  const harms = harmsOf(drills);
  const warnings = plan.warnings.map((warning) => withFixAsMade(warning, made, plan));
  const proofOf = ({ about }: Warning): Proof | undefined => {
    const why = leftOut.find(({ warning }) => warning.about === about)?.why;
    return proofs.get(about) ?? (why === undefined ? undefined : { status: 'not-tried', whyNotTried: why });
  };
  const diagnoses = diagnose(warnings, harms);
  const findings = [
    ...diagnoses.map((diagnosis) => ({
      ...explained(diagnosis, plan, proofs.get(diagnosis.warning.about)),
      hasRivals: diagnosis.rivals.length > 0,
    })),
    ...withoutCause(unexplained(harms, diagnoses), endings),
    ...ignoredLines(plan, endings),
  ];
  const unshown = warnings.filter((one) => !one.isGuess && !diagnoses.some(({ warning }) => warning === one));
  return {
    findings: findings
      .map((finding) => withPlace(withUsersLog(finding, plan), plan))
      .toSorted((a, b) => byGravity(worstOf(a), worstOf(b))),
    warnings: unshown
      .toSorted((a, b) => byUrgency(a, b, plan))
      .map((warning) => withProof(remarkOf(warning, plan), proofOf(warning))),
  };
}

function byUrgency(a: Warning, b: Warning, plan: Plan): number {
  return (
    Number(a.accepted !== undefined) - Number(b.accepted !== undefined) ||
    rankByNeed(a, plan) - rankByNeed(b, plan) ||
    bySeverity(a, b)
  );
}

/**
 * The text and its figures stay those of the user's files, whatever the fixes before this one have changed. A reader may
 * make this fix alone, so it keeps the cost that it has there, and names the changes that it calls for.
 */
function withFixAsMade(warning: Warning, made: Fixes['made'], plan: Plan): Warning {
  const own = made.find(({ about }) => about === warning.about);
  if (!own?.fix) return own ? { ...warning, fix: undefined, whyNoFix: own.whyNoFix } : warning;
  const alone = isDeepStrictEqual(warning.fix?.edits, own.fix.edits) ? warning.fix?.cost : undefined;
  const further = made.flatMap((one) => (one.causedBy === own.about ? (remarkOf(one, plan).fix?.changes ?? []) : []));
  const costs = [
    mergedCost(alone ?? '', own.fix.cost),
    further.length > 0 && `It needs ${formatList(further)} too: see the runbook.`,
  ];
  return { ...warning, fix: { ...own.fix, cost: costs.filter(Boolean).join(' ') } };
}

function mergedCost(alone: string, inRunbook: string): string {
  if (inRunbook.includes(alone)) return inRunbook;
  return alone.includes(inRunbook) ? alone : `${alone} With the other fixes: ${inRunbook}`;
}

function withUsersLog(finding: Finding, { input, standard }: Plan): Finding {
  const names = input.imported?.legend?.names;
  const quoted = (one: Observation): Observation => {
    if (!names || !one.logLine) return one;
    const logLine = quoteLog(one.logLine, standard.configuration, names);
    // The text of a refusal ends with the program's words.
    return {
      ...one,
      logLine,
      text: one.text.replace(withUsersNames(one.logLine, standard.configuration), () => logLine),
    };
  };
  return { ...finding, harm: quoted(finding.harm), others: finding.others.map(quoted) };
}

function worstOf({ harm, others }: Finding): Observation {
  return [harm, ...others].toSorted(byGravity)[0] ?? harm;
}

function withPlace(finding: Finding, { input }: Plan): Finding {
  const path = [finding.harm, ...finding.others].find(({ setting }) => setting !== undefined)?.setting;
  const at = path === undefined ? null : placeOf(input, { of: 'layout', path });
  return at === null ? finding : { ...finding, at };
}

function explained({ warning, harms: [harm, ...others] }: Diagnosis, plan: Plan, proof: Proof | undefined): Finding {
  const isUnreachable = warning.isUnreachable === true;
  const advice = isUnreachable ? 'No setting meets this objective: choose another one.' : undefined;
  return { harm, others, cause: withProof(remarkOf(warning, plan), proof), advice, isUnreachable };
}

function withProof({ fix, ...remark }: Remark, proof: Proof | undefined): Remark {
  const { sideEffects = [], ...tried } = proof ?? {};
  return { ...remark, fix: fix && { ...fix, ...tried, cost: [fix.cost, ...sideEffects].join(' ') } };
}

/** A warning with its place in the user's files, and its fix as not tried. */
export function remarkOf(warning: Warning, plan: Plan): Remark {
  const { about, title, severity, accepted, restsOn, text, cause, fix, whyNoFix } = warning;
  const { input } = plan;
  const blamed = cause ?? fix?.edits[0];
  const untried = ({ edits, preconditions, cost }: Fix): TriedFix => {
    const changes = describeChanges(input, changing(edits));
    return {
      changes,
      how: describeEnactment(plan, edits),
      preconditions: listTexts(preconditions),
      cost,
      status: 'not-tried',
    };
  };
  return {
    rule: about,
    title,
    severity,
    accepted,
    misses: forecastMisses(warning, plan),
    restsOn,
    text,
    setting: blamed && nameSetting(input, blamed),
    at: blamed ? placeOf(input, blamed) : null,
    fix: fix && untried(fix),
    whyNoFix,
  };
}

/** One finding for each kind of harm, setting and advice. */
function withoutCause(harms: readonly Observation[], endings: Endings): Finding[] {
  const alike = Map.groupBy(harms, (harm) => {
    const { kind, check, sign, logLine, setting } = harm;
    return [kind, check, sign === 'program-refuses' ? logLine : setting, advise(harm, endings)].join();
  });
  return [...alike.values()].flatMap((same): Finding[] => {
    const [harm, ...others] = same.toSorted(byGravity);
    return harm ? [{ harm, others, advice: advise(harm, endings), isUnreachable: false }] : [];
  });
}

/** The remedy of the harm's own run. Most harms without a rule have none. */
function advise({ sign, check, drill, run }: Observation, endings: Endings): string | undefined {
  if (check === 'archiving') return REPAIR_ARCHIVE;
  if (sign === 'program-refuses') return CORRECT_LINE;
  const ending = endings.get(drill);
  const result = ending && 'runs' in ending ? ending.runs.find((one) => one.run === run)?.result : undefined;
  return result && result.remedy;
}

/** What the twin's programs have said that they go on without. It misses no objective: the drills show what follows. */
function ignoredLines({ drills, standard }: Plan, endings: Endings): Finding[] {
  const [all = []] = drills.flatMap(({ name, situations }) => {
    const ending = endings.get(name);
    return (ending && 'runs' in ending ? ending.runs : []).flatMap(({ run, result }) => {
      const observations = result.ignoredLines?.map(({ text, ...where }): Observation => {
        const reading = occurred('failed-check', true, 'is ignored', withUsersNames(text, standard.configuration));
        const when = `${where.setting?.split('.')[1] ?? 'A program'} ignores a line`;
        return { ...reading, ...where, isHarm: true, drill: name, situations, when, run };
      });
      return observations ? [observations] : [];
    });
  });
  return [...Map.groupBy(all, ({ logLine }) => logLine).values()].flatMap(([harm, ...others]) =>
    harm ? { harm, others, advice: CORRECT_LINE, isUnreachable: false } : [],
  );
}
