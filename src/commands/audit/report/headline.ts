import { formatDuration } from '../../../core/units.js';
import { grouped } from '../../../verdict/judge/events/grouped.js';
import { coded, plainText } from '../../../verdict/report/document/model.js';
import { formatCount } from '../../../verdict/report/format.js';
import { formatList } from '../../../verdict/rules/describe.js';
import { byGravity } from '../diagnose.js';
import { drillNamed } from '../drills/registry.js';
import { NO_RULE } from '../findings.js';
import { cancelledIn, observationsOf } from '../outcomes.js';
import {
  allDrills,
  type DrillOutcome,
  type Finding,
  type ObjectiveOutcome,
  type Observation,
  type Remark,
} from '../result.js';
import type { Judged } from '../verdict.js';
import { measureOf } from './drill-rows.js';
import { describeFiles } from './files.js';
import { listObjectives, nameOfObjective, sentence, shownObjectives, titleOf } from './words.js';

/**
 * What failure costs what, against the objectives, and what to do first. It names no change, since a change is never
 * shown without its preconditions and cost.
 */
export function headlineOf(judged: Judged): string {
  const { state, record, unmatchedAcceptances: unmatched = [] } = judged;
  const { count, lost, unknown } = cancelledIn(allDrills(judged));
  const fate = `${lost} of them lost${unknown > 0 ? `, and ${unknown} may be` : ''}`;
  const sentences = [
    ...(state === 'static' ? ofFiles(judged) : ofDrills(judged)),
    describeWay(judged),
    count > 0 && `${formatCount(count, 'commit')} returned without a standby after a cancel, ${fate}`,
    unmatched.length > 0 && `Accepted, but not found: ${unmatched.join(', ')}`,
    state === 'incomplete' && `The ${record ? 'drills have' : 'audit has'} not ended`,
  ];
  return sentences.flatMap((text) => (text ? text.replace(/\.?$/, '.') : [])).join(' ');
}

type Sentences = (string | false | undefined)[];

function ofFiles(judged: Judged): Sentences {
  const { warnings } = judged;
  const [ruledOut, ruling] = ruledOutIn(judged);
  const open = warnings.filter(({ accepted }) => accepted === undefined);
  const first = ruling && open.includes(ruling) ? ruling : open[0];
  const undecided = describeUndecided(shownObjectives(judged), judged);
  if (first) {
    const among = open.length > 1 ? `of ${open.length} warnings, ` : '';
    return [
      ruledOut ?? titleOf(first),
      sentence(`${among}${fixFirst(first)}; no drill has run`),
      ruledOut === undefined && undecided,
    ];
  }
  const accepted = `You have accepted ${formatCount(warnings.length, 'warning')}`;
  if (ruledOut !== undefined) return [ruledOut, `${accepted}; no drill has run`];
  if (undecided !== undefined) return [undecided, 'No drill has run', warnings.length > 0 && accepted];
  const { taken, left } = describeFiles(judged);
  return [
    `Nothing ${warnings.length > 0 ? 'else ' : ''}found in the files: ${taken}; no drill has run`,
    warnings.length > 0 && accepted,
    left,
  ];
}

/** The objectives that the files rule out and no drill has missed, as a sentence, and the warning that it names. */
function ruledOutIn({ objectives, warnings, findings }: Judged): [string | undefined, Remark | undefined] {
  const missed = objectives.filter(({ state, worst }) => state === 'missed' && !worst?.misses);
  const isBy = ({ rule }: Remark, { ruledOutBy = [] }: ObjectiveOutcome): boolean => ruledOutBy.includes(rule);
  const remarks = [...findings.flatMap(({ cause }) => cause ?? []), ...warnings];
  const ruling = remarks.find((remark) => missed.some((one) => isBy(remark, one)));
  if (!ruling) return [missed.length > 0 ? `The files rule out ${listObjectives(missed)}` : undefined, undefined];
  const others = missed.filter((one) => !isBy(ruling, one));
  const rest = others.length > 0 ? `; other settings rule out ${listObjectives(others)}` : '';
  const own = listObjectives(missed.filter((one) => isBy(ruling, one)));
  return [`${titleOf(ruling)}, which rules out ${own}${rest}`, ruling];
}

