import { VERDICT_LABELS } from '../../report/format.js';
import { Markup, markup, NOTHING } from '../../report/html/escape.js';
import { panel, table, withCode } from '../../report/html/parts.js';
import { STYLE } from '../../report/html/style.js';
import type { AuditResult, DrillOutcome, Finding, ObjectiveOutcome } from '../result.js';
import {
  describeAudit,
  describeDrill,
  describeObservation,
  describeWarning,
  describeWorst,
  LIMITS_TITLE,
  nameOfObjective,
  pictureOf,
  remedySteps,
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
#remedies pre{margin:0 0 10px}li{margin:0 0 4px}
@media (max-width:720px){.rows{grid-template-columns:56px 1fr;gap:6px 8px}.cards{grid-template-columns:1fr}
.rows .bar{grid-template-columns:1fr;gap:2px}}
`;

/** The page, without network or scripts. */
export function renderHtml(result: AuditResult): string {
  const { verdict, headline, objectives, findings, warnings, drills, limits, error, state } = result;
  const steps = remedySteps(result).map(
    ({ what, command }) =>
      markup`<p>${withCode(what)}</p>${command === undefined ? NOTHING : markup`<pre>${command}</pre>`}`,
  );
  const sections = [
    ...findings.map((finding, index) => findingSection(finding, index + 1, result)),
    steps.length === 0 ? NOTHING : panel('remedies', 'To make the changes', markup`${steps}`),
    listPanel('warnings', warningsTitle(result), warnings.map(describeWarning)),
    state === 'static' ? NOTHING : panel('drills', 'All drills', drillTable(drills)),
    listPanel('limits', LIMITS_TITLE, limits),
  ];
  return markup`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${VERDICT_LABELS[verdict]} audit – patroni-chaos</title><style>${new Markup(STYLE + OWN_STYLE)}</style></head>
<body><main>
<header><p><span class="verdict ${verdict}">${VERDICT_LABELS[verdict]}</span><b>audit</b>
<span class="soft">${describeAudit(result)}</span></p>
<h1>${headline}</h1>${error === undefined ? NOTHING : markup`<p class="cause error"><span>${error}</span></p>`}</header>
<div class="cards">${objectives.map(card)}</div>
${sections}
</main></body></html>
`.text;
}

function card(objective: ObjectiveOutcome): Markup {
  const tone = { met: 'good', missed: 'bad', unknown: 'warn' }[objective.state];
  return markup`<div class="card ${tone}"><span>${nameOfObjective(objective)}</span><b>${objective.state}</b>
<span>${describeWorst(objective)}</span></div>`;
}

function listPanel(id: string, title: string, items: readonly string[]): Markup {
  if (items.length === 0) return NOTHING;
  return panel(id, title, markup`<ul>${items.map((text) => markup`<li>${withCode(text)}</li>`)}</ul>`);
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
  const rows = rowsOf(finding).map(([label, text]) => markup`<dt>${label}</dt><dd>${withCode(text)}</dd>`);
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
