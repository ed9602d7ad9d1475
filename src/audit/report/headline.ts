import { formatDuration } from '../../core/units.js';
import { formatCount } from '../../verdict/report/format.js';
import { byGravity } from '../findings/diagnose.js';
import { drillNamed } from '../drills/registry.js';
import { cancelledIn, harmsOf, observationsOf } from '../findings/outcomes.js';
import { describeFailedCheck } from '../findings/readings.js';
import { allDrills, type DrillOutcome, type ObjectiveOutcome, type Observation, type Remark } from '../result.js';
import { lacksSource, verdictOf, type Judged } from '../findings/verdict.js';
import { measureOf } from './drill-rows.js';
import { describeState, listObjectives, nameOfObjective, qualify, sentence, shownObjectives } from './words.js';

type Headline = [first: string, second: string];

/**
 * Two short sentences: the worst result, and where to start. They are made of kinds, numbers, names and rules' titles,
 * never of a run's text. They name no change, since a change is never shown without its preconditions and cost.
 */
export function headlineOf(judged: Judged): string {
  return (judged.state === 'static' ? summarizeFiles(judged) : summarizeDrills(judged)).map(sentence).join(' ');
}

/** The sentence with each missed objective that `headlineOf` does not name after drills. Empty if there is none. */
export function describeOtherMisses({ objectives, state }: Judged): string[] {
  const first = findGravestMiss(objectives);
  const others = objectives.filter((one) => one.state === 'missed' && one.worst !== first);
  // Without a measured miss, the headline has named what the settings rule out.
  if (state === 'static' || others.length < (first ? 1 : 2)) return [];
  const parts = others.map((one) => `${listObjectives([one])} (${describeState(one)})`);
  return [`${first ? 'Also missed' : 'Missed'}: ${parts.join('; ')}.`];
}

function findGravestMiss(objectives: readonly ObjectiveOutcome[]): Observation | undefined {
  return objectives.flatMap(({ worst }) => (worst?.misses ? worst : [])).toSorted(byGravity)[0];
}

function summarizeFiles(judged: Judged): Headline {
  if (lacksSource(judged))
    return [
      "no file was read, so these are Patroni's defaults",
      'run "patroni-chaos audit ." in the folder of your cluster',
    ];
  const { warnings } = judged;
  const first = warnings.find(({ accepted }) => accepted === undefined);
  const ruledOut = summarizeRuledOut(judged);
  if (ruledOut) return ruledOut;
  const open = shownObjectives(judged).filter(({ state }) => state === 'unknown');
  if (open.length > 0)
    return [describeUndecided(open, judged), first && !first.restsOn ? pointToCause(first) : pointToTest(judged)];
  if (first) return [first.title, pointToCause(first)];
  if (warnings.length === 0) return ['nothing found in the files', 'no drill has run'];
  return [
    'nothing else found in the files',
    `you have accepted ${formatCount(warnings.length, 'warning')}; no drill has run`,
  ];
}

/** Undefined unless the settings alone miss an objective. */
function summarizeRuledOut({ objectives, warnings, findings }: Judged): Headline | undefined {
  const listMissed = ({ rule, restsOn }: Remark): ObjectiveOutcome[] =>
    objectives.filter(({ ruledOutBy }) => !restsOn && ruledOutBy?.includes(rule));
  const all = [...findings.flatMap(({ cause }) => cause ?? []), ...warnings].filter((one) => listMissed(one)[0]);
  const ruling = all.find(({ accepted }) => accepted === undefined) ?? all[0];
  if (ruling?.title !== undefined)
    return [`${ruling.title}, which rules out ${listObjectives(listMissed(ruling))}`, pointToCause(ruling)];
  const missed = objectives.filter(({ state }) => state === 'missed');
  return missed.length > 0 ? [`the files rule out ${listObjectives(missed)}`, 'the report says why'] : undefined;
}

function summarizeDrills(judged: Judged): Headline {
  const { objectives } = judged;
  const miss = findGravestMiss(objectives);
  if (miss) return [describeHarm(miss, judged), pointToFinding(miss, judged)];
  const ruledOut = summarizeRuledOut(judged);
  if (ruledOut) return ruledOut;
  const drills = allDrills(judged);
  if (observationsOf(drills).length === 0) return ['no drill has a result', 'no objective is decided'];
  const [harm] = harmsOf(drills).toSorted(byGravity);
  if (verdictOf(judged) !== 'pass') {
    const open = objectives.filter(({ state }) => state === 'unknown');
    return [harm ? describeHarm(harm, judged) : describeLongestOutage(judged), describeUndecided(open, judged)];
  }
  if (harm) return [`no objective is missed, but ${describeHarm(harm, judged)}`, pointToFinding(harm, judged)];
  const kept = isEveryWriteKept(drills) ? ', and no acknowledged write was lost' : '';
  return [`all objectives met${kept}`, describeLongestOutage(judged)];
}

const UNTESTED: Readonly<Record<NonNullable<ObjectiveOutcome['untested']>, string>> = {
  way: "a part of the applications' path is not tested",
  dcs: 'a part of the DCS is not tested',
  settings: 'what a commit guarantees is not known',
  reads: 'a part of the path for reads is not tested',
  promotion: 'a part of the promotion is not tested',
  rejoin: "a part of a node's rejoin is not tested",
  sites: 'the sites of some hosts are not known',
  cluster: 'a part of the cluster is not tested',
};