function ofDrills(judged: Judged): Sentences {
  const { objectives } = judged;
  const [ruledOut, ruling] = ruledOutIn(judged);
  const missed = objectives.flatMap(({ worst }) => (worst?.misses ? worst : [])).toSorted(byGravity);
  if (missed.length > 0 || ruledOut !== undefined)
    return [missed.length > 0 && sentence(describeCosts(missed, judged)), ruledOut, firstStep(judged, ruling)];
  const [costs, undecided] = [describeWorstCosts(judged), describeUndecided(objectives, judged)];
  if (undecided === undefined)
    return [costs === undefined ? 'All objectives met' : `All objectives met: ${costs}`, firstStep(judged)];
  if (costs === undefined) return ['No drill has a result, so no objective is decided'];
  const { size } = new Set(observationsOf(allDrills(judged)).map(({ drill }) => drill));
  return [`In ${formatCount(size, 'drill')}, ${costs}`, undecided];
}

const UNTESTED: Readonly<Record<NonNullable<ObjectiveOutcome['untested']>, string>> = {
  way: "a part of the applications' way is not tested: run patroni-chaos drill on your cluster",
  dcs: 'a part of the DCS is not tested: run patroni-chaos drill on your cluster',
  settings: 'the files have no dynamic configuration: give it with --show-config',
};

/** Those of `shown` that are undecided, with one reason. Undefined if there is none. */
function describeUndecided(shown: readonly ObjectiveOutcome[], { objectives }: Judged): string | undefined {
  const open = shown.filter(({ state }) => state === 'unknown');
  if (open.length === 0) return undefined;
  const which = open.length === objectives.length ? 'all objectives' : listObjectives(open);
  const said = `${which} ${open.length > 1 ? 'are' : 'is'} undecided`;
  const part = open.find(({ untested }) => untested)?.untested;
  if (part) return sentence(`${said}, since ${UNTESTED[part]}`);
  return `${sentence(said)} ${plainText(coded(open[0]?.reason))}`.trimEnd();
}

const WAYS = { hosts: 'clients that list all nodes', haproxy: "clients of an HAProxy like the twin's" } as const;

/** Where no proxy or address was given, an outage is that of the way which the load took instead. */
function describeWay(judged: Judged): string | undefined {
  const { assumedWay, objectives } = judged;
  if (!assumedWay || !observationsOf(allDrills(judged)).some(({ kind }) => kind === 'outage')) return undefined;
  const isMet = objectives.some(({ name, state }) => name === 'rto' && state === 'met');
  return `No proxy was given, so ${isMet ? 'the RTO holds for' : 'the outages are those of'} ${WAYS[assumedWay]}`;
}

/** Where no objective is missed: the worst of each, and the longest outage also where no RTO limits it. */
function describeWorstCosts(judged: Judged): string | undefined {
  const seen = observationsOf(allDrills(judged));
  const [longest] = seen
    .filter(({ kind, isForced }) => kind === 'outage' && !isForced)
    .toSorted((a, b) => Number(b.lastsUntilHeal === true) - Number(a.lastsUntilHeal === true) || b.value - a.value);
  const others = judged.objectives.flatMap(({ name, worst }) => (worst && name !== 'rto' ? worst : []));
  if (!longest && others.length === 0) return undefined;
  const costs = longest?.value ? [longest, ...others] : others;
  const worst = costs.length > 0 ? `at worst ${describeCosts(costs, judged)}` : 'no failure stopped the writes';
  return isEveryWriteKept(allDrills(judged)) ? `${worst}, and no acknowledged write was lost` : worst;
}

/** Every drill that has run must have shown it: one that could not tell may have lost writes. */
function isEveryWriteKept(drills: readonly DrillOutcome[]): boolean {
  const { lost, unknown } = cancelledIn(drills);
  const hasKept = ({ run, measures }: DrillOutcome): boolean =>
    run === null || measureOf(measures, 'loss')?.value === 0;
  return lost + unknown === 0 && drills.every(hasKept);
}

