import { formatStamp } from '../../core/harness-version.js';
import type { HistoryEvent } from '../../history/events.js';
import type { RunResult } from '../explain/run-result.js';
import { faultsSection, isAboutApplication, omitNotes, OWN_FIGURES } from './application.js';
import { clientsSection } from './clients.js';
import { describeFaultTimes, findClock, formatMoment } from './clock.js';
import { clusterSection } from './cluster-section.js';
import { conditionsSection } from './conditions.js';
import { dataSection } from './data.js';
import { decisionsExcerpt, decisionsSection } from './decisions.js';
import { differencesSection } from './differences.js';
import { toHtml } from './document/html.js';
import { toMarkdown } from './document/markdown.js';
import { coded, foldOnPage, onPage, partsOf, soft, strong, numbers } from './document/model.js';
import type { Block, Document, Section, Span, Text } from './document/model.js';
import { collectEvidence, evidenceSection, type Shown } from './evidence.js';
import {
  duration,
  formatProfile,
  formatVersions,
  isFoundBug,
  omitUnproven,
  VERDICT_LABELS,
  CHECK_MARK,
} from './format.js';
import { Markup } from './html/escape.js';
import { operations } from './html/operations.js';
import { story } from './html/story.js';
import { otherBugsSection } from './known-bugs.js';
import { ledgerSection, splitBrainSection } from './ledger.js';
import { checksSection } from './limits.js';
import { milestonesSection, phasesSection } from './phases.js';
import { listLogRows } from './result/causes.js';
import type { ResultContext } from './result/context.js';
import { drawResult } from './result/result.js';
import { routesSection } from './routes.js';
import { settingsSection } from './settings.js';
import { describeStep } from '../../history/step-stage.js';
import type { StepSummary } from '../measure/events/step-summaries.js';
import { timeline } from './svg/timeline.js';
import { chartLines } from './terminal/chart.js';
import { hasOnlyCause } from '../explain/heading/heading.js';
import { formatTestError } from './test-errors.js';
import { waySection } from './way.js';
import type { SideOfChange } from '../../scenario/file/side-of-change.js';

export interface RunDocumentOptions extends Pick<ResultContext, 'reproduce' | 'retry'> {
  /** Files next to the page that it may link to: `run.json`, `logs/patroni1.log`. None by default. */
  beside?: readonly string[];
  parent?: Parent | undefined;
}

/** The campaign of which a run is a round. */
export interface Parent {
  /** "round 3 with new.yml" */
  place: string;
  link: Span;
}

export interface RunDocument extends Document {
  blocks: readonly Block[];
}

const TO_CHECKS: Span = { text: { text: 'All checks, with their evidence', anchor: 'checks' }, style: 'small' };

interface Run {
  result: RunResult;
  events: readonly HistoryEvent[];
  shown: Shown;
  beside: readonly string[];
  /** Whether the run got far enough for its figures to mean something. */
  isMeasured: boolean;
}

/** The run as one page, without network or scripts. Its size does not grow with the length of the run. */
export function renderHtml(result: RunResult, events: readonly HistoryEvent[], options?: RunDocumentOptions): string {
  return toHtml(describeRun(result, events, options));
}

/** The run for a pull request or a ticket: the answer is visible, and the rest is folded. */
export function renderMarkdown(
  result: RunResult,
  events: readonly HistoryEvent[],
  options?: RunDocumentOptions,
): string {
  return toMarkdown(describeRun(result, events, options));
}

