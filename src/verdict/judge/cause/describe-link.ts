import { recordedDcs } from '../../../cluster/components/dcs-models.js';
import { routerModelOf } from '../../../cluster/components/router-models.js';
import { formatBound, formatDuration } from '../../../core/units.js';
import type { EffectiveConfig, Write } from '../../../history/events.js';
import type { Analysis } from '../analysis.js';
import { formatList } from '../checks/check.js';
import type { Facts } from '../events/facts.js';
import { findMostFrequent } from '../events/grouped.js';
import { describeHoldups } from '../failover/holdups.js';
import { heldTheKey } from '../failover/leader.js';
import { durationOf, TIMEOUT, wasAbandoned } from '../outage/outage.js';
import type { Interval } from '../run-result.js';
import type { BrokenLink } from './broken-links.js';
import { findRestart, isWithin, type BreakKind, type Link } from './links.js';

/** A broken link, with the outage and the run that it belongs to. */
export interface LinkInRun extends BrokenLink {
  analysis: Analysis;
  outage: Interval;
  patroni: EffectiveConfig['patroni'] | undefined;
  /** The check has already said what kept each node from leading. */
  hasHoldups: boolean;
}

const TITLES: Readonly<Record<Link, string>> = {
  dcs: 'the DCS',
  'leader-key': 'the leader key',
  postgresql: 'PostgreSQL',
  proxy: 'the proxy',
  connection: "the client's connection",
};

const CLAUSES: Readonly<Record<BreakKind, (link: LinkInRun) => string>> = {
  'no-quorum': ({ others = [], analysis: { facts } }) => {
    const { model, members } = recordedDcs(facts.start?.nodes);
    if (members === 1) return `the only member of ${model.title} was down`;
    if (others.length === members) return `all ${members} members of ${model.title} were down`;
    return `${others.length} of the ${members} members of ${model.title} were down (${formatList(others)}), so it had no quorum`;
  },
  'dcs-errors': ({ leader, analysis: { facts } }) =>
    `every Patroni got errors from ${recordedDcs(facts.start?.nodes).model.title}, so ${leader} demoted itself and no node could take the key`,
  'leader-cut-off': ({ leader, analysis: { facts } }) =>
    `${leader} could not renew it in ${recordedDcs(facts.start?.nodes).model.title} and demoted itself, and ${describeExpiry(facts)}`,
  'leader-silent': ({ leader, analysis: { facts } }) =>
    `Patroni on ${leader} had stopped answering, and ${describeExpiry(facts)}`,
  'key-free': ({ hasHoldups, analysis: { facts, holdups } }) =>
    ['no node held it', !hasHoldups && describeHoldups(holdups, facts)].filter(Boolean).join(', since '),
  'shutting-down': (link) => `${describeHolder(link)} was ${isRestarted(link) ? 'restarted' : 'shutting down'}`,
  'not-running': (link) => `${describeHolder(link)} was ${isRestarted(link) ? 'restarted' : 'stopped or starting'}`,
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
    return `${leader} ${describeHold(facts, leader, outage)} and took direct writes${check}, but ${describeAttempts(facts, outage)}`;
  },
};

/** One sentence for each link. */
export function describeLinks(links: readonly LinkInRun[]): string[] {
  return links.map((link, index) => {
    if (link.isUnmended) return `The link that stayed broken was ${TITLES[link.link]}: ${CLAUSES[link.kind](link)}.`;
    const subject = index === 0 ? 'The first broken link was' : 'Then it was';
    const length = durationOf(link.outage);
    const share =
      link.ms > 0.9 * length ? '' : `, for about ${formatDuration(link.ms)} of the ${formatDuration(length)}`;
    return `${subject} ${TITLES[link.link]}${share}: ${CLAUSES[link.kind](link)}.`;
  });
}

function isRestarted({ leader, outage, analysis }: LinkInRun): boolean {
  return findRestart(analysis.facts, leader, outage) !== undefined;
}

function describeExpiry({ config }: Facts): string {
  const ttl = config ? ` (ttl ${formatBound(config.patroni.ttlMs)})` : '';
  return `no other node may take over before the key expires${ttl}`;
}

function describeHolder({ leader, outage, analysis: { facts } }: LinkInRun): string {
  return `${leader} ${describeHold(facts, leader, outage)} while its PostgreSQL`;
}

/** Renewals are not recorded, but a key that outlives its ttl in a working DCS has been renewed. */
function describeHold({ leaderKeys, config, logs }: Facts, leader: string, outage: Interval): string {
  const hasOutlived =
    heldTheKey(leaderKeys, leader, outage) && durationOf(outage) > (config?.patroni.ttlMs ?? Infinity);
  const hadErrors = logs.some((log) => log.tag === 'dcs-error' && isWithin(log, outage));
  return hasOutlived && !hadErrors ? 'kept renewing the leader key' : 'had the leader key';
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