/** Each objective's own card has its whole reason. */
function describeUndecided(open: readonly ObjectiveOutcome[], { objectives, error }: Judged): string {
  if (open.length === 0) return error === undefined ? 'the result is not complete' : 'an error ended the drills';
  const which = open.length === objectives.length ? 'all objectives' : listObjectives(open);
  const { untested: part, untestedKind: kind } = open.find(({ untested }) => untested) ?? {};
  const ofFiles = kind === 'unread' ? 'a part of the configuration was not read' : 'the files lack information';
  const why = kind === 'unread' || kind === 'assumed' ? ofFiles : part && UNTESTED[part];
  return `${which} ${open.length > 1 ? 'are' : 'is'} undecided${why ? `, since ${why}` : ''}`;
}

function pointToTest({ questions }: Judged): string {
  const { lines = [], options = lines, commands: [first] = [] } = questions ?? {};
  if (options.length > 0) return `settle it with ${formatCount(options.length, 'answer')}`;
  if (!first) return 'the report says why';
  return first.breaksCluster ? 'run patroni-chaos drill, which breaks your cluster' : `settle it with ${first.command}`;
}

function describeLongestOutage(judged: Judged): string {
  const outages = observationsOf(allDrills(judged)).filter(({ kind, isForced }) => kind === 'outage' && !isForced);
  const [longest] = outages.toSorted(byGravity);
  if (!longest) return 'no write outage was judged';
  const among = `in ${formatCount(new Set(outages.map(({ drill }) => drill)).size, 'drill')}`;
  const worst = longest.value > 0 ? `at worst ${describeHarm(longest, judged)}` : 'no failure stopped the writes';
  return verdictOf(judged) === 'pass' ? worst : `${among}, ${worst}`;
}

/** Every drill that has run must have shown it: one that could not tell may have lost writes. */
function isEveryWriteKept(drills: readonly DrillOutcome[]): boolean {
  const { lost, unknown } = cancelledIn(drills);
  const hasKept = ({ run, measures }: DrillOutcome): boolean => {
    const loss = measureOf(measures, 'loss');
    return run === null || (loss?.value === 0 && loss.erased === undefined);
  };
  return lost + unknown === 0 && drills.every(hasKept);
}

/** "the loss of the DCS stopped writes for 64.7 s (RTO 45 s)" */
function describeHarm(harm: Observation, { objectives }: Judged): string {
  const { kind, value, worstMs, unit, lastsUntilHeal, isHealed, unended, sign, check } = harm;
  const { failure } = drillNamed(harm.drill);
  const formatLimit = (name: ObjectiveOutcome['name']): string => {
    const objective = objectives.find((one) => one.name === name && one.limit !== null);
    return objective ? ` (${nameOfObjective(objective)})` : '';
  };
  const worstTiming = worstMs === undefined ? '' : `, or ${formatDuration(worstMs)} with the worst timing`;
  const atWorst = harm.endlessWait === undefined ? worstTiming : ', and at worst without end';
  const length = lastsUntilHeal
    ? `for as long as it lasted${formatLimit('rto')}`
    : `for ${unended || isHealed ? 'at least ' : ''}${formatDuration(value)}${atWorst}${formatLimit('rto')}`;
  switch (kind) {
    case 'no-cluster':
      return `even before any fault, ${sign === 'no-way-in' ? 'clients did not reach the cluster' : 'the twin formed no working cluster'}`;
    case 'split-brain':
      if (unit !== 'writes') return 'even before any fault, the twin had more than one primary';
      return qualify(`${failure} let a second primary take ${formatCount(value, 'write')}`, harm);
    case 'loss':
      return `${failure} lost ${formatCount(value, 'acknowledged write')}${formatLimit('rpo')}`;
    case 'outage':
      return `${failure} stopped writes ${unended === 'for-good' ? 'indefinitely' : length}`;
    case 'hang':
      if (harm.serviceDown) return `the service ${harm.serviceDown} did not recover from ${failure}`;
      return `${failure} left clients hanging ${length}`;
    case 'unanswered':
      return `${failure} left ${formatCount(value, 'session')} without an answer`;
    case 'misroutes':
      return `${failure} sent ${formatCount(value, 'session')} for writes to a replica`;
    case 'no-route':
      return `after ${failure}, clients were not served`;
    case 'no-lead':
      return 'a node could not take the primary role';
    case 'stuck':
      return `${failure} left a node out of the cluster`;
    case 'failed-check':
      return `after ${failure}, ${describeFailedCheck(check ?? '')}`;
    case 'read-outage':
      return `${failure} stopped reads for as long as it lasted`;
    case 'failover':
      return `${failure} demoted the leader`;
    case 'stale-reads':
      return `${failure} kept serving old rows`;
  }
}

/** Points to the finding that has this very harm. */
function pointToFinding({ drill, kind, check }: Observation, { findings }: Judged): string {
  const finding = findings.find(({ harm, others }) =>
    [harm, ...others].some((one) => one.isHarm && one.drill === drill && one.kind === kind && one.check === check),
  );
  if (finding?.isUnreachable) return 'no setting meets that objective';
  if (finding?.cause) return pointToCause(finding.cause);
  if (finding?.at !== undefined) return `start at ${finding.at}`;
  if (finding?.advice !== undefined) return 'its finding says what to do';
  return `no rule knows the cause: start with the run of ${drill}`;
}

function pointToCause({ accepted, setting, at, fix }: Remark): string {
  if (accepted !== undefined) return 'you have accepted the cause';
  const proof = fix?.status === 'proven' ? ': the runbook has a proven fix' : '';
  if (setting !== undefined) return `start with ${setting}${at === null ? '' : ` (${at})`}${proof}`;
  if (at !== null) return `start at ${at}${proof}`;
  return fix ? 'the report has a fix and its cost' : 'the report has the details';
}
