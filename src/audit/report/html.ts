import { Markup, markup, NOTHING } from '../../report/html/escape.js';
import { panel, table, withCode } from '../../report/html/parts.js';
import { STYLE } from '../../report/html/style.js';
import { drawCluster } from '../cluster/draw.js';
import type { AuditResult, DrillOutcome, Finding, ObjectiveOutcome, RunbookStep } from '../result.js';
import {
  BACK_TITLE,
  describeRehearsal,
  describeRemaining,
  fixItems,
  FIXES_TITLE,
  noteOf,
  REMAINING_TITLE,
  runbookTitle,
} from './runbook.js';
import {
  APART_TITLE,
  ASSUMED_TITLE,
  CLUSTER_TITLE,
  describeApart,
  describeAudit,
  describeDrill,
  describeObservation,
  describeWorst,
  LIMITS_TITLE,
  nameOfObjective,
  pictureOf,
  ownFindings,
  shownObjectives,
  stateOfObjective,
  verdictLabel,
  warningItems,
  type Item,
  type Row,
  rowsOf,
  warningsTitle,
} from './words.js';

const OWN_STYLE = `
.rows{display:grid;grid-template-columns:70px 1fr;gap:4px 14px;margin:0;align-items:baseline}
.rows dt{color:var(--soft);font-size:13px}.rows dt:has(+.bar){align-self:center}.rows dd{margin:0;min-width:0}
.rows .bar{display:grid;grid-template-columns:minmax(0,520px) 210px;gap:12px;align-items:center}
.track{position:relative;height:16px;background:var(--unknown);border-radius:3px}
.track i{display:block;height:100%;border-radius:3px;background:currentColor}
.track .limit{position:absolute;top:-3px;bottom:-3px;transform:translateX(-100%);padding-right:4px;
border-right:2px dashed var(--ink);color:var(--ink);font-size:11px;line-height:22px}
.bar a{color:inherit;font-weight:600}
.card.good b{color:var(--good)}
h2 .verdict{font-size:11.5px;margin:0 0 0 8px;vertical-align:2px;white-space:nowrap}
#remedies pre{margin:4px 0 10px;white-space:pre-wrap;overflow-wrap:anywhere}li{margin:0 0 4px}
li .rows{margin:4px 0 14px}.rows dd,li{overflow-wrap:anywhere}#remedies details,#cluster details{margin:8px 0}
@media (max-width:720px){.rows{grid-template-columns:56px 1fr;gap:6px 8px}.cards{grid-template-columns:1fr}
.rows .bar{grid-template-columns:1fr;gap:2px}}
`;

/** The page, without network or scripts. */
export function renderHtml(result: AuditResult): string {
  const { headline, warnings, drills, limits, error, state, runbook } = result;
  const { label, tone } = verdictLabel(result);
  const alarms = [error ?? [], runbook?.status === 'failed' ? describeRehearsal(runbook, null) : []].flat();
  const sections = [
    clusterSection(result),
    ...ownFindings(result).map((finding, index) => findingSection(finding, index + 1, result)),
    warnings.length === 0 ? NOTHING : panel('warnings', warningsTitle(result), itemList(warningItems(result))),
    runbookSection(result),
    listPanel('apart', APART_TITLE, describeApart(result)),
    state === 'static' ? NOTHING : panel('drills', 'All drills', drillTable(drills)),
    listPanel('limits', LIMITS_TITLE, limits),
  ];
  return markup`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${label} audit – patroni-chaos</title><style>${new Markup(STYLE + OWN_STYLE)}</style></head>
<body><main>
<header><p><span class="verdict ${tone}">${label}</span><b>audit</b>
<span class="soft">${describeAudit(result)}</span></p>
<h1>${headline}</h1>${alarms.map((text) => markup`<p class="cause error"><span>${text}</span></p>`)}</header>
<div class="cards">${shownObjectives(result).map(card)}</div>
${sections}
</main></body></html>
`.text;
}

function card(objective: ObjectiveOutcome): Markup {
  const tone = { met: 'good', missed: 'bad', unknown: 'warn' }[objective.state];
  return markup`<div class="card ${tone}"><span>${nameOfObjective(objective)}</span><b>${stateOfObjective(objective)}</b>
<span>${describeWorst(objective)}</span></div>`;
}

function clusterSection({ cluster }: AuditResult): Markup {
  if (!cluster) return NOTHING;
  const assumed =
    cluster.assumptions.length === 0
      ? NOTHING
      : folded(`${ASSUMED_TITLE} (${cluster.assumptions.length})`, list(cluster.assumptions));
  return panel('cluster', CLUSTER_TITLE, markup`${drawCluster(cluster)}${assumed}`);
}

