import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { routerModelOf } from '../../../cluster/components/router-models.js';
import { formatBound, formatDuration } from '../../../core/units.js';
import type { EffectiveConfig, Write } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import { formatList } from '../../../core/words.js';
import type { Facts } from '../../measure/events/facts.js';
import { findMostFrequent } from '../../../core/grouped.js';
import { describeHoldups } from '../../measure/failover/holdups.js';
import { TIMEOUT, wasAbandoned } from '../../measure/outage/outage.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import type { BrokenLink } from './broken-links.js';
import { findRestart, HANG_MS, isWithin, type BreakKind, type Link } from './links.js';

/** A broken link, with the outage and the run that it belongs to. */
export interface LinkInRun extends BrokenLink {
  analysis: Analysis;
  outage: Interval;
  patroni: EffectiveConfig['patroni'] | undefined;
  /** The check has already said what kept each node from leading. */
  hasHoldups: boolean;
  /** Another link stayed broken, so mending this one would not have ended the outage. */
  isOutlasted: boolean;
}

const TITLES: Readonly<Record<Link, string>> = {
  dcs: 'the DCS',
  'leader-key': 'the leader key',
  postgresql: 'PostgreSQL',
  proxy: 'the proxy',
  connection: "the client's connection",
};

const CLAUSES: Readonly<Record<BreakKind, (link: LinkInRun) => string>> = {
  'no-quorum': (link) => `${describeQuorum(link)}${hasDemoted(link) ? `, and ${link.leader} demoted itself` : ''}`,
  'dcs-errors': ({ leader, analysis: { facts } }) =>
    `every Patroni got errors from ${recordedDcs(facts.start?.nodes).model.title}, so ${leader} demoted itself and no node could take the key`,
  'leader-cut-off': (link) =>
    `${link.leader} could not renew it in ${recordedDcs(link.analysis.facts.start?.nodes).model.title} and demoted itself${describeExpiry(link)}`,
  'leader-silent': (link) => `Patroni on ${link.leader} had stopped answering${describeExpiry(link)}`,
  'key-free': ({ hasHoldups, analysis: { facts, holdups } }) =>
    ['no node took the leader key', !hasHoldups && describeHoldups(holdups, facts)].filter(Boolean).join(', since '),
  'shutting-down': (link) => `${describeHolder(link)} ${describeRestart(link) ?? 'was shutting down'}`,
  'not-running': (link) => `${describeHolder(link)} ${describeRestart(link) ?? 'was stopped or starting'}`,
  'not-answering': (link) => `${describeHolder(link)} did not answer`,
  'in-recovery': (link) => `${describeHolder(link)} was still in recovery`,
  'commits-hang': (link) => `${describeHolder(link)} answered queries and completed no commit`,
  refuses: (link) => `${describeHolder(link)} answered “${link.said ?? ''}”`,
  'proxy-down': ({ leader, others = [] }) =>
    `${leader} took direct writes, but ${formatList(others)} ${others.length > 1 ? 'were' : 'was'} down`,
  'marked-down': ({ leader, said = '', analysis: { facts } }) =>
    `${leader} took direct writes, but the check of ${routerModelOf(facts.config).title} had it marked down (${said})`,
  'other-marked-up': ({ leader, others = [], analysis: { facts } }) =>
    `${leader} took direct writes, but ${routerModelOf(facts.config).title} also sent writes to ${formatList(others)}`,
  'connection-fails': ({ leader, said, outage, analysis: { facts } }) => {
    const check = said === undefined ? '' : `, and passed the check of ${routerModelOf(facts.config).title}`;
    return `${leader} had the leader key and took direct writes${check}, but ${describeAttempts(facts, outage)}`;
  },
};

/** One sentence for each link. `isLengthMissed`: how long the outage took has failed a check. */
export function describeLinks(links: readonly LinkInRun[], isLengthMissed: boolean): string[] {
  return links.map((link, index) => {
    const isWhole = link.ms > 0.9 * durationOf(link.outage);
    const share = isLengthMissed && !link.isUnmended && !isWhole ? `, for about ${formatDuration(link.ms)}` : '';
    const title = link.kind === 'key-free' ? 'the election' : TITLES[link.link];
    return `${introduce(link, index, links.length)} ${title}${share}: ${CLAUSES[link.kind](link)}.`;
  });
}

function introduce({ isAtLimit, isUnmended }: LinkInRun, index: number, count: number): string {
  if (isAtLimit) return `When the limit passed, ${index === 0 ? 'the broken link' : 'it'} was`;
  if (index === 0) return count > 1 ? 'The first broken link was' : 'The broken link was';
  return isUnmended ? 'The link that stayed broken was' : 'Then it was';
}

function describeQuorum({ others = [], analysis: { facts } }: LinkInRun): string {
  const { model, members } = recordedDcs(facts.start?.nodes);
  if (members === 1) return `the only member of ${model.title} was down`;
  if (others.length === members) return `all ${members} members of ${model.title} were down`;
  return `${others.length} of the ${members} members of ${model.title} were down (${formatList(others)}), so it had no quorum`;
}

function hasDemoted({ leader, outage, analysis: { facts } }: LinkInRun): boolean {
  const around = { ...outage, fromMs: outage.fromMs - HANG_MS };
  return facts.logs.some((log) => log.node === leader && log.tag === 'demoting' && isWithin(log, around));
}

function describeRestart({ leader, outage, analysis }: LinkInRun): string | undefined {
  const restart = findRestart(analysis.facts, leader, outage);
  return restart && (restart.isOrderly ? 'was restarted' : 'went through crash recovery');
}

/** Empty unless the outage waited for the key: where the leader should have stayed, its expiry explains nothing. */
function describeExpiry({ analysis: { facts, scenario } }: LinkInRun): string {
  if (scenario.expect.leader === 'stays') return '';
  const ttl = facts.config ? ` (ttl ${formatBound(facts.config.patroni.ttlMs)})` : '';
  return `, and no other node may take over before the key expires${ttl}`;
}

function describeHolder({ leader }: LinkInRun): string {
  return `${leader} had the leader key while its PostgreSQL`;
}

/** What most attempts of the load met. */
function describeAttempts(facts: Facts, outage: Interval): string {
  const failed = facts.unacknowledged.filter((write) => isWithin(write, outage) && !wasAbandoned(write));
  const [typical] = findMostFrequent(failed, ({ code, stage }: Write) => `${code} ${stage}`);
  if (!typical) return 'the sessions of the load hung without an answer';
  const what = typical.stage === 'connect' ? 'new connections' : 'statements';
  if (typical.code === TIMEOUT) return `the load's ${what} got no answer`;
  return `the load's ${what} failed with “${typical.message ?? typical.code ?? ''}”`;
}
