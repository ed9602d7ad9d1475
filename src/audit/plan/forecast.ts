import { needsStandby } from '../../verdict/hazards/promises.js';
import { isExpectedIn, showsIn, HARMS_OF, OBJECTIVES } from '../../rules/weigh/failure.js';
import type { ObjectiveName, Untested } from '../../rules/weigh/standard.js';
import type { Drill, Plan } from './plan.js';
import type { ObjectiveForecast, ObjectiveOutcome } from '../result.js';
import type { Warning } from '../../rules/rule.js';
import { isOpenWithoutDrills } from '../../rules/weigh/untested.js';
import { mayCause } from '../../rules/weigh/may-cause.js';

/** What the drills will show, by the promises of the configuration and the symptoms of its warnings. */

/** A way in which a warning can miss an objective. */
interface Risk {
  objective: ObjectiveName;
  /** Absent where the settings alone rule the objective out. */
  drill?: string;
  isCertain: boolean;
}

function listRisks(warning: Warning, plan: Plan): Risk[] {
  const { rulesOut, restsOn, isGuess, outageMs, assumption } = warning;
  const ofSettings = rulesOut ? [{ objective: rulesOut, isCertain: !restsOn }] : [];
  // Such a guess is about timers that are within the RTO, or about what the twin takes to be sound.
  if (isGuess && (outageMs ?? assumption) !== undefined) return ofSettings;
  const inDrills = [...plan.drills, ...plan.leftOut].flatMap((drill) => listRisksIn(drill, warning, plan));
  const indirect = isGuess ? [] : listEndangered(warning, plan).map((objective) => ({ objective, isCertain: false }));
  return [...ofSettings, ...inDrills, ...indirect];
}

/** Returns the objectives that a warning may miss although none of its symptoms is about them. */
function listEndangered(warning: Warning, { standard }: Plan): ObjectiveName[] {
  const { severity, rulesOut, isRefinement, canMissRto, symptoms = [] } = warning;
  const losesStandby = needsStandby(standard.configuration) && symptoms.some(({ harm }) => harm === 'stuck');
  const isSlow = canMissRto === true && standard.objectives.rtoMs !== undefined;
  const stopsWrites = severity === 'no-failover' || losesStandby || isSlow;
  const losesWrites =
    rulesOut === 'one-primary' || (severity === 'data-loss' && symptoms.length === 0 && !isRefinement);
  return OBJECTIVES.filter((name) => (name === 'rto' && stopsWrites) || (name === 'rpo' && losesWrites));
}

function listRisksIn(drill: Drill, warning: Warning, { standard }: Plan): Risk[] {
  return (warning.symptoms ?? []).flatMap((symptom) => {
    const { harm: kind, check, isExpected } = symptom;
    const objective = OBJECTIVES.find((name) => HARMS_OF[name].includes(kind));
    if (!objective || isExpected === false || !showsIn(drill, symptom)) return [];
    if (objective === 'rto' && standard.objectives.rtoMs === undefined) return [];
    const isSure = isExpectedIn(drill, symptom) && !warning.isGuess && !warning.restsOn;
    // `markAssumed` has weighed these parts against the mistake, which has stayed certain.
    const isWeighed = (one: Untested): boolean =>
      one.kind === 'unread' && (warning.rulesOut === objective || one.part === 'cluster');
    const isOfWay = drill.situations.some((one) => one === 'proxy-lost' || one === 'holder-lost');
    const circumstances = { ...standard, failure: drill, missesWithAnyWay: !drill.isSurvived && !isOfWay };
    const isInDoubt = standard.untested?.some(
      (part) => !isWeighed(part) && mayCause(part, { kind, check, misses: objective }, circumstances),
    );
    return { objective, drill: drill.name, isCertain: isSure && !isInDoubt };
  });
}

/** Returns the objectives that a warning is certain to miss. */
export function forecastMisses(warning: Warning, plan: Plan): ObjectiveName[] {
  const certain = listRisks(warning, plan).filter(({ isCertain }) => isCertain);
  return OBJECTIVES.filter((name) => certain.some(({ objective }) => objective === name));
}

/** The lower, the more a warning decides: it rules an objective out, misses the RTO or another one, or leaves one open. */
export function rankByNeed(warning: Warning, plan: Plan): number {
  const misses = forecastMisses(warning, plan);
  if (warning.rulesOut && !warning.restsOn) return 0;
  if (misses.length > 0) return misses.includes('rto') ? 1 : 2;
  return warning.rulesOut ? 3 : 4;
}

function listRisksTo(objective: ObjectiveName, plan: Plan): (Risk & { warning: Warning })[] {
  return plan.warnings
    .flatMap((warning) => listRisks(warning, plan).map((risk) => ({ ...risk, warning })))
    .filter((risk) => risk.objective === objective);
}

/** Returns the names of the warnings that are certain to miss an objective, and that the user has not accepted. */
export function listFailingWarnings(objective: ObjectiveName, plan: Plan): string[] {
  return listRisksTo(objective, plan)
    .filter(({ isCertain, warning }) => isCertain && warning.accepted === undefined)
    .map(({ warning }) => warning.about);
}

/** Adds its forecast to an objective, and leaves its state as it is. */
export function addForecast(objective: ObjectiveOutcome, plan: Plan): ObjectiveOutcome {
  const { name } = objective;
  const risks = listRisksTo(name, plan);
  const certain = risks.filter(({ isCertain }) => isCertain);
  const restsOnKubeService =
    name === 'rto' && Object.values(plan.input.stack.layout?.nodes ?? {}).some(({ pod }) => pod);
  const isOpen = risks.length > 0 || restsOnKubeService || isOpenWithoutDrills(objective);
  const forecast: ObjectiveForecast = {
    state: certain.length > 0 ? 'missed' : isOpen ? 'unknown' : 'met',
    rules: [...new Set((certain.length > 0 ? certain : risks).map(({ warning }) => warning.about))],
    drills: [...new Set(certain.flatMap(({ drill }) => drill ?? []))],
    ...(restsOnKubeService && { reason: 'a Service ends no session with a pod that has fallen silent' }),
  };
  return { ...objective, forecast };
}

/** Puts the drills first that are certain to show a warning, then those that suit one best, then the longest. */
export function sortByWarnings(
  drills: readonly Drill[],
  warnings: readonly Warning[],
  lengthsMs: ReadonlyMap<string, number> = new Map(),
): Drill[] {
  const known = warnings.filter(({ isGuess }) => !isGuess);
  const rank = (drill: Drill): number => {
    if (known.some(({ symptoms }) => symptoms?.some((symptom) => isExpectedIn(drill, symptom)))) return 0;
    const pointing = known.filter(({ symptoms }) => drill.situations.some((one) => one === symptoms?.[0]?.when?.[0]));
    if (pointing.some(({ rulesOut }) => rulesOut)) return 0;
    return pointing.length > 0 ? 1 : 2;
  };
  const lengthOf = ({ name }: Drill): number => lengthsMs.get(name) ?? 0;
  // The longest fill several twins best if they come early. The first finding should come soon, though.
  const certain = drills.filter((drill) => rank(drill) === 0);
  return [
    ...certain,
    ...drills
      .filter((drill) => rank(drill) > 0)
      .toReversed()
      .toSorted((a, b) => rank(a) - rank(b) || lengthOf(b) - lengthOf(a)),
  ];
}
