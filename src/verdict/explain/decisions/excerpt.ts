import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../../measure/analysis.js';
import { phaseStart, type Facts } from '../../measure/events/facts.js';
import { isPrimary } from '../../measure/failover/leader.js';
import type { Check } from '../../checks/result.js';
import { findMiss, findWholeRun, type FirstChange, type Miss } from './first-change.js';
import { findStepsTime, LACKS_PRIMARY, listNewLines, RARE, type NewLine } from '../../measure/logs/new-lines.js';
import { omitOrigin, type Quote } from '../../measure/logs/quotes.js';
import { listRelatedSettings, quoteSettings, type QuotedSetting } from './settings.js';
import type { Interval } from '../../../core/interval.js';
import { findMax } from '../../../core/extremes.js';
import { READ_ONLY_ERROR } from '../../measure/outage/recovery.js';
import { fingerprintError } from '../../../history/log-error.js';

/** What is new in the logs, from the first step until the last expectation was missed. */
export interface Excerpt extends Interval {
  /** The expectation that was missed first; absent if none was. */
  check?: string;
  /** Absent if nothing changed, or the check is about the state at the end. */
  change?: FirstChange;
  /** The quotes of `lines` that no cause has, by node. */
  nodes: { node: string; quotes: Quote[] }[];
  /** In order of time. */
  lines: ExcerptLine[];
}

export interface ExcerptLine extends Quote {
  node: string;
  /** 1 for the line that is most likely to tell why. A screen with little room shows the lowest ranks. */
  rank: number;
  settings?: QuotedSetting[];
  /** A cause quotes it already, so only its settings remain to be shown. */
  isInCause?: true;
  /** No new error of any node was repeated more often. Every result shows it, here or in a cause. */
  isMostRepeated?: true;
  /** Healthy failovers, restarts or reloads have such lines too, so only a page shows it. */
  isRoutine?: true;
}

interface Candidate {
  line: NewLine;
  score: number;
}

const MOST_LINES = 10;
/** One retry logs an error twice. */
const LEAST_REPEATS = 3;
/** A line that most healthy failovers have stays below this score, unless it came with the change. */
const LEAST_SCORE = 0.3;
/** Beside a much better line, a weak one only takes the reader's time. */
const LEAST_SHARE_OF_BEST = 0.35;
/** A line of a database node that no healthy failover has reaches this score, wherever it is. */
const ENOUGH_SCORE = 0.5;
/** An outage begins with its last acknowledged write, and what has ended the next one is logged up to this much later. */
const SAME_MOMENT_MS = 1000;
/** Patroni may log the reason for a decision just after it. */
const SAME_CYCLE_MS = 50;
/** The weight of the first rare line after a second without one. The lines that follow it are often its effects. */
const BEGINS_BURST = 1.3;
/** A line that is this much earlier than the change is half as close to it. */
const HALF_CLOSE_MS = 10_000;
/** How close a line counts that came just before the end. A single one there mostly tells of the recovery. */
const AT_END = { repeated: 0.9, once: 0.5 };
/** The weight of a line that is nowhere near the change. */
const FAR = 0.5;
/** The weight of a line about a limit or a timer. */
const ABOUT_SETTING = 1.6;
/** The weight of a rare line that was repeated for long, until the end. */
const LASTING = 1.4;
const BY_LEVEL = { info: 1, warning: 1.1, error: 1.2 };
/** A DCS or a proxy logs dozens of lines about any fault, and Patroni reports what that meant for the cluster. */
const OF_OTHER_NODE = 0.6;
/** Each line that is chosen takes this much off the other lines of its program on its node. */
const SAME_SOURCE = 0.85;
/** The weight of a line with more numbers than words, such as a proxy's record of a session. */
const OF_FIGURES = 0.4;
/** PostgreSQL logs these every few minutes, which is too seldom for the steady part of a run to have them. */
const HOUSEKEEPING = /^(?:(?:checkpoint|restartpoint) (?:starting|complete)|recovery restart point)\b/;
/** vip-manager repeats this while it has nothing to do, more seldom than a run's steady part would show. */
const VIP_AS_DESIRED = /IP address \S+ (?:state )?is (\w+), (?:desired|must be) \1$/;
const FAILED_LOOKUP =
  /failed to resolve host|getaddrinfo|no such host|could not translate host name|Name or service not known/;

