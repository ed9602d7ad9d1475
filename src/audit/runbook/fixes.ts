import { remarkOf } from '../findings/findings.js';
import type { ObjectiveName } from '../../rules/weigh/standard.js';
import { forecastMisses, rankByNeed } from '../plan/forecast.js';
import type { Plan } from '../plan/plan.js';
import type { Site } from '../../run/rehearsal/script/site.js';
import { TIMERS } from '../../run/rehearsal/script/values.js';
import type { Finding, RunbookFix } from '../result.js';
import type { Change } from './change.js';
import { byHandOf } from './on-pods.js';
import { listPlainSteps } from './plain-steps.js';

type Made = Change['made'][number];

/** Returns the fixes in order of need. One that another calls for follows that one, whose plain steps make both. */
export function listFixes(plan: Plan, change: Change, findings: readonly Finding[], site: Site): RunbookFix[] {
  const { made, leftOut, safePart } = change;
  const listShown = ({ about }: Made): RunbookFix['misses'] & {} =>
    findings
      .filter(({ cause }) => cause?.rule === about)
      .flatMap(({ harm, others }) => [harm, ...others].flatMap(({ misses }) => misses ?? []));
  const describe = (warning: Made): RunbookFix[] => {
    const { rule, title, fix, misses = [] } = remarkOf(warning, plan);
    if (!fix) return [];
    const left = leftOut.find((one) => one.warning === warning);
    const isConfirmed = findings.some(({ cause }) => cause?.rule === rule);
    const isCalledFor =
      !isConfirmed && !left && !plan.warnings.some(({ about, isGuess }) => about === rule && !isGuess);
    const { changes, preconditions, cost } = fix;
    const fallsShortOf = left ? forecastShortfall(warning, plan) : listRemainingMisses(warning, plan, change);
    return [
      {
        rule,
        title,
        why: explain(warning, plan),
        misses: [...new Set([...misses, ...listShown(warning)])],
        ...(fallsShortOf.length > 0 && { fallsShortOf }),
        changes,
        preconditions,
        cost,
        isConfirmed,
        isCalledFor,
        leftOut: left?.why,
        isOption: left?.isOption,
        notInPatch: safePart.withheld.get(rule),
      },
    ];
  };
  const withCalled = (warning: Made): Made[] => [
    warning,
    ...made.filter(({ causedBy }) => causedBy === warning.about).flatMap(withCalled),
  ];
  const groups = made.filter(({ causedBy }) => causedBy === undefined).map(withCalled);
  const rank = (warning: Made): number =>
    Math.min(rankByNeed(warning, plan), listShown(warning).length > 0 ? 2 : Infinity);
  // A fix is as urgent as the later ones that build on it.
  const rankGroup = (group: Made[]): number => {
    const dependent = groups.slice(groups.indexOf(group) + 1).filter((later) => buildsOn(later, group));
    return Math.min(...group.slice(0, 1).map(rank), ...dependent.map(rankGroup));
  };
  const describeGroup = (group: Made[]): RunbookFix[] => {
    const edits = [...new Set(group.flatMap(({ fix }) => fix?.edits ?? []))];
    const byHand = byHandOf(plan.input);
    const plainSteps = byHand ? [{ text: byHand.remedy }] : listPlainSteps({ plan, site, edits });
    const [first, ...others] = group.flatMap(describe);
    return first ? [{ ...first, plainSteps }, ...others.map((one) => ({ ...one, goesWith: first.rule }))] : [];
  };
  const ranked = [
    ...groups.map((group) => ({ need: rankGroup(group), fixes: describeGroup(group) })),
    ...leftOut.map(({ warning }) => ({ need: rank(warning), fixes: describe(warning) })),
  ];
  return ranked.toSorted((a, b) => a.need - b.need).flatMap(({ fixes }) => fixes);
}

/** The objectives that a rule still misses in the files with all fixes. */
function listRemainingMisses({ about }: Made, plan: Plan, { warningsAfter, standard }: Change): ObjectiveName[] {
  const left = warningsAfter.filter((one) => one.about === about);
  return [...new Set(left.flatMap((one) => forecastMisses(one, { ...plan, standard })))];
}

/** No rule can read a fix that is made by hand, so only its own estimate tells. */
function forecastShortfall({ fixedOutageMs = 0 }: Made, { standard }: Plan): ObjectiveName[] {
  return fixedOutageMs > (standard.objectives.rtoMs ?? Infinity) ? ['rto'] : [];
}

/** All fixes count on a cluster that can fail over. Timers and a watchdog also count on each other, and on the unit. */
function buildsOn(later: readonly Made[], earlier: readonly Made[]): boolean {
  const sets = (group: readonly Made[], keys: readonly string[]): boolean =>
    group.some(({ fix }) => fix?.edits.some((edit) => keys.includes('path' in edit ? (edit.path[0] ?? '') : edit.of)));
  if (earlier[0]?.severity === 'no-failover') return true;
  return sets(later, [...TIMERS, 'watchdog']) && sets(earlier, [...TIMERS, 'unit', 'failsafe_mode']);
}

/** Only the text of the plan is about the user's files. Any other is about those with the fixes before this one. */
function explain({ about, text, causedBy }: Made, { warnings }: Plan): string {
  const own = warnings.find((one) => one.about === about);
  if (own && (!own.isGuess || causedBy === undefined)) return own.text;
  return `after ${causedBy === undefined ? 'the other fixes' : `the fix for the warning \`${causedBy}\``}: ${text}`;
}
