import type { Analysis } from '../../measure/analysis.js';
import { findTags, listSyncKeys } from '../../measure/cluster/sync-key.js';
import { neverBegan, type Facts } from '../../measure/events/facts.js';
import type { Check } from '../../checks/result.js';
import { chooseExcerpt, type Excerpt } from './excerpt.js';
import { findStepsTime, listNewLines, RARE } from '../../measure/logs/new-lines.js';
import { foldLoops, listLogged, omitOrigin, type Logged, type Quote } from '../../measure/logs/quotes.js';
import type { Interval } from '../../../core/interval.js';
import { findFaultMs } from '../../measure/events/fault-clock.js';

/** What each node logged from the first step on, as Patroni and PostgreSQL worded it. */
export interface Decisions extends Interval {
  /** The moment from which a result counts its times. */
  faultMs: number;
  nodes: NodeDecisions[];
  /** Absent in a clean pass. */
  excerpt?: Excerpt;
  /** The history has the lines of every program and level. An older one has only Patroni's, and PostgreSQL's errors. */
  hasAllLevels?: true;
  /** The nodes that logged more different messages than the history keeps, and from when new ones are left out. */
  overflows?: { node: string; fromMs: number }[];
}

export interface NodeDecisions {
  node: string;
  /** Its tags at the first step, and after each change. */
  tags: Since<string[]>[];
  /** Empty without synchronous mode. `unknown`: the DCS was not watched, and GET /cluster did not list it as a standby. */
  syncKey: Since<'leader' | 'standby' | 'absent' | 'unknown'>[];
  quotes: Quote[];
  /** How many further quotes only the log has. */
  omitted: number;
  /** Why it has no INFO lines. `not-recorded`: the history is of an older release, or of `watch`. */
  lacksInfo?: 'log-level' | 'log-unread' | 'not-recorded';
}

/** A value that holds until the next one. */
export interface Since<T> {
  fromMs: number;
  value: T;
}

/** So that run.json and the reports do not grow with the length of a run. */
const MOST_QUOTES = 120;
const MOST_CHANGES = 200;

/** `missed` are the checks that found a failure; without that list there is no excerpt. It repeats no quote of `cause`.
 * Undefined if no log was followed, or the run never began. */
export function collectDecisions(analysis: Analysis, missed?: readonly Check[], cause = ''): Decisions | undefined {
  const { facts } = analysis;
  if (neverBegan(facts) || listLogged(facts).length + facts.noDecisions.length === 0) return;
  const time = { ...findStepsTime(facts), toMs: facts.endMs };
  const notable = listNotable(facts, time);
  const nodes = facts.patroniNodes.map((node): NodeDecisions => {
    const quotes = foldLoops(notable.filter((line) => line.node === node).map(omitOrigin), facts);
    const lacksInfo = explainLackOfInfo(facts, node);
    return {
      node,
      tags: listChanges(listTags(analysis, node), time.fromMs),
      syncKey: listChanges(listPlaces(facts, node), time.fromMs),
      quotes: quotes.slice(0, MOST_QUOTES),
      omitted: Math.max(0, quotes.length - MOST_QUOTES),
      ...(lacksInfo && { lacksInfo }),
    };
  });
  const excerpt = missed && chooseExcerpt(analysis, missed, cause);
  const overflows = facts.logOverflows.map(({ node, t }) => ({ node, fromMs: t }));
  return {
    ...time,
    faultMs: findFaultMs(facts),
    nodes,
    ...(excerpt && { excerpt }),
    ...(facts.logMessages.length > 0 && { hasAllLevels: true }),
    ...(overflows.length > 0 && { overflows }),
  };
}

/** All that Patroni logged, and of other programs what is new and rare: PostgreSQL's routine would fill the room. */
function listNotable(facts: Facts, time: Interval): Logged[] {
  const rare = new Set(listNewLines(facts, time).flatMap(({ rarity, shape }) => (rarity > RARE ? [shape] : [])));
  const errors = new Set(facts.logErrors.map(({ message }) => message));
  return listLogged(facts).filter(
    ({ fromMs, program, shape, message }) =>
      fromMs >= time.fromMs && (program === 'patroni' || rare.has(shape) || errors.has(message)),
  );
}

function explainLackOfInfo({ decisions, noDecisions, gaps }: Facts, node: string): NodeDecisions['lacksInfo'] {
  if (decisions.length + noDecisions.length === 0) return 'not-recorded';
  if (!noDecisions.some((one) => one.node === node)) return undefined;
  // A log that can be read, and is only quiet, has a gap of no length.
  const isUnread = gaps.some((gap) => gap.observer === 'logs' && gap.node === node && gap.t - gap.fromMs > 1000);
  return isUnread ? 'log-unread' : 'log-level';
}

function listTags(analysis: Analysis, node: string): NodeDecisions['tags'] {
  const times = analysis.facts.members.filter((member) => member.node === node).map(({ t }) => t);
  return [0, ...times].map((fromMs) => ({
    fromMs,
    value: Object.entries(findTags(analysis, node, fromMs)).map(([name, value]) => `${name}: ${String(value)}`),
  }));
}

function listPlaces(facts: Facts, node: string): NodeDecisions['syncKey'] {
  const keys = listSyncKeys(facts);
  if (keys.every(({ leader }) => leader === null))
    return facts.listedStandbys.map(({ t, standbys }) => ({
      fromMs: t,
      value: standbys.includes(node) ? 'standby' : 'unknown',
    }));
  return keys.map(({ t, leader, standbys }) => ({
    fromMs: t,
    value: leader === node ? 'leader' : standbys.includes(node) ? 'standby' : 'absent',
  }));
}

/** The value at `sinceMs`, and each later one that differs from the one before it. */
function listChanges<T>(all: readonly Since<T>[], sinceMs: number): Since<T>[] {
  const first = all.findLastIndex(({ fromMs }) => fromMs <= sinceMs);
  return all
    .slice(Math.max(0, first))
    .filter(({ value }, index, list) => index === 0 || String(value) !== String(list[index - 1]?.value))
    .map(({ fromMs, value }) => ({ fromMs: Math.max(fromMs, sinceMs), value }))
    .slice(0, MOST_CHANGES);
}
