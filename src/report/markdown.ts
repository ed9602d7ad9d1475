import type { HistoryEvent } from '../history/events.js';
import type { FailoverTimings, Check, PhaseTiming, RunResult } from '../judge/run-result.js';
import { countChanges, formatRoutineChanges, groupedChanges } from './changes.js';
import { CONDITIONS_TITLE } from './conditions.js';
import { describeEvent } from './describe.js';
import { describeOmittedFailovers, shownFailovers } from './shape/failovers.js';
import { ROUTE_COLUMNS, routeHazards, ROUTES_NOTE, routeRows } from './routes.js';
import { milestonesSeen, phasesSeen } from './shape/milestones-and-phases.js';
import { details, escape, SIGN, table } from './document/markdown.js';
import {
  asPredicted,
  count,
  describeMachine,
  duration,
  formatWriteOutages,
  formatLeaders,
  MILESTONE_LABELS,
  moment,
  formatOutage,
  formatProfile,
  PHASE_LABELS,
  range,
  describeRejoin,
  describeServiceOutage,
  describeSplitBrain,
  formatTimelines,
  hasOnlyCause,
  isLedgerOpen,
  VERDICT_LABELS,
  formatVersions,
} from './format.js';
import { describeData, WORK_COLUMNS, WORK_NOTE, workRows } from './data.js';
import { brokenClients, CLIENT_COLUMNS, clientCauses, clientFootnotes, clientRows } from './clients.js';
import { STEP_COLUMNS, stepRows } from './steps.js';
import { OTHER_BUGS_TITLE, otherBugs, tellingBugs } from './known-bugs.js';

/** Renders the run as a pull request comment: verdict and checks visible, the rest folded. */
export function renderMarkdown(result: RunResult, events: readonly HistoryEvent[]): string {
  const sections = [
    `### ${SIGN[result.verdict]} ${VERDICT_LABELS[result.verdict]}: ${escape(result.scenario)}`,
    escape(result.headline),
    result.cause === null ? '' : `**Cause:** ${escape(result.cause)}`,
    result.act ? `**On call:** ${escape(result.act)}` : '',
    ...tellingBugs(result).map(escape),
    result.hazard ? `**Known hazard:** ${escape(result.hazard)}` : '',
    result.interrupted ? '_Interrupted: this is what there was._' : '',
    openChecks(result),
    phases(result),
    ...data(result),
    clients(result),
    routes(result),
    hasOnlyCause(result) ? '' : numbers(result),
    hasOnlyCause(result) ? '' : conditionsDetails(result),
    whatIf(result),
    details(`All ${result.checks.length} checks`, checks(result.checks)),
    details(
      'Steps',
      table(
        STEP_COLUMNS,
        stepRows(result).map((cells) => cells.map(escape)),
      ),
    ),
    details('Milestones', milestonesSection(result)),
    details('Evidence of what is not a pass', evidence(result, events)),
    details(
      OTHER_BUGS_TITLE,
      otherBugs(result)
        .map((text) => `- ${escape(text)}`)
        .join('\n'),
    ),
    details('Effective settings', settings(result)),
    details(countChanges(result.changes, result.projectOptions !== undefined), changes(result)),
    `<sub>${escape(formatVersions(result.versions))} · seed ${result.seed} · ${escape(formatProfile(result))} · ` +
      `${duration(result.durationMs)} · ${escape(result.startedAt)}</sub>`,
  ];
  return `${sections.filter((section) => section !== '').join('\n\n')}\n`;
}

/** Lists the checks that did not pass and counts the others. */
function openChecks({ checks: all }: RunResult): string {
  const open = all.filter(({ verdict }) => verdict !== 'pass');
  if (all.length === 0) return '_Nothing was checked._';
  if (open.length === 0) return `All ${all.length} checks passed.`;
  return `${checks(open)}\n\n${all.length - open.length} of ${all.length} checks passed.`;
}

function checks(all: readonly Check[]): string {
  const rows = all.map((check) => {
    const reason = check.verdict === 'pass' || check.reason === undefined ? '' : `<br>${escape(check.reason)}`;
    return [SIGN[check.verdict], escape(check.name), escape(check.expected), escape(check.measured) + reason];
  });
  return table(['', 'check', 'expected', 'measured'], rows);
}

/** The phases of each failover. */
function phases(result: RunResult): string {
  const sections = shownFailovers(result).map(({ title, timings }) => under(title, phasesOf(timings)));
  return [...sections, describeOmittedFailovers(result)].filter((part) => part !== '').join('\n\n');
}

function data(result: RunResult): string[] {
  const rows = workRows(result).map((cells) => cells.map(escape));
  return [escape(describeData(result)), table(WORK_COLUMNS, rows), rows.length === 0 ? '' : WORK_NOTE];
}

function clients(result: RunResult): string {
  const rows = clientRows(result).map((cells) => cells.map(escape));
  const broken = brokenClients(result).map(({ title, lines }) => [title, ...lines].map(escape).join('\n- '));
  return [
    table(CLIENT_COLUMNS, rows),
    ...[...clientFootnotes(result), ...clientCauses(result)].map(escape),
    ...broken,
  ].join('\n\n');
}

