import { drawTables } from '../../verdict/report/cluster-section.js';
import { SEVERITIES, type Severity } from '../../deployment/fix.js';
import { differencesSection } from '../../verdict/report/differences.js';
import {
  coded,
  foldOnPage,
  soft,
  strong,
  type Block,
  type Document,
  type Row,
  type Section,
} from '../../verdict/report/document/model.js';
import { plural } from '../../core/units.js';
import { markup, NOTHING } from '../../verdict/report/html/escape.js';
import { SEVERITY_TITLES } from '../../rules/rule.js';
import { describeSubjects } from '../../rules/weigh/assumptions.js';
import { formatCluster } from '../cluster/describe.js';
import { drawCluster } from '../cluster/draw.js';
import type { AuditResult, Finding, Observation, Remark } from '../result.js';
import { describeNext } from '../../rules/weigh/untested.js';
import { describeCaveats } from './caveats.js';
import { filesSection } from './files.js';
import { questionBlocks } from './questions.js';
import { recordSections } from './record.js';
import { describeRehearsal, runbookSection } from './runbook.js';
import {
  byReason,
  codedRows,
  describeMeasures,
  listUnrun,
  describeAudit,
  describeCause,
  describeObservation,
  qualify,
  describeWorst,
  isDecisive,
  linkToRun,
  objectiveCards,
  remedyRows,
  rowsOf,
  verdictLabel,
  commandOf,
} from './words.js';
import { indexPage } from '../../verdict/report/run-index/page.js';
import type { FoundRun } from '../../verdict/report/run-index/run-index.js';
import type { Comparison } from '../../verdict/report/run-index/chart.js';

const STYLE = `h1{font-size:22px;text-wrap:pretty}
h2 .verdict{font-size:11.5px;margin:0 0 0 8px;vertical-align:2px;white-space:nowrap}
#warnings h3{font-size:14px}
li{margin:0 0 4px}li pre{margin:4px 0 10px}li .rows{margin:4px 0 14px}section details{margin:8px 0}
@media (max-width:720px){.cards{grid-template-columns:1fr}h1{font-size:18px}}
@media screen and (max-width:720px){li .rows{display:block}li .rows dt{margin-top:4px}.chart-box{overflow-x:auto}.chart-box>svg{min-width:640px}}
@media print{main{padding:0 2px}h1{font-size:18px}section{font-size:13px}.cards{grid-template-columns:repeat(4,1fr)}
[id^=finding-]{break-inside:avoid}}
`;

/** report.html and report.md: the index of the runs, with the objectives, warnings and fixes on top. */
export function auditPage(result: AuditResult, runs: readonly FoundRun[] = []): Document {
  const { headline, error, runbook } = result;
  const verdict = verdictLabel(result);
  const alarms = [error ?? '', runbook?.status === 'failed' ? describeRehearsal(runbook, null) : ''];
  const index = indexPage(runs, result, {
    aboveChart: [
      { cards: objectiveCards(result, describeWorst) },
      { id: 'questions', title: 'Open questions', blocks: questionBlocks(result) },
    ],
    belowChart: adviceSections(result),
    comparison: compareRuns(result),
  });
  return {
    title: `${verdict.label} ${commandOf(result)}`,
    verdict,
    subject: [strong(commandOf(result)), ' ', soft(describeAudit(result))],
    headline,
    notes: [describeCaveats(result), alarms.map((text) => ({ text, style: 'alarm' })), pointers(result)],
    blocks: [index.blocks, detailSections(result)],
    style: `${index.style}${STYLE}`,
  };
}

/** What the same failures cost after the runbook, or on the last game day. */
function compareRuns({ record, runbook }: AuditResult): Comparison {
  const others = (record ? record.last?.drills : runbook?.repeated) ?? [];
  const bars = others
    .filter(({ measures }) => measures.length > 0)
    .map(({ name, measures }) => {
      const ms = measures.find(({ kind }) => kind === 'outage')?.value ?? 0;
      return [name, { ms, text: describeMeasures(measures) }] as const;
    });
  return { label: record ? 'last game day' : 'after the runbook', bars: new Map(bars) };
}

/** The findings, the warnings and their fixes, the gravest first. */
export function adviceSections(result: AuditResult): Block[] {
  const differences = result.record?.differences;
  return [
    ...findingSections(result),
    differences?.length ? differencesSection({ differences }) : false,
    warningSection(result),
    runbookSection(result),
  ];
}

/** What was not tested, and what the result rests on. */
export function detailSections(result: AuditResult): Block[] {
  return [
    { id: 'left-out', title: 'Left out', blocks: { list: byReason(listUnrun(result)) } },
    result.state !== 'static' && recordSections(result),
    listUntested(result),
    clusterSection(result),
    { only: ['html', 'markdown'], blocks: foldOnPage(filesSection(result)) },
    foldOnPage(acceptedSection(result)),
    {
      id: 'limits',
      title: `What this ${commandOf(result)} cannot show`,
      foldedIn: ['markdown'],
      blocks: { list: result.limits.map(coded) },
    },
  ];
}

