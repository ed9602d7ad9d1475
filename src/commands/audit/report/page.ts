import { coded, soft, strong } from '../../../verdict/report/document/model.js';
import type { Block, Card, Document, Row, Section } from '../../../verdict/report/document/model.js';
import { markup, NOTHING } from '../../../verdict/report/html/escape.js';
import { formatCount } from '../../../verdict/report/format.js';
import { SEVERITIES, SEVERITY_TITLES, type Severity } from '../../../verdict/rules/rule.js';
import { formatCluster } from '../cluster/describe.js';
import { drawCluster } from '../cluster/draw.js';
import type { AuditResult, Finding, Observation, Remark } from '../result.js';
import { describeRehearsal, runbookSection } from './runbook.js';
import {
  codedRows,
  describeAudit,
  describeCause,
  describeDrill,
  describeObservation,
  describeWorst,
  DRILL_TONES,
  linkToRun,
  linkToRuns,
  nameOfObjective,
  OBJECTIVE_STATES,
  openDrills,
  remedyRows,
  rowsOf,
  verdictLabel,
  commandOf,
} from './words.js';
import { recordSections } from './record.js';

const STYLE = `
.rows dt:has(+dd .bar){align-self:center}.bar a{color:inherit;font-weight:600}
.bar{display:grid;grid-template-columns:minmax(0,520px) 210px;gap:12px;align-items:center}
.track{position:relative;height:16px;background:var(--unknown);border-radius:3px}
.track i{display:block;height:100%;border-radius:3px;background:currentColor}
.track .limit{position:absolute;top:-3px;bottom:-3px;transform:translateX(-100%);padding-right:4px;
border-right:2px dashed var(--ink);color:var(--ink);font-size:11px;line-height:22px}
h2 .verdict{font-size:11.5px;margin:0 0 0 8px;vertical-align:2px;white-space:nowrap}
#warnings h3{font-size:14px}
li{margin:0 0 4px}li pre{margin:4px 0 10px}li .rows{margin:4px 0 14px}details{margin:8px 0}
@media (max-width:720px){.cards{grid-template-columns:1fr}.bar{grid-template-columns:1fr;gap:2px}}
`;

/** report.html and report.md. */
export function auditPage(result: AuditResult): Document {
  const { headline, error, runbook } = result;
  const verdict = verdictLabel(result);
  const alarms = [error ?? '', runbook?.status === 'failed' ? describeRehearsal(runbook, null) : ''];
  return {
    title: `${verdict.label} ${commandOf(result)}`,
    verdict,
    subject: [strong(commandOf(result)), ' ', soft(describeAudit(result))],
    headline,
    notes: [alarms.map((text) => ({ text, style: 'alarm' })), pointers(result)],
    blocks: [{ cards: objectiveCards(result) }, detailSections(result)],
    style: STYLE,
  };
}