/** The report of a run, from which the page, the Markdown and the terminal's summaries are made. */
export function describeRun(
  judged: RunResult,
  events: readonly HistoryEvent[],
  { beside = [], parent, ...context }: RunDocumentOptions = {},
): RunDocument {
  const reproduce = judged.sideOf?.command ?? context.reproduce;
  const isMeasured = wasMeasured(judged, events);
  const { headline, measurements, rows } = drawResult(
    isFoundBug(judged) ? omitFixes(judged) : judged,
    { ...context, isOnPage: true },
    isMeasured,
  );
  const relevant = isAboutApplication(judged) ? omitNotes(judged) : judged;
  const result = isMeasured ? relevant : omitUnproven(relevant);
  const run = { result, events, beside, isMeasured, shown: collectEvidence(result, events) };
  const { verdict, scenario, title } = result;
  const isRepeatable = reproduce !== undefined && !result.testErrors && !result.isApplicationTest;
  const label = isFoundBug(result) ? 'FOUND' : VERDICT_LABELS[verdict];
  return {
    title: `${label} ${scenario}${parent ? `, ${parent.place}` : ''}`,
    verdict: { label, tone: isFoundBug(result) ? 'pass' : verdict },
    subject: [
      strong(parent ? `${scenario}, ${parent.place}` : scenario),
      ' ',
      soft(result.scope === undefined ? title : `${title}, on a copy of ${result.scope}`),
      parent ? [' · ', { ...parent.link, markdownHref: null }] : [],
    ],
    headline,
    notes: [
      judged.sideOf && drawSide(judged.sideOf),
      (result.testErrors ?? []).map((error) => ({ code: formatTestError(error) })),
      [{ measurements }, { rows }],
      isMeasured && onPage(TO_CHECKS),
    ],
    blocks: [
      soft(describeContext(result)),
      isRepeatable && { only: ['html', 'markdown'], blocks: { code: [reproduce], language: 'sh' } },
      clusterSection([{ name: '', table: result.understood }]),
      ...listSections(run),
    ],
  };
}

function drawSide({ change, against, isBase }: SideOfChange): Span {
  const files = isBase ? `the files of ${against}` : 'the changed files';
  const link = { text: 'See the verdict on the change.', href: `${change}/report.html` };
  const text = `This run had ${files}. It is only one side of a comparison, and its verdict is not that of the change. `;
  return { text: [text, link], style: 'callout', tone: 'inconclusive' };
}

/** A bug that was planted needs no fix. */
function omitFixes(result: RunResult): RunResult {
  return { ...result, ...(result.causes && { causes: result.causes.map((one) => ({ ...one, fixes: [] })) }) };
}

/** Whether the run got far enough for its figures to mean something. */
export function wasMeasured(result: RunResult, events: readonly HistoryEvent[]): boolean {
  const { faults, steps = [] } = result;
  const endedBeforeFirstStep = faults.length + steps.length === 0 && events.some(({ kind }) => kind === 'aborted');
  return !hasOnlyCause(result) && !endedBeforeFirstStep;
}

/** What happened in words, and what on-call does about such a failure. */
function accountSection(result: RunResult): Section {
  const { details = '', notes = [], act, verdict, isApplicationTest, reference } = result;
  const blocks: Block = [
    // The result has the notes.
    notes
      .reduce((rest, note) => rest.replace(note, ''), details)
      .replaceAll(/ {2,}/g, ' ')
      .trim(),
    // After any other verdict it is part of the result.
    act && verdict === 'pass' && !isApplicationTest ? labelled('On call:', coded(act)) : false,
    details !== '' && reference !== null && soft(`The scenario's reference: ${reference}`),
  ];
  return { id: 'account', title: 'In words', blocks };
}

function labelled(label: string, text: Text): Span {
  return { text: [strong(label), ' ', text] };
}

/** What was tested, and when. */
function describeContext(result: RunResult): string {
  return [
    result.startedAt.replace('T', ' ').replace(/(\.\d+)?Z$/, ' UTC'),
    formatProfile(result),
    formatVersions(result.versions),
    `seed ${result.seed}`,
    `took ${duration(result.durationMs)}`,
    ...formatStamp(result),
    describeFaultTimes(result) === undefined && `times count from ${findClock(result).name}`,
  ]
    .filter(Boolean)
    .join(' · ');
}