/** `cause` has the texts that stand beside the excerpt. */
export function chooseExcerpt(analysis: Analysis, missed: readonly Check[], cause: string): Excerpt {
  const { facts } = analysis;
  const [first = findWholeRun(analysis), ...later] = missed
    .map(({ name }) => findMiss(analysis, name))
    .sort((a, b) => a.endMs - b.endMs);
  const misses = [first, ...later];
  const time = { fromMs: findStepsTime(facts).fromMs, toMs: (later.at(-1) ?? first).endMs };
  const listFresh = (toMs: number): NewLine[] =>
    listNewLines(facts, { ...time, toMs }).filter(
      (line) => !isOfOwnFault(analysis, line) && !isOfOwnDns(analysis, line) && !VIP_AS_DESIRED.test(line.message),
    );
  const fresh = listFresh(time.toMs);
  const firsts = listBurstStarts(fresh.filter(({ node }) => facts.patroniNodes.includes(node)));
  const candidates = fresh.map((line) => ({
    line,
    score: scoreLine(facts, line, misses) * (firsts.has(line) ? BEGINS_BURST : 1),
  }));
  const told = fingerprintError(cause);
  const isTold = (message: string): boolean => told.includes(`${fingerprintError(message)}”`);
  // A pooler logs the error that it gives its clients, within words of its own.
  const ofClients = [...new Set(facts.unacknowledged.flatMap(({ message }) => message ?? []))].filter(isTold);
  const isInCause = ({ message }: NewLine): boolean =>
    isTold(message) || ofClients.some((one) => message.includes(one));
  const best = pickLines(dropWeak(candidates, isInCause));
  // An error may also begin after the miss, or be repeated only then.
  const lastMs = phaseStart(facts.phases, 'tear-down') ?? facts.endMs;
  const error = findMostRepeatedError(facts, fresh) ?? findMostRepeatedError(facts, listFresh(lastMs));
  const repeated = error && (best.find((line) => line.count > 1 && line.shape.endsWith(error.shape)) ?? error);
  const picked =
    repeated && !best.includes(repeated) ? [...best.filter((line) => !saysTheSame(line, repeated)), repeated] : best;
  const news = listNews(facts, picked, misses);
  const lines = picked
    .map((line, index): ExcerptLine => {
      const { timesMs: _timesMs, rarity: _rarity, isUsual: _isUsual, ...logged } = line;
      const settings = quoteSettings(analysis, line);
      const quote = { node: line.node, ...omitOrigin(logged), rank: index + 1 };
      return {
        ...quote,
        ...(settings.length > 0 && { settings }),
        ...(isInCause(line) && { isInCause: true }),
        ...(line === repeated
          ? { isMostRepeated: true }
          : picked.length > 1 && !news.includes(line) && { isRoutine: true }),
      };
    })
    .sort((a, b) => a.fromMs - b.fromMs || a.line - b.line);
  const nodes = [...new Set([...facts.patroniNodes, ...lines.map(({ node }) => node)])].map((node) => ({
    node,
    quotes: lines
      .filter((line) => line.node === node && !line.isInCause)
      .map(
        ({ node: _node, rank: _rank, settings: _settings, isRoutine: _isRoutine, isMostRepeated: _is, ...quote }) =>
          quote,
      ),
  }));
  return {
    ...(first.check !== undefined && { check: first.check }),
    ...time,
    ...(first.change && { change: first.change }),
    nodes,
    lines,
  };
}

/** Of the errors that healthy failovers do not have. Our own probes provoke those of a read-only node. */
function findMostRepeatedError(facts: Facts, lines: readonly NewLine[]): NewLine | undefined {
  return lines
    .filter((line) => line.level === 'error' && line.count >= LEAST_REPEATS && !isOfFigures(line))
    .filter((line) => (!line.isUsual || isAboutSetting(line)) && !followsFromNoPrimary(facts, line))
    .filter((line) => !READ_ONLY_ERROR.test(line.message))
    .sort((a, b) => b.count - a.count)[0];
}

