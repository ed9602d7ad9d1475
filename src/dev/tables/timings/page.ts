import { cpus } from 'node:os';
import type { CampaignResult, Cell, Measure } from '../../../commands/campaign/campaign.js';
import { describeLosses } from '../../../commands/campaign/lost-writes.js';
import { valuesOf } from '../../../commands/campaign/measures.js';
import { formatTimers, TIMERS_TITLE } from '../../../commands/campaign/report/configurations.js';
import type { RouteDistribution } from '../../../commands/campaign/route-analysis.js';
import { median } from '../../../core/median.js';
import { duration, formatVersions } from '../../../verdict/report/format.js';
import { markdownTable } from '../readme-sections.js';
import { CLUSTERS, FAILURES, ROUTES, TIMERS, type Measurement, type Row, type Timers } from './measurements.js';

export const TIMINGS_PAGE = 'docs/reference/timings.md';
export const TIMINGS_CHART = 'docs/reference/timings.svg';

/** The campaigns, by the name of their measurement. */
type Results = ReadonlyMap<string, CampaignResult>;

function findCell(results: Results, { name }: Measurement): Cell {
  const cell = results.get(name)?.cells[0];
  if (!cell) throw new Error(`expected a campaign for ${name}, got none`);
  return cell;
}

function formatMedian(cell: Cell, measure: Measure): string {
  const values = valuesOf(cell, measure);
  return values.length === 0 ? '–' : duration(median(values));
}

function formatRange(values: readonly number[]): string {
  return `${duration(Math.min(...values))} – ${duration(Math.max(...values))}`;
}

/** The generated sections of the page, by name. */
export function tabulateTimings(results: Results): Record<string, string> {
  const [first] = results.values();
  const cut = ['longest harmless cut', 'demoted by'];
  return {
    failures: tabulateOutages('what happens', FAILURES, results),
    clusters: tabulateOutages('DCS and replication', CLUSTERS, results),
    routes: tabulateRoutes(results),
    timers: markdownTable(
      ['timers', TIMERS_TITLE, 'outage', 'range', 'Pigsty calculates', ...cut],
      TIMERS.map((timers) => describeTimers(timers, results)),
    ),
    versions: first ? describeConditions(first) : '',
  };
}

/** A campaign does not store the model of the processor. This command runs the campaigns on its own machine. */
function describeConditions({ versions, cores, harnessVersion, startedAt }: CampaignResult): string {
  return (
    `The figures were measured with patroni-chaos ${harnessVersion} on ${startedAt.slice(0, 10)}, on ${cores} cores ` +
    `(${cpus()[0]?.model}), with ${versions ? formatVersions(versions) : 'unknown versions'}.`
  );
}

function tabulateOutages(what: string, rows: readonly Row[], results: Results): string {
  const phases = ['detection', 'election', 'promotion', 'routing'] as const;
  const cells = rows.map((row) => {
    const cell = findCell(results, row);
    const outage = [`**${formatMedian(cell, 'writeOutage')}**`, formatRange(valuesOf(cell, 'writeOutage'))];
    return [row.title, ...outage, describeLosses(cell), ...phases.map((phase) => formatMedian(cell, phase))];
  });
  return markdownTable([what, 'write outage', 'range', 'lost writes', ...phases], cells);
}

