import { markup, type Markup } from '../../verdict/report/html/escape.js';
import { formatCluster, type ClusterHost, type ClusterPicture, type Fact } from './describe.js';

type Row = Fact & { isName?: boolean };

interface Box {
  rows: Row[];
  x: number;
  y: number;
  width: number;
  height: number;
}

/** In pixels. */
const ROW = 19;
const PADDING = 10;
const GAP = 12;
const CHARACTER = 7;
const WIDTHS = { entries: 260, links: 110, nodes: 410, dcs: 250, hop: 215, arrow: 28 };

/** The way of a write in a row, and below it three columns: the ways in, the nodes' hosts and the other hosts. It uses the colours of the report's style. */
export function drawCluster(picture: ClusterPicture): Markup {
  const { hosts, entries, way = [] } = picture;
  const others = hosts.filter(({ programs }) => programs[0]?.kind === 'dcs');
  const nodes = hosts.filter((host) => !others.includes(host));
  const entryRows = entries.map(({ name, detail, targets }) => [
    { text: name, isOdd: false, isName: true },
    { text: detail, isOdd: false },
    ...targets.filter(({ isOdd }) => isOdd),
  ]);
  const height = Math.max(...[entryRows, nodes.map(rowsOf), others.map(rowsOf)].map(heightOf));
  const middle = entries.length > 0 ? WIDTHS.entries + WIDTHS.links : 0;
  const entryBoxes = column(entryRows, 0, WIDTHS.entries, height);
  const nodeBoxes = column(nodes.map(rowsOf), middle, WIDTHS.nodes, height);
  const boxes = [
    ...entryBoxes,
    ...nodeBoxes,
    ...column(others.map(rowsOf), middle + WIDTHS.nodes + 3 * GAP, WIDTHS.dcs, height),
  ];
  const links = entries.flatMap(({ targets }, index) =>
    targets.map((target) => {
      const [from, to] = [entryBoxes[index], nodeBoxes[nodes.findIndex(({ id }) => id === target.host)]];
      return from && to ? drawLink(from, to, target) : null;
    }),
  );
  const hops = way.map(({ name, detail, isOdd }, index): Box => {
    const rows = [
      { text: name, isOdd, isName: true },
      { text: detail, isOdd: false },
    ];
    const tall = heightOf([rows]);
    return { rows, x: index * (WIDTHS.hop + WIDTHS.arrow), y: -tall - GAP, width: WIDTHS.hop, height: tall - GAP };
  });
  const top = hops[0] ? hops[0].y - ROW - GAP / 2 : 0;
  const width = Math.max(...[...boxes, ...hops].map((box) => box.x + box.width)) + 2;
  return markup`<div class="chart-box"><svg role="img" aria-label="${formatCluster(picture).join('. ')}"
viewBox="-1 ${top} ${width} ${height - top}" style="display:block;width:100%;max-width:${width}px">
${drawWay(hops)}${links}${boxes.map(drawBox)}</svg></div>`;
}

function drawWay(hops: readonly Box[]): Markup | null {
  if (!hops[0]) return null;
  const arrows = hops.slice(1).map(
    ({ x, y, height }) => markup`<path d="M${x - WIDTHS.arrow} ${y + height / 2}h${WIDTHS.arrow - 2}m-6 -5l6 5l-6 5"
style="fill:none;stroke-width:1.5;stroke:var(--accent)"/>`,
  );
  return markup`<text y="${hops[0].y - GAP / 2}" style="font-size:12.5px;fill:var(--soft)">The connection path for writes</text>${arrows}${hops.map(drawBox)}`;
}

function rowsOf({ address, programs }: ClusterHost): Row[] {
  const place = address === null ? 'address not known' : `host ${address}`;
  if (programs.length === 0) return [{ text: `${place}: no node is there`, isOdd: true }];
  return [
    { text: place, isOdd: false },
    ...programs.flatMap(({ name, facts }) => [{ text: name, isOdd: false, isName: true }, ...facts]),
  ];
}

function heightOf(boxes: readonly Row[][]): number {
  return boxes.reduce((sum, rows) => sum + rows.length * ROW + PADDING + GAP, 0);
}

/** Stacks boxes around the middle of the drawing's height. */
function column(boxes: readonly Row[][], x: number, width: number, height: number): Box[] {
  const top = (height - heightOf(boxes) + GAP) / 2;
  return boxes.map((rows, index) => ({
    rows,
    x,
    width,
    y: top + heightOf(boxes.slice(0, index)),
    height: heightOf([rows]) - GAP,
  }));
}

function drawBox({ rows, x, y, width, height }: Box): Markup {
  const most = Math.floor((width - 2 * PADDING) / CHARACTER);
  const lines = rows.map(({ text, isOdd, isName }, index) => {
    const full = isOdd ? `! ${text}` : text;
    const style = isName ? 'fill:var(--ink);font-weight:650' : `fill:var(--${isOdd ? 'bad' : 'soft'})`;
    const shown = full.length > most ? markup`<title>${text}</title>${full.slice(0, most - 1)}…` : full;
    return markup`<text x="${x + PADDING}" y="${y + (index + 1) * ROW}" style="font-size:12.5px;${style}">${shown}</text>`;
  });
  const stroke = rows.some(({ isOdd }) => isOdd) ? 'bad' : 'predicted-line';
  return markup`<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="8" fill="var(--bg)" stroke="var(--${stroke})"/>${lines}`;
}

function drawLink(from: Box, to: Box, { text, isOdd }: Fact): Markup {
  const [start, end] = [from.y + from.height / 2, to.y + to.height / 2];
  const bend = (from.width + to.x) / 2;
  const style = isOdd ? 'stroke:var(--bad);stroke-dasharray:5 4' : 'stroke:var(--accent)';
  return markup`<path d="M${from.width} ${start}C${bend} ${start} ${bend} ${end} ${to.x} ${end}"
style="fill:none;stroke-width:1.5;${style}"><title>${text}</title></path>`;
}
