import { plural } from '../../core/units.js';
import { byGravity } from '../findings/diagnose.js';
import { type ObjectiveOutcome, type Observation, type Remark } from '../result.js';
import { lacksSource, type Judged } from '../findings/verdict.js';
import { sentence } from '../../core/words.js';
import { describeFigure, listObjectives, shownObjectives } from './words.js';
import { runIndex, type FoundRun } from '../../verdict/report/run-index/run-index.js';
import { headlineOf as countRuns } from '../../verdict/report/run-index/totals.js';

type Headline = [first: string, second: string];

/**
 * Short sentences: the worst result, where to start, and how many runs passed. They are made of kinds, numbers, names and rules' titles,
 * never of a run's text. They name no change, since a change is never shown without its preconditions and cost.
 */
export function headlineOf(judged: Judged, runs: readonly FoundRun[]): string {
  if (judged.state === 'static')
    return summarizeFiles(judged)
      .map((text) => sentence(text))
      .join(' ');
  return [...summarizeObjectives(judged).map((text) => sentence(text)), countRuns(runIndex(runs))].join(' ').trim();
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
    `you have accepted ${plural(warnings.length, 'warning')}; no drill has run`,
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

function summarizeObjectives(judged: Judged): string[] {
  const { objectives, findings } = judged;
  const [miss] = objectives.flatMap(({ worst }) => (worst?.misses ? worst : [])).toSorted(byGravity);
  const [missed = [], open = []] = ['missed', 'unknown'].map((state) =>
    objectives.filter((one) => one.state === state),
  );
  if (miss) {
    const summary = `${listObjectives(missed)} ${missed.length > 1 ? 'are' : 'is'} missed: ${describeFigure(miss)}`;
    return [summary, pointToFinding(miss, findings)];
  }
  const hasOpenRun = judged.drills.some(({ state }) => state !== 'passed');
  const isOpen = open.length > 0 || hasOpenRun || judged.state !== 'complete' || judged.error !== undefined;
  return summarizeRuledOut(judged) ?? [isOpen ? describeUndecided(open, judged) : 'all objectives met'];
}

const UNTESTED: Readonly<Record<NonNullable<ObjectiveOutcome['untested']>, string>> = {
  way: "a part of the applications' path is not tested",
  dcs: 'a part of the DCS is not tested',
  settings: 'what a commit guarantees is not known',
  reads: 'a part of the path for reads is not tested',
  promotion: 'a part of the promotion is not tested',
  restart: "a part of Patroni's restart is not tested",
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
  // The indented lines belong to the block above them.
  const answers = options.filter((line) => !line.startsWith(' '));
  if (answers.length > 0) return `settle it with ${plural(answers.length, 'answer')}`;
  if (!first) return 'the report says why';
  return first.breaksCluster ? 'run patroni-chaos drill, which breaks your cluster' : `settle it with ${first.command}`;
}

/** Points to the finding that has this very harm. */
function pointToFinding({ drill, kind, check }: Observation, findings: Judged['findings']): string {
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
