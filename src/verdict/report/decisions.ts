import type { NodeDecisions, Since } from '../judge/decisions/decisions.js';
import type { FirstChange } from '../judge/decisions/first-change.js';
import type { Quote } from '../judge/decisions/quotes.js';
import { formatList, plural } from '../judge/checks/check.js';
import { grouped } from '../judge/events/grouped.js';
import type { Interval, RunResult } from '../judge/run-result.js';
import { because } from './describe.js';
import { soft, strong, type Block, type Row, type Section } from './document/model.js';

const PLACES = { leader: 'leader', standby: 'standby', absent: 'not named', unknown: 'no standby' };
const LACKS_INFO = {
  'log-level':
    'Patroni logged no INFO line on NODES, so its decisions are unknown. It logs them at log.level INFO, its default.',
  'log-unread': 'The log of NODES could not be read, so its decisions are unknown.',
  'not-recorded': 'This history has only the errors and warnings of NODES. Newer runs record their decisions too.',
};
const MOST_CHANGES = 4;

/** What each node logged around the first missed expectation, for the first screen. */
export function decisionsExcerpt({ decisions }: RunResult): Block {
  if (!decisions?.excerpt) return false;
  const { excerpt, nodes } = decisions;
  const rows = nodes.flatMap((one): Row[] => {
    const { quotes = [] } = excerpt.nodes.find(({ node }) => node === one.node) ?? {};
    const lines = quotes.map((quote) => ({
      text: [formatQuote(quote), ' ', soft(`(${formatCount(quote)}${formatSpan(quote)})`)],
    }));
    const state = describeNode(one, excerpt);
    return lines.length > 0 || state !== '' ? [[one.node, [soft(state), lines]]] : [];
  });
  if (excerpt.change) rows.unshift(...describeServerDown(excerpt.change));
  const title = rows.length > 0 ? 'What the nodes logged' : 'No node logged anything new';
  return [strong(`${title}, ${formatSpan(excerpt)} into the run`), { rows }, describeLackOfInfo(nodes)];
}

function describeServerDown({ t, node, seenBy }: FirstChange): Row[] {
  if (!seenBy) return [];
  const use = seenBy.backend === 'postgres_rw' ? 'writes' : 'reads';
  return [
    [seenBy.proxy, { text: [`${node} is DOWN for ${use}${because(seenBy.detail)} `, soft(`(${seconds(t)} s)`)] }],
  ];
}

/** What each node logged from the first step on. */
export function decisionsSection({ decisions }: RunResult, beside: readonly string[]): Section {
  const { nodes = [] } = decisions ?? {};
  const ofNodes = nodes.map((one): Section => {
    const file = `logs/${one.node}.log`;
    const rows = one.quotes.map((quote): Row => {
      const line = { text: `line ${quote.line}`, href: beside.includes(file) ? file : undefined };
      return [formatSpan(quote), { text: [formatQuote(quote), ' ', soft([`(${formatCount(quote)}`, line, ')'])] }];
    });
    const blocks = [
      decisions && describeNode(one, decisions),
      rows.length > 0 ? { rows } : soft('It logged nothing from the first step on.'),
      one.omitted > 0 && soft(`${file} has ${plural(one.omitted, 'further message')}.`),
    ];
    return { title: one.node, blocks, foldedIn: ['html'] };
  });
  const blocks = [describeLackOfInfo(nodes), ofNodes];
  return { id: 'decisions', title: 'What each node decided', blocks, foldedIn: ['markdown'] };
}

function describeLackOfInfo(nodes: readonly NodeDecisions[]): Block {
  return [...grouped(nodes, ({ lacksInfo }) => lacksInfo)].map(
    ([why, same]) => why && LACKS_INFO[why].replace('NODES', () => formatList(same.map(({ node }) => node))),
  );
}

/** "sync key: standby, from 14.1 s not named · tags: nofailover: true" */
function describeNode({ tags, syncKey }: NodeDecisions, time: Interval): string {
  const places = formatChanges(syncKey, time, (place) => PLACES[place]);
  const named = formatChanges(tags, time, (list) => list.join(', ') || 'none');
  return [places !== '' && `sync key: ${places}`, named !== 'none' && `tags: ${named}`].filter(Boolean).join(' · ');
}

function formatChanges<T>(all: readonly Since<T>[], { fromMs, toMs }: Interval, format: (value: T) => string): string {
  const changes = all.filter((one, index) => one.fromMs <= toMs && (all[index + 1]?.fromMs ?? Infinity) > fromMs);
  const texts = changes.map(
    (one) => `${one.fromMs > fromMs ? `from ${seconds(one.fromMs)} s ` : ''}${format(one.value)}`,
  );
  if (texts.length > MOST_CHANGES) texts.splice(2, texts.length - 3, `${texts.length - 3} more changes`);
  return texts.join(', ');
}

function formatQuote({ message, level, program }: Quote): string {
  return level === 'info' ? message : `${program === 'postgresql' ? 'PostgreSQL' : level.toUpperCase()}: ${message}`;
}

function formatCount({ count }: Quote): string {
  return count > 1 ? `${count} times, ` : '';
}

function formatSpan({ fromMs, toMs }: Interval): string {
  return `${[...new Set([seconds(fromMs), seconds(toMs)])].join('–')} s`;
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}
