import { encodePath } from '../../../verdict/report/document/model.js';
import { duration, VERDICT_LABELS } from '../../../verdict/report/format.js';
import { markup, NOTHING, type Markup } from '../../../verdict/report/html/escape.js';
import { formatLength } from '../../../verdict/report/lower-bounds.js';
import { ticksOf } from '../../../verdict/report/shape/window.js';
import { percent, strip, tickLabels } from '../../../verdict/report/svg/lane.js';
import type { Round } from '../campaign.js';
import { isBusy } from '../round.js';
import { countsForRoutes, type RouteDistribution } from '../route-analysis.js';

const HEIGHT = 30;

export const STRIP_STYLE = `line.median{stroke:var(--good);stroke-width:2}`;

/** The write outage of each round, with one row per route, on one axis from zero. */
export function routeStrips(routes: readonly RouteDistribution[], rounds: readonly Round[]): Markup | undefined {
  const listDots = (name: string) =>
    rounds.filter(countsForRoutes).flatMap((round) => {
      const { leastOutageMs, writeOutageMs } = round.routes?.[name] ?? {};
      const ms = leastOutageMs ?? writeOutageMs;
      return ms == null ? [] : { round, ms, isLowerBound: leastOutageMs !== undefined };
    });
  const all = routes.flatMap(({ name }) => listDots(name));
  if (all.length === 0) return undefined;
  const window = { fromMs: 0, toMs: 1.03 * Math.max(100, ...all.map(({ ms }) => ms)) };
  const ticks = ticksOf(window, 8);
  const upright = (kind: string, ms: number): Markup =>
    markup`<line class="${kind}" x1="${percent(ms, window)}%" x2="${percent(ms, window)}%" y1="0" y2="100%"/>`;
  const rows = routes.map(({ name, p50Ms, leastP50Ms }) => {
    const median = p50Ms === null ? formatLength(leastP50Ms, true) : duration(p50Ms);
    const picture = strip(HEIGHT, `${name}: median ${median}`, [
      ...ticks.map((tick) => upright('grid', tick)),
      p50Ms === null ? NOTHING : upright('median', p50Ms),
      ...listDots(name).map((dot) => drawDot(dot, percent(dot.ms, window), HEIGHT / 2)),
    ]);
    return markup`<div class="row"><div class="name"><b>${name}</b></div>${picture}<div class="value"><b>${median}</b></div></div>\n`;
  });
  return markup`<div class="bars" data-measure="routes">${rows}
<div class="row axis"><div class="name"></div>${tickLabels({ ...window, ticks }, 'seconds')}<div class="value"></div></div></div>`;
}

/**
 * A round as a dot at `x` percent, linked to its report. Three heights keep equal values from hiding each other.
 * `directory` is that of its campaign; null for a round of a baseline, whose report is elsewhere.
 */
export function drawDot(
  { round, ms, isLowerBound }: { round: Round; ms: number; isLowerBound: boolean },
  x: number,
  y: number,
  directory?: string | null,
): Markup {
  const busy = isBusy(round) ? ' busy' : '';
  const title = `round ${round.round}: ${formatLength(ms, isLowerBound)}, ${VERDICT_LABELS[round.verdict]}${busy && ', busy machine'}`;
  const href = encodePath([directory, round.directory, 'report.html'].filter(Boolean).join('/'));
  const dot = markup`<circle class="dot ${round.verdict}${busy}" cx="${x}%"
cy="${y + ((round.round % 3) - 1) * 3}" r="4"><title>${title}</title></circle>`;
  return directory === null ? dot : markup`<a href="${href}" aria-label="${title}">${dot}</a>`;
}