function tabulateRoutes(results: Results): string {
  const listRoutes = ({ name }: Measurement): RouteDistribution[] => results.get(name)?.analysis[0]?.routes ?? [];
  const describe = (
    measurement: Measurement,
    { name, p50Ms, back, rounds, routingMs }: RouteDistribution,
  ): string[] => {
    const counted = findCell(results, measurement).rounds.filter(({ isMachineBusy }) => !isMachineBusy);
    const outages = counted.flatMap(({ routes }) => routes?.[name]?.writeOutageMs ?? []);
    const down = back < rounds ? `no writes in ${rounds - back} of ${rounds} rounds` : '';
    const range = [outages.length > 0 && formatRange(outages), down].filter(Boolean).join('; ');
    return [
      `\`${name}\`${measurement === ROUTES.consul ? ', with Consul' : ''}`,
      duration(p50Ms),
      range,
      duration(routingMs),
    ];
  };
  const ofEtcd = listRoutes(ROUTES.etcd);
  const ofConsul = listRoutes(ROUTES.consul).filter(({ name }) => !ofEtcd.some((other) => other.name === name));
  return markdownTable(
    ['route', 'write outage', 'range', 'routing'],
    [...ofEtcd.map((one) => describe(ROUTES.etcd, one)), ...ofConsul.map((one) => describe(ROUTES.consul, one))],
  );
}

function describeTimers({ title, outage, cuts, calculated }: Timers, results: Results): string[] {
  const [dead, cutOff] = [findCell(results, outage), findCell(results, cuts)];
  const harmful = cutOff.rounds.flatMap(
    ({ harmlessCut, leftOut }) => (leftOut === null && harmlessCut?.demotedByMs) || [],
  );
  return [
    title,
    formatTimers(dead),
    `**${formatMedian(dead, 'writeOutage')}**`,
    formatRange(valuesOf(dead, 'writeOutage')),
    calculated ? `${calculated[1]} s (${calculated[0]} – ${calculated[2]} s)` : '–',
    `**${duration(Math.min(...valuesOf(cutOff, 'harmlessCut')))}**`,
    harmful.length === 0 ? '–' : duration(Math.min(...harmful)),
  ];
}

/** The sizes of the chart, in pixels. */
const [WIDTH, LEFT, RIGHT, ROW] = [780, 260, 70, 24];

/** One bar for each median outage, and one dot for each round. */
export function drawTimingsChart(results: Results): string {
  const others = TIMERS.slice(1).map(({ title, outage }) => ({ ...outage, title }));
  const groups: [string, readonly Row[]][] = [
    ["With Patroni's default timers", FAILURES],
    ['A dead leader, on other clusters', CLUSTERS.slice(1)],
    ['A dead leader, with other timers', others],
  ];
  const listOutages = (row: Row): number[] => valuesOf(findCell(results, row), 'writeOutage');
  const lastS = 10 * Math.ceil(Math.max(...groups.flatMap(([, rows]) => rows.flatMap(listOutages))) / 10_000);
  const x = (ms: number): number => Math.round(LEFT + ((WIDTH - LEFT - RIGHT) * ms) / (1000 * lastS));
  const lines = groups.flatMap(([heading, rows]) => [heading, ...rows]);
  const height = ROW * (lines.length + 1.5);
  const grid = Array.from({ length: lastS / 10 + 1 }, (_, index) => {
    const at = x(10_000 * index);
    return `<path d="M${at} ${ROW + 4}V${height - ROW}" stroke="#ddd"/><text x="${at}" y="${height - 8}" text-anchor="middle">${10 * index} s</text>`;
  });
  const drawn = lines.map((line, index) => {
    const y = ROW * (index + 1);
    if (typeof line === 'string') return `<text x="8" y="${y}" font-weight="bold">${line}</text>`;
    const outages = listOutages(line);
    return [
      `<text x="20" y="${y}">${line.title}</text>`,
      `<rect x="${LEFT}" y="${y - 12}" width="${x(median(outages)) - LEFT}" height="15" fill="#b6d3f0"/>`,
      ...outages.map((ms) => `<circle cx="${x(ms)}" cy="${y - 4.5}" r="3" fill="#1b4f86" fill-opacity=".7"/>`),
      `<text x="${WIDTH - 8}" y="${y}" text-anchor="end">${duration(median(outages))}</text>`,
    ].join('');
  });
  const head = `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" font-family="sans-serif" font-size="13">`;
  return [head, '<rect width="100%" height="100%" fill="#fff"/>', ...grid, ...drawn, '</svg>\n'].join('\n');
}