function listPanel(id: string, title: string, items: readonly string[]): Markup {
  if (items.length === 0) return NOTHING;
  return panel(id, title, list(items));
}

function list(items: readonly string[]): Markup {
  return markup`<ul>${items.map((text) => markup`<li>${withCode(text)}</li>`)}</ul>`;
}

function row([label, text]: Row): Markup {
  return markup`<dt>${label}</dt><dd>${withCode(text)}</dd>`;
}

function itemList(items: readonly Item[]): Markup {
  const item = ({ text, rows }: Item): Markup =>
    markup`<li>${withCode(text)}${rows.length === 0 ? NOTHING : markup`<dl class="rows">${rows.map(row)}</dl>`}</li>`;
  return markup`<ul>${items.map(item)}</ul>`;
}

function folded(title: string, content: Markup): Markup {
  return markup`<details><summary>${title}</summary>${content}</details>`;
}

function runbookSection(result: AuditResult): Markup {
  const { runbook, rtoMs } = result;
  if (!runbook) return NOTHING;
  const { status, run, steps, back, preconditions, remaining } = runbook;
  const step = (one: RunbookStep): Markup => {
    // Escaping joins the lines of a text.
    const lines = new Markup(one.commands.map((command) => markup`${command}`.text).join('\n'));
    const commands = one.commands.length === 0 ? NOTHING : markup`<pre>${lines}</pre>`;
    return markup`<li>${withCode(one.text)} <b class="fail">${noteOf(one, runbook)}</b>${commands}</li>`;
  };
  const tone = { rehearsed: 'pass', failed: 'fail', 'not-tried': 'inconclusive' }[status];
  const link = run === null ? NOTHING : markup`<a href="${run}/report.html">The rehearsal</a> · `;
  const ordered = markup`<h3>Before you begin</h3>${list(preconditions)}<h3>Steps</h3><ol>${steps.map(step)}</ol>
${folded(BACK_TITLE, markup`<ol>${back.map(step)}</ol>`)}`;
  const parts = [
    markup`<p><b class="${tone}">${describeRehearsal(runbook, rtoMs)}</b> ${link}<a href="runbook.md">runbook.md</a></p>`,
    remaining.length === 0 ? NOTHING : markup`<h3>${REMAINING_TITLE}</h3>${list(describeRemaining(runbook))}`,
    markup`<h3>${FIXES_TITLE}</h3>${itemList(fixItems(runbook, result))}`,
    steps.length === 0 ? NOTHING : status === 'failed' ? folded('The steps that failed', ordered) : ordered,
  ];
  return panel('remedies', runbookTitle(runbook), markup`${parts}`);
}

function findingSection(finding: Finding, number: number, { rtoMs }: AuditResult): Markup {
  const { bars, rtoShare } = pictureOf(finding, rtoMs);
  const percent = (share: number): string => `${(100 * share).toFixed(1)}%`;
  const limit = rtoShare === null ? NOTHING : markup`<span class="limit" style="left:${percent(rtoShare)}">RTO</span>`;
  const picture = bars.map(
    ({ label, observation: { isHarm, short, run }, share }) => markup`<dt>${label}</dt>
<dd class="bar ${isHarm ? 'fail' : 'pass'}"><div class="track"><i style="width:${percent(share)}"></i>${limit}</div>
<a href="${run}/report.html">${short}</a></dd>`,
  );
  const rows = rowsOf(finding).map(row);
  return markup`<section id="finding-${number}"><h2>${number}. ${describeObservation(finding.harm)}${badgeOf(finding)}</h2>
<dl class="rows">${picture}${rows}</dl></section>
`;
}

function badgeOf({ cause, isUnreachable }: Finding): Markup {
  if (isUnreachable) return markup` <span class="verdict inconclusive">no setting reaches it</span>`;
  return cause?.fix?.status === 'proven' ? markup` <span class="verdict pass">fix proven</span>` : NOTHING;
}

function drillTable(drills: readonly DrillOutcome[]): Markup {
  const toneOf = (state: DrillOutcome['state']): string =>
    state === 'passed' ? 'pass' : state === 'harm' || state === 'error' ? 'fail' : 'inconclusive';
  const rows = drills.map((drill) => {
    const { name, title, run, state } = drill;
    const link = run === null ? name : markup`<a href="${run}/report.html">${name}</a>`;
    return { cells: [link, title, markup`<span class="${toneOf(state)}">${state}</span>`, describeDrill(drill)] };
  });
  return table([{ title: '', whole: true }, { title: '' }, { title: '', whole: true }, { title: 'measured' }], rows);
}