/** All but the verdict and the objectives, the gravest first. */
export function detailSections(result: AuditResult): Block[] {
  return [
    ...findingSections(result),
    result.state !== 'static' && recordSections(result),
    warningSection(result),
    clusterSection(result),
    runbookSection(result),
    acceptedSection(result),
    apartSection(result),
    result.state !== 'static' && !result.record && drillSection(result),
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
${formatCount(count, 'assumption')}${next}.</p>`;
}

/** Without drills, only what the files rule out is worth a card. */
export function objectiveCards({ objectives, state }: AuditResult): Card[] {
  const shown = objectives.filter((one) => state !== 'static' || one.state === 'missed');
  return shown.map((objective) => ({
    name: nameOfObjective(objective),
    value: OBJECTIVE_STATES[objective.state].label,
    note: describeWorst(objective),
    tone: OBJECTIVE_STATES[objective.state].tone,
  }));
}

function clusterSection(result: AuditResult): Block {
  const { cluster } = result;
  if (!cluster) return false;
  const { assumptions } = cluster;
  const blocks: Block = [
    drawCluster(cluster),
    {
      only: ['markdown', 'terminal'],
      blocks: { title: 'Hosts and ways in', foldedIn: ['markdown'], blocks: { list: formatCluster(cluster) } },
    },
    { title: `Assumed, since the files do not tell (${assumptions.length})`, blocks: { list: assumptions.map(coded) } },
  ];
  return { id: 'cluster', title: `Your cluster, as the ${commandOf(result)} understood it`, blocks };
}

function findingSections({ findings, rtoMs }: AuditResult): Section[] {
  const own = findings.filter(({ standsApart }) => !standsApart);
  return own.map((finding, index) => {
    const { harm, cause, isUnreachable } = finding;
    const badge = isUnreachable ? 'no setting reaches it' : cause?.fix?.status === 'proven' ? 'fix proven' : '';
    const tone = isUnreachable ? 'inconclusive' : 'pass';
    return {
      id: `finding-${index + 1}`,
      title: [`${index + 1}. ${describeObservation(harm)}`, badge && [' ', { text: badge, style: 'badge', tone }]],
      blocks: { rows: [...bars(finding, rtoMs), ...codedRows(rowsOf(finding))] },
    };
  });
}

/** In characters. */
const BAR = 24;

/** The harm before and after the fix, as shares of the longer one, or of the objective beyond it. */
function bars({ harm, cause }: Finding, rtoMs: number | null): Row[] {
  const after = cause?.fix?.after;
  // The length of what only the heal has ended is that of the drill.
  const limit = (harm.kind === 'outage' || harm.kind === 'hang') && !harm.lastsUntilHeal ? rtoMs : null;
  const whole = Math.max(harm.value, after?.value ?? 0, limit ?? 0) || 1;
  const percent = (value: number): string => `${((100 * value) / whole).toFixed(1)}%`;
  const mark = limit === null ? NOTHING : markup`<span class="limit" style="left:${percent(limit)}">RTO</span>`;
  const bar = ({ value, isHarm, short, run }: Observation): Block => {
    const tone = isHarm ? 'fail' : 'pass';
    const drawn = '█'.repeat(Math.ceil((value / whole) * BAR)).padEnd(BAR, '░');
    const text = [{ text: drawn, style: 'code' } as const, ' ', linkToRun(short, run)];
    return [
      markup`<div class="bar ${tone}"><div class="track"><i style="width:${percent(value)}"></i>${mark}</div>
<a href="${run}/report.html">${short}</a></div>`,
      { only: after ? ['markdown', 'terminal'] : ['markdown'], blocks: { text, tone } },
    ];
  };
  return [
    ['Now', bar(harm)],
    ['After', after && bar(after)],
  ];
}

const SEVERITY_TONES: Readonly<Record<Severity, 'fail' | 'inconclusive' | undefined>> = {
  'data-loss': 'fail',
  'no-failover': 'fail',
  outage: 'inconclusive',
  advice: undefined,
};

function warningSection({ warnings, state }: AuditResult): Section {
  const blocks = SEVERITIES.map((severity): Section => {
    const own = warnings.filter((one) => one.severity === severity && one.accepted === undefined);
    const text = `${SEVERITY_TITLES[severity].replace(/^./, (first) => first.toUpperCase())} (${own.length})`;
    return { title: { text, tone: SEVERITY_TONES[severity] }, blocks: { list: own.map(warningItem) } };
  });
  const title = state === 'static' ? 'What the files show' : 'In the files, and the cause of no finding';
  return { id: 'warnings', title, blocks };
}

function warningItem(warning: Remark): Block {
  return [
    { text: [strong(warning.rule), ' ', coded(describeCause(warning))] },
    { rows: codedRows(remedyRows(warning)) },
  ];
}

function acceptedSection({ warnings }: AuditResult): Section {
  const list = warnings.filter(({ accepted }) => accepted !== undefined).map(warningItem);
  return { id: 'accepted', title: 'Accepted warnings', blocks: { list } };
}

function apartSection({ findings }: AuditResult): Section {
  const apart = findings.filter(({ standsApart }) => standsApart);
  const list = apart.map(({ harm, advice = '' }) => coded(`${describeObservation(harm)}. ${advice}`));
  return { id: 'apart', title: 'What no configuration survives (it decides nothing)', blocks: { list } };
}

function drillSection({ drills }: AuditResult): Section {
  const columns = [{ title: 'drill', whole: true }, '', { title: '', whole: true }, 'measured'];
  const cells = drills.map((drill) => {
    const { title, state } = drill;
    return [
      linkToRuns(drill),
      title,
      { text: state, tone: DRILL_TONES[state] ?? 'inconclusive' },
      describeDrill(drill),
    ];
  });
  return { id: 'drills', title: 'All drills', foldedIn: ['markdown', 'terminal'], blocks: { columns, cells } };
}

/** For a terminal, which is too narrow for the table of all drills. */
export function openDrillSection(result: AuditResult): Section {
  const list = openDrills(result).map((one) => coded(`${one.name}: ${describeDrill(one)}`));
  return { title: 'Without a result', blocks: { list } };
}