function isOfOwnFault({ injections }: Analysis, { node, message, fromMs, toMs }: NewLine): boolean {
  return injections.some(
    (one) =>
      one.node === node &&
      fromMs >= one.beganMs &&
      toMs <= (one.healed?.t ?? Infinity) + SAME_MOMENT_MS &&
      one.step &&
      traitsOf(one.step).ownLogLines?.test(message),
  );
}

/** Docker's DNS forgets a container that has ended. The user's nodes are known by their addresses, or in a DNS that does not. */
function isOfOwnDns({ injections, scenario: { stack } }: Analysis, { message }: NewLine): boolean {
  if (stack.project || !FAILED_LOOKUP.test(message)) return false;
  const words = message.split(/[^\w-]+/);
  return injections.some(({ node, step }) => words.includes(node) && step && traitsOf(step).container !== 'runs');
}

/** The lines for a terminal. One of figures is hard to read, so it counts only where no database node tells more. */
function listNews(facts: Facts, lines: readonly NewLine[], misses: readonly Miss[]): NewLine[] {
  const news = lines.filter((line) => !isRoutine(facts, line, misses));
  const inWords = news.filter((line) => !isOfFigures(line));
  if (inWords.some(({ node }) => facts.patroniNodes.includes(node))) return inWords;
  const isAtChange = ({ fromMs }: NewLine): boolean =>
    misses
      .flatMap(({ change, start }) => [change, start])
      .some((one) => one && Math.abs(fromMs - one.t) <= SAME_MOMENT_MS);
  const ofFigures = news.filter((line) => isOfFigures(line) && (lines.every(isOfFigures) || isAtChange(line)));
  return [...inWords, ...ofFigures.slice(0, 1)];
}

function listBurstStarts(lines: readonly NewLine[]): Set<NewLine> {
  const rare = lines.filter(({ rarity }) => rarity > RARE);
  return new Set(rare.filter(({ fromMs }, index) => fromMs - (rare[index - 1]?.fromMs ?? -Infinity) > SAME_MOMENT_MS));
}

function scoreLine(facts: Facts, line: NewLine, misses: readonly Miss[]): number {
  if (misses.some((miss) => tellsOfChange(line, miss))) return Infinity;
  const closeness = findMax(misses.map((miss) => rateCloseness(line, miss)));
  const weights = [
    FAR + (1 - FAR) * closeness,
    BY_LEVEL[line.level],
    line.rarity > RARE && misses.some((miss) => lastedUntilEnd(line, miss)) ? LASTING : 1,
    isAboutSetting(line) ? ABOUT_SETTING : 1,
    facts.patroniNodes.includes(line.node) ? 1 : OF_OTHER_NODE,
    isOfFigures(line) ? OF_FIGURES : 1,
  ];
  // A shutdown is usual in a failover, and still the news where it has begun the outage.
  const rarity = misses.some((miss) => cameWithChange(line, miss)) ? Math.sqrt(line.rarity) : line.rarity;
  return weights.reduce((product, weight) => product * weight, rarity);
}

/** Patroni's reason for a demotion is news wherever it stands, and so is a line about a limit. */
function isRoutine(facts: Facts, line: NewLine, misses: readonly Miss[]): boolean {
  if (HOUSEKEEPING.test(line.message) || followsFromNoPrimary(facts, line)) return true;
  const givesReason = line.message.includes(' because ') && misses.some((miss) => tellsOfChange(line, miss));
  return (line.isUsual || answersObserver(facts, line)) && !givesReason && !isAboutSetting(line);
}

/** PostgreSQL logs each error with which it answers our own probes. The state of the outage says what those have met. */
function answersObserver({ probes, directWrites }: Facts, { message }: NewLine): boolean {
  return [probes, directWrites].some((attempts) => attempts.some((attempt) => attempt.message === message));
}