/** The assumptions stand below the findings, which hold only if they do. */
function pointers({ cluster, runbook }: AuditResult): Block {
  const count = cluster?.assumptions.length ?? 0;
  if (count === 0) return false;
  const next = runbook ? markup` before you follow the <a href="#remedies">runbook</a>` : NOTHING;
  return markup`<p class="soft">Check <a href="#cluster">your cluster as the audit understood it</a>, and its
${plural(count, 'assumption')}${next}.</p>`;
}

function clusterSection(result: AuditResult): Block {
  const { cluster } = result;
  if (!cluster) return false;
  const { assumptions } = cluster;
  const blocks: Block = [
    drawTables([{ name: '', table: cluster.table }]),
    drawCluster(cluster),
    {
      only: ['markdown', 'terminal'],
      blocks: { title: 'Hosts and endpoints', foldedIn: ['markdown'], blocks: { list: formatCluster(cluster) } },
    },
    { title: `Assumed, since the files do not say (${assumptions.length})`, blocks: { list: assumptions.map(coded) } },
  ];
  return { id: 'cluster', title: `Your cluster, as the ${commandOf(result)} understood it`, blocks };
}

function findingSections({ findings }: AuditResult): Section[] {
  return findings.map((finding, index) => {
    const { harm, cause, isUnreachable } = finding;
    const badge = isUnreachable
      ? 'no setting meets the objective'
      : cause?.fix?.status === 'proven'
        ? 'fix proven'
        : '';
    const tone = isUnreachable ? 'inconclusive' : 'pass';
    return {
      id: `finding-${index + 1}`,
      title: [`${index + 1}. ${describeObservation(harm)}`, badge && [' ', { text: badge, style: 'badge', tone }]],
      blocks: { rows: [...measuredRows(finding), ...codedRows(rowsOf(finding))] },
    };
  });
}

/** The harm before and after the fix, each as a link to its run. */
function measuredRows({ harm, cause }: Finding): Row[] {
  const linked = (one: Observation): Block => ({
    text: [linkToRun(one.short, one.run), qualify(` in ${one.drill}`, one)],
  });
  const after = cause?.fix?.after;
  return [
    ['Now', linked(harm)],
    ['After', after && linked(after)],
  ];
}

const SEVERITY_TONES: Readonly<Record<Severity, 'fail' | 'inconclusive' | undefined>> = {
  'data-loss': 'fail',
  'no-failover': 'fail',
  outage: 'inconclusive',
  advice: undefined,
};

function warningSection(result: AuditResult): Section {
  const { warnings, state } = result;
  const decisive = warnings.filter((one) => isDecisive(one, result));
  const first: Section = {
    title: { text: `Misses an objective (${decisive.length})`, tone: 'fail' },
    blocks: { list: decisive.map(warningItem) },
  };
  const blocks = SEVERITIES.map((severity): Section => {
    const own = warnings.filter(
      (one) => one.severity === severity && one.accepted === undefined && !decisive.includes(one),
    );
    const text = `${SEVERITY_TITLES[severity].replace(/^./, (first) => first.toUpperCase())} (${own.length})`;
    return { title: { text, tone: SEVERITY_TONES[severity] }, blocks: { list: own.map(warningItem) } };
  });
  const title = state === 'static' ? 'What the files show' : 'Warnings from the files that caused no finding';
  return { id: 'warnings', title, blocks: [first, blocks] };
}

function warningItem(warning: Remark): Block {
  return [
    { text: [strong(`${warning.title}.`), ' ', { text: warning.rule, style: 'code' }] },
    { rows: [['Found', coded(describeCause(warning))], ...codedRows(remedyRows(warning))] },
  ];
}

function acceptedSection({ warnings }: AuditResult): Section {
  const list = warnings.filter(({ accepted }) => accepted !== undefined).map(warningItem);
  return { id: 'accepted', title: 'Accepted warnings', blocks: { list } };
}

function listUntested({ untestedParts = [] }: AuditResult): Section {
  const list = [...Map.groupBy(untestedParts, ({ name }) => name).values()].map((same): Block => {
    const [first] = same;
    if (!first) return false;
    const { accepted } = first;
    const found = [...Map.groupBy(same, ({ why }) => why)].map(([why, lines]) => `${describeSubjects(lines)}: ${why}.`);
    const next = describeNext(first, first);
    return [
      coded(found.join(' ')),
      { rows: codedRows([accepted === undefined ? ['Next', next] : ['Accepted', accepted]]) },
    ];
  });
  return { id: 'untested', title: 'Untested parts', blocks: { list } };
}