/** The routes of a run with several, the shortest outage first. */
function routes(result: RunResult): string {
  const rows = table(
    ROUTE_COLUMNS,
    routeRows(result).map((cells) => cells.map(escape)),
  );
  const note = rows === '' ? '' : ROUTES_NOTE;
  return [rows, note, ...routeHazards(result).map(escape)].filter((part) => part !== '').join('\n\n');
}

/** A section with its title. Empty if it has neither a title nor content. */
function under(title: string | null, body: string): string {
  const heading = title === null ? '' : `**${escape(title)}**`;
  return [heading, body].filter((part) => part !== '').join('\n\n');
}

function phasesOf(timings: FailoverTimings): string {
  const rows = phasesSeen(timings).map((phase) => [
    phase.name,
    PHASE_LABELS[phase.name],
    `${duration(phase.measuredMs)}${outside(phase)}`,
    range(phase.predictedMinMs, phase.predictedMaxMs),
  ]);
  const dominant = timings.dominant ? `\n\n${escape(timings.dominant.sentence)}` : '';
  return table(['phase', '', 'measured', 'predicted'], rows) + dominant;
}

function outside(phase: PhaseTiming): string {
  const verdict = asPredicted(phase);
  return verdict === 'longer' || verdict === 'shorter' ? ` ⚠️ ${verdict} than predicted` : '';
}

/** Predictions for other values of the settings that govern the longest phase. */
function whatIf({ timings }: RunResult): string {
  const rows = (timings.whatIf ?? []).flatMap(({ setting, rows: values }) =>
    values.map(({ value, inForce, phase, outage }) => [
      escape(setting),
      inForce ? `**${escape(value)}** (this run)` : escape(value),
      range(phase.minMs, phase.maxMs),
      range(outage.minMs, outage.maxMs),
    ]),
  );
  if (rows.length === 0) return '';
  const costs = (timings.whatIf ?? []).map(({ setting, cost }) => `- ${escape(`${setting}: ${cost}`)}.`);
  return details(
    'Other settings, as the model predicts',
    `${table(['setting', 'value', timings.dominant?.phase ?? '', 'writes down'], rows)}\n\n${costs.join('\n')}`,
  );
}

function numbers(result: RunResult): string {
  const { writes, reads, timings } = result;
  const machine = describeMachine(result);
  return table(
    ['', ''],
    [
      ['write outage', formatWriteOutages(result, describeServiceOutage(result))],
      ['read outage', formatOutage(timings.readOutageMs)],
      [
        'writes',
        `${count(writes.attempted)} attempted, ${count(writes.acknowledged)} acknowledged, ` +
          `${count(writes.rejected)} rejected, ${count(writes.indeterminate)} indeterminate`,
      ],
      [
        'in the end',
        isLedgerOpen(result)
          ? 'unknown'
          : `${count(writes.lost)} lost, ${count(writes.recovered)} recovered, ${count(writes.unexpected)} ` +
            `unexpected, ${count(writes.duplicated)} duplicated`,
      ],
      ['reads', `${count(reads.succeeded)} of ${count(reads.attempted)} answered`],
      ['split-brain', escape(describeSplitBrain(result))],
      ['misroutes', count(result.misroutes.writeSessionsOnReplica)],
      ['leader', escape(`${formatLeaders(result)}, timeline ${formatTimelines(result)}`)],
      ['rejoin', escape(describeRejoin(result))],
      ...(machine === '' ? [] : [['machine', escape(machine)]]),
    ],
  );
}

function milestonesSection(result: RunResult): string {
  const sections = shownFailovers(result).map(({ title, timings }) => under(title, milestonesOf(timings)));
  return sections.filter((part) => part !== '').join('\n\n');
}

function milestonesOf(timings: FailoverTimings): string {
  const rows = milestonesSeen(timings).map(({ name, atMs, uncertaintyMs, source }) => [
    name,
    MILESTONE_LABELS[name],
    moment(atMs),
    `± ${duration(uncertaintyMs)}`,
    escape(source),
  ]);
  return table(['', 'milestone', 'at', '', 'source'], rows);
}

const MOST_EVIDENCE = 20;

function evidence(result: RunResult, events: readonly HistoryEvent[]): string {
  const ids = new Set(result.checks.filter((check) => check.verdict !== 'pass').flatMap((check) => check.evidence));
  const rows = events
    .filter((event) => ids.has(event.id))
    .slice(0, MOST_EVIDENCE)
    .map((event) => [String(event.id), moment(event.t), escape(event.src), escape(describeEvent(event))]);
  return table(['event', 'at', 'source', 'what'], rows);
}

function settings(result: RunResult): string {
  return table(
    ['setting', 'in force'],
    Object.entries(result.settings).map(([name, value]) => [escape(name), escape(value)]),
  );
}

/** What differs from the user's own configuration. */
function changes({ changes: all = [] }: RunResult): string {
  const rows = groupedChanges(all).flatMap(({ lines }) => lines.map(({ at, was, why }) => [at, was, why].map(escape)));
  return `${table(['line', 'yours', 'here'], rows)}\n\n${formatRoutineChanges(all)}`.trim();
}

/** The conditions that flatter the numbers, folded. */
function conditionsDetails({ conditions = [] }: Pick<RunResult, 'conditions'>): string {
  return details(CONDITIONS_TITLE, conditions.map(({ text }) => `- ${escape(text)}`).join('\n'));
}