/** A standby complains for as long as no primary answers, which tells nothing about why none does. */
function followsFromNoPrimary({ probes }: Facts, { message, timesMs }: NewLine): boolean {
  const ms = timesMs[(timesMs.length - 1) >> 1] ?? 0;
  const around = probes.filter(({ t }) => t >= ms && t <= ms + SAME_MOMENT_MS);
  return LACKS_PRIMARY.test(message) && around.length > 0 && !around.some(isPrimary);
}

function isOfFigures({ shape }: NewLine): boolean {
  return shape.split('#').length > shape.split(' ').length;
}

function lastedUntilEnd({ fromMs, toMs }: NewLine, { endMs }: Miss): boolean {
  return toMs - fromMs > HALF_CLOSE_MS && endMs - toMs < HALF_CLOSE_MS;
}

function cameWithChange({ node, fromMs }: NewLine, { change, start = change }: Miss): boolean {
  return node === start?.node && Math.abs(fromMs - start.t) <= SAME_MOMENT_MS;
}

function isAboutSetting({ message, rarity }: NewLine): boolean {
  return rarity > RARE && listRelatedSettings(message).length > 0;
}

function tellsOfChange({ node, message, program }: NewLine, { change, changeLine }: Miss): boolean {
  return (
    node === change?.node &&
    program === 'patroni' &&
    changeLine?.includes(message) === true &&
    /demot|promot/i.test(message)
  );
}

/** 1 for a line just before the change, or one that was repeated until the end. 0 for one that came only later. */
function rateCloseness({ timesMs, fromMs, toMs }: NewLine, { change, changeLine, start, endMs }: Miss): number {
  const rate = (ms: number, lateMs: number): number => {
    const lastMs = timesMs.findLast((one) => one <= ms + lateMs) ?? -Infinity;
    return 1 / (1 + Math.max(0, ms - SAME_MOMENT_MS - lastMs) / HALF_CLOSE_MS);
  };
  const ofChange = change ? rate(change.t, changeLine === undefined ? SAME_MOMENT_MS : SAME_CYCLE_MS) : 0;
  const ofStart = change && start && start.t < change.t - SAME_MOMENT_MS ? rate(start.t, SAME_MOMENT_MS) : 0;
  const isRepeated = toMs - fromMs > SAME_MOMENT_MS;
  return Math.max(ofChange, ofStart, rate(endMs, 0) * (isRepeated || !change ? AT_END.repeated : AT_END.once));
}

function dropWeak(candidates: readonly Candidate[], isInCause: (line: NewLine) => boolean): Candidate[] {
  const rivals = candidates.filter(({ line, score }) => score < Infinity && !isInCause(line));
  const least = Math.min(ENOUGH_SCORE, LEAST_SHARE_OF_BEST * findMax([0, ...rivals.map(({ score }) => score)]));
  return candidates.filter(({ line, score }) => (score >= LEAST_SCORE || line.rarity > RARE) && score >= least);
}

/** The best lines, the best first. Of equal ones the earlier wins, since the first line of a burst has set it off. */
function pickLines(candidates: readonly Candidate[]): NewLine[] {
  const picked: NewLine[] = [];
  let rest = candidates;
  while (rest.length > 0 && picked.length < MOST_LINES) {
    const { line: best } = rest.reduce((a, b) => (b.score > a.score ? b : a));
    picked.push(best);
    rest = rest
      .filter(({ line }) => !saysTheSame(line, best))
      .map(({ line, score }) => ({ line, score: score * rateNews(line, best) }));
  }
  return picked;
}

/** How much a line still adds once another is chosen. */
function rateNews(line: NewLine, chosen: NewLine): number {
  const isSameSource = line.node === chosen.node && line.program === chosen.program;
  const [setting] = isAboutSetting(line) ? listRelatedSettings(line.message) : [];
  const isSameSetting = setting !== undefined && setting === listRelatedSettings(chosen.message)[0];
  return (isSameSource ? SAME_SOURCE : 1) * (isSameSetting ? 1 / ABOUT_SETTING ** 2 : 1);
}

/** Two nodes often log one event, and a replica repeats the error of its leader within its own. */
function saysTheSame(a: NewLine, b: NewLine): boolean {
  return (a.isOfDcs && b.isOfDcs) || a.shape.endsWith(b.shape) || b.shape.endsWith(a.shape);
}