/** "the loss of the DCS stopped writes for 64.7 s (RTO 45 s), and a hung Patroni left two primaries" */
function describeCosts(costs: readonly Observation[], judged: Judged): string {
  const unformed = costs.find(({ kind }) => kind === 'no-cluster');
  if (unformed?.sign === 'no-way-in') return `even before any fault, ${unformed.text}`;
  if (unformed) return `before any fault, the twin formed no cluster: ${unformed.text}`;
  const clauses = [...grouped(costs, ({ drill }) => drill)].map(
    ([drill, own]) => `${drillNamed(drill).failure} ${formatList(own.map((one) => describeCost(one, judged)))}`,
  );
  return new Intl.ListFormat('en-US').format(clauses.length === 2 ? [`${clauses[0]},`, ...clauses.slice(1)] : clauses);
}

/** What a failure did, as a predicate. */
function describeCost(cost: Observation, { objectives }: Judged): string {
  const { kind, value, unit, short, text, lastsUntilHeal, follows } = cost;
  const notes = (name: ObjectiveOutcome['name'], ...measured: string[]): string => {
    const limits = objectives.filter((one) => one.name === name && one.limit !== null).map(nameOfObjective);
    return measured.length + limits.length > 0 ? ` (${[...measured, ...limits].join('; ')})` : '';
  };
  const length = lastsUntilHeal
    ? `for as long as it lasted${notes('rto', formatDuration(value))}`
    : `for ${formatDuration(value)}${notes('rto')}`;
  switch (kind) {
    case 'outage':
      return `stopped writes ${follows === 'stuck' ? 'for good' : length}`;
    case 'hang':
      return `left clients hanging ${length}`;
    case 'unanswered':
      return `left ${short} without an answer`;
    case 'misroutes':
      return `sent ${short} for writes to a replica`;
    case 'loss':
      return `lost ${formatCount(value, 'acknowledged write')}${notes('rpo')}`;
    case 'split-brain':
      return unit === 'writes' ? `let a second primary take ${short}` : 'left two primaries';
    case 'stuck':
      return 'left a node out of the cluster';
    default:
      return `showed that ${text.replace(/^(?:The|An?) /, (article) => article.toLowerCase())}`;
  }
}

/** The gravest finding that the user has not accepted, or else a warning. `ruling`: one that misses an objective. */
function firstStep({ findings, warnings }: Judged, ruling?: Remark): string | undefined {
  const own = findings.filter(({ standsApart }) => !standsApart);
  const open = own.filter(({ cause }) => cause?.accepted === undefined);
  const gravest = open.find(({ harm, others }) => [harm, ...others].some(({ misses }) => misses));
  if (gravest) return describeStep(gravest);
  if (ruling && ruling.accepted === undefined) return sentence(fixFirst(ruling));
  if (open[0]) return describeStep(open[0]);
  const accepted = [...own.flatMap(({ cause }) => cause ?? []), ...(ruling ? [ruling] : [])];
  if (accepted.length > 0) return `You have accepted ${formatList(accepted.map(({ rule }) => rule))}`;
  const [first, ...others] = warnings.filter((one) => one.accepted === undefined);
  const count = formatCount(others.length + 1, 'warning');
  return first && `The files still give ${count}: ${others.length > 0 ? fixFirst(first) : first.rule + placeOf(first)}`;
}

function describeStep({ harm, cause, at, advice, isUnreachable }: Finding): string {
  if (isUnreachable) return 'No setting reaches that objective: choose another one';
  if (cause?.fix?.status === 'proven') return sentence(`${fixFirst(cause)}: the runbook has a proven change`);
  if (cause) return sentence(fixFirst(cause));
  if (advice !== NO_RULE) return 'Give your clients timeouts first';
  return `No rule knows the cause: begin with ${at ?? `the run of ${harm.drill}`}`;
}

function fixFirst(remark: Remark): string {
  return `fix ${remark.rule} first${placeOf(remark)}`;
}

function placeOf({ at }: Remark): string {
  return at === null ? '' : ` (${at})`;
}