function listSections(run: Run): Block[] {
  const { result, events, shown, beside } = run;
  const isOfApplication = isAboutApplication(result);
  const faults = isOfApplication && faultsSection(result, events);
  const course: Section = {
    id: 'story',
    title: 'What happened',
    blocks: new Markup(() => story(result, events, beside)),
  };
  const decisions = decisionsSection(result, beside);
  const excerpt: Section = { id: 'excerpt', title: 'Logs', blocks: decisionsExcerpt(result, beside) };
  // The page opens the logs where the result on a terminal quotes them.
  const isQuoted = partsOf({ rows: listLogRows(result) }, 'terminal').length > 0;
  const [settings, evidence] = [settingsSection(result), evidenceSection(result, shown)];
  const [differences, files] = [differencesSection(result), filesSection(beside)];
  if (!run.isMeasured)
    return [
      accountSection(result),
      faults,
      differences,
      isQuoted && excerpt,
      ...foldOnPage(
        result.writes.attempted > 0 && [decisions, course],
        Object.keys(result.settings).length > 0 && settings,
        files,
        evidence,
      ),
    ];
  const figures = [ledgerSection(result, shown), splitBrainSection(result, shown), milestonesSection(result, shown)];
  const checks = checksSection(result, shown);
  if (!isOfApplication)
    return [
      differences,
      isQuoted && excerpt,
      clientsSection(result, events),
      phasesSection(result),
      timelineSection(run),
      ...foldOnPage(
        accountSection(result),
        !isQuoted && excerpt,
        dataSection(result),
        routesSection(result),
        decisions,
        stepsSection(result),
        { id: 'operations', title: 'Every operation', blocks: new Markup(() => operations(result, events)) },
        conditionsSection(result),
        adaptedSection(result),
        waySection(result),
        checks,
        ...figures,
        course,
        settings,
        otherBugsSection(result),
        files,
        evidence,
      ),
    ];
  return [
    clientsSection(result, events),
    faults,
    isQuoted && excerpt,
    differences,
    {
      id: 'timeline',
      title: 'The cluster meanwhile',
      blocks: [soft(OWN_FIGURES), timelineSection(run).blocks],
    },
    ...foldOnPage(
      accountSection(result),
      !isQuoted && excerpt,
      stepsSection(result),
      dataSection(result),
      routesSection(result),
      adaptedSection(result),
      waySection(result),
      checks,
      ...figures,
      decisions,
      course,
      conditionsSection(result),
      settings,
      files,
      evidence,
    ),
  ];
}

function timelineSection({ result, events }: Run): Section {
  const blocks: Block = [
    new Markup(() => timeline(result, events)),
    { draw: (width, colors) => chartLines(events, result, { width }, colors) },
  ];
  return { id: 'timeline', title: 'Timeline', blocks };
}

const FILE_DESCRIPTIONS: Readonly<Record<string, string>> = {
  'history.ndjson': 'every event, one a line',
  'run.json': 'the result, for programs',
  'scenario.yaml': 'the scenario with all its defaults',
  'report.md': 'for a pull request',
  'junit.xml': 'for a CI server',
};

function filesSection(beside: readonly string[]): Section {
  const link = (name: string): Text => [{ text: name, href: name }, ' '];
  const list = Object.entries(FILE_DESCRIPTIONS)
    .filter(([name]) => beside.includes(name))
    .map(([name, description]) => ({ text: [link(name), soft(description)] }));
  const logs = beside.filter((name) => name.startsWith('logs/'));
  if (logs.length > 0) list.push({ text: [logs.map(link), soft('the log of each node')] });
  return { id: 'files', title: 'Files beside this page', blocks: onPage({ list }) };
}

/** How the scenario was fitted to the user's cluster. */
function adaptedSection({ adapted = [] }: RunResult): Section {
  const list = adapted.map(({ what, why }) => `${why}: ${what}.`);
  return { id: 'adapted', title: 'Adapted to your cluster', blocks: { list } };
}

/** A row for each step that is no fault, and each of its nodes. */
function stepRows(result: RunResult): string[][] {
  return (result.steps ?? []).map((step) => [
    formatMoment(step.beganAtMs, findClock(result)),
    describeStep(step),
    step.endedAtMs === null ? '–' : duration(step.endedAtMs - step.beganAtMs),
    describeOutcome(step),
  ]);
}

function describeOutcome({ outcome, undone, missed }: StepSummary): string {
  const mark = CHECK_MARK[missed === null ? (outcome === null ? 'inconclusive' : 'pass') : 'fail'];
  const parts = [outcome ?? 'not ended', undone, missed === null ? null : `expected ${missed}`];
  return `${mark} ${parts.filter((part) => part !== null).join('; ')}`;
}

function stepsSection(result: RunResult): Section {
  const columns = [...numbers('at'), 'step', ...numbers('took'), 'outcome'];
  return { id: 'steps', title: 'Steps', foldedIn: ['markdown'], blocks: { columns, cells: stepRows(result) } };
}
