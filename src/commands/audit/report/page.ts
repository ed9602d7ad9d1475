import { coded, soft, strong } from '../../../verdict/report/document/model.js';
import type { Block, Card, Document, Row, Section } from '../../../verdict/report/document/model.js';
import { markup, NOTHING } from '../../../verdict/report/html/escape.js';
import { formatCluster } from '../cluster/describe.js';
import { drawCluster } from '../cluster/draw.js';
import type { AuditResult, Finding, Observation } from '../result.js';
import { describeRehearsal, runbookSection } from './runbook.js';
import {
  codedRows,
  describeAudit,
  describeCause,
  describeDrill,
  describeObservation,
  describeWorst,
  DRILL_TONES,
  fixRows,
  linkToRun,
  nameOfObjective,
  OBJECTIVE_STATES,
  rowsOf,
  verdictLabel,
} from './words.js';

export const LIMITS_TITLE = 'What this audit cannot show';
export const ASSUMED_TITLE = 'Assumed, since the files do not tell';

const STYLE = `
.rows dt:has(+dd .bar){align-self:center}.bar a{color:inherit;font-weight:600}
.bar{display:grid;grid-template-columns:minmax(0,520px) 210px;gap:12px;align-items:center}
.track{position:relative;height:16px;background:var(--unknown);border-radius:3px}
.track i{display:block;height:100%;border-radius:3px;background:currentColor}
.track .limit{position:absolute;top:-3px;bottom:-3px;transform:translateX(-100%);padding-right:4px;
border-right:2px dashed var(--ink);color:var(--ink);font-size:11px;line-height:22px}
h2 .verdict{font-size:11.5px;margin:0 0 0 8px;vertical-align:2px;white-space:nowrap}
li{margin:0 0 4px}li pre{margin:4px 0 10px}li .rows{margin:4px 0 14px}details{margin:8px 0}
@media (max-width:720px){.cards{grid-template-columns:1fr}.bar{grid-template-columns:1fr;gap:2px}}
`;

/** report.html and report.md. */
export function auditPage(result: AuditResult): Document {
  const { headline, limits, error, runbook } = result;
  const verdict = verdictLabel(result);
  const alarms = [error ?? '', runbook?.status === 'failed' ? describeRehearsal(runbook, null) : ''];
  return {
    title: `${verdict.label} audit`,
    verdict,
    subject: [strong('audit'), ' ', soft(describeAudit(result))],
    headline,
    notes: alarms.map((text) => ({ text, style: 'alarm' })),
    blocks: [
      { cards: objectiveCards(result) },
      clusterSection(result),
      findingSections(result),
      warningSection(result),
      runbookSection(result),
      apartSection(result),
      result.state !== 'static' && drillSection(result),
      { id: 'limits', title: LIMITS_TITLE, foldedIn: ['markdown'], blocks: { list: limits.map(coded) } },
    ],
    style: STYLE,
  };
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

function clusterSection({ cluster }: AuditResult): Block {
  if (!cluster) return false;
  const { assumptions } = cluster;
  const blocks: Block = [
    drawCluster(cluster),
    {
      only: ['markdown'],
      blocks: { title: 'Hosts and ways in', foldedIn: ['markdown'], blocks: { list: formatCluster(cluster) } },
    },
    { title: `${ASSUMED_TITLE} (${assumptions.length})`, foldedIn: ['html'], blocks: { list: assumptions.map(coded) } },
  ];
  return { id: 'cluster', title: 'Your cluster, as the audit understood it', blocks };
}

export function findingSections({ findings, rtoMs }: AuditResult): Section[] {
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

export function warningSection({ warnings, state }: AuditResult): Section {
  const list = warnings.map((one) => [coded(describeCause(one)), { rows: codedRows(fixRows(one.fix)) }]);
  const title = state === 'static' ? 'What the files show' : 'In the files, and the cause of no finding';
  return { id: 'warnings', title, blocks: { list } };
}

export function apartSection({ findings }: AuditResult): Section {
  const apart = findings.filter(({ standsApart }) => standsApart);
  const list = apart.map(({ harm, advice = '' }) => coded(`${describeObservation(harm)}. ${advice}`));
  return { id: 'apart', title: 'What no configuration survives (it decides nothing)', blocks: { list } };
}

function drillSection({ drills }: AuditResult): Section {
  const columns = [{ title: 'drill', whole: true }, '', { title: '', whole: true }, 'measured'];
  const cells = drills.map((drill) => {
    const { name, title, run, state } = drill;
    return [
      linkToRun(name, run),
      title,
      { text: state, tone: DRILL_TONES[state] ?? 'inconclusive' },
      describeDrill(drill),
    ];
  });
  return { id: 'drills', title: 'All drills', foldedIn: ['markdown'], blocks: { columns, cells } };
}
