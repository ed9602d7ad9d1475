import { hazardOfAbsence } from '../../measure/cluster/known-hazards.js';
import type { FinalRead } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import type { Facts } from '../../measure/events/facts.js';
import { firstIds } from '../../measure/events/first-ids.js';
import { hits } from '../../measure/events/injections.js';
import { finalReadOf } from '../../measure/writes/ledger.js';
import { countRows, RowDifference } from '../../measure/writes/row-difference.js';
import { lastingObstacleOf, listStuckNodes } from '../../measure/rejoin/stuck-node.js';
import { findTwinTimeline, type TwinTimeline } from '../../measure/rejoin/twin-timelines.js';
import { waitedInVain } from '../../measure/events/waits.js';
import { defineCheck, fail, inconclusive, leaderUnread, pass, type Finding } from '../check.js';
import { isStuckUnderAnyLoad } from './rewind.js';
import { describeUnsynced } from '../../measure/writes/power-loss.js';
import { listChangedParameters } from '../../measure/cluster/changed-parameters.js';
import { formatList } from '../../../core/words.js';

const EXPECTED = 'all members: same rows, same timeline';

/**
 * Whether every member that should be back holds what the leader holds, on the leader's timeline, and still has the
 * scenario's parameters of PostgreSQL.
 */
export const convergence = defineCheck({
  name: 'convergence',
  label: 'all nodes back',
  failureSummary: 'a node did not recover',
  harm: 'stuck',
  rank: 300,
  tags: ['rehearsal', 'of-end'],
  // A busy machine delays a member. It does not take its settings or its WAL away.
  machineCanExplain: (analysis) => {
    const { facts } = analysis;
    if (findTwinTimeline(analysis)?.isProven) return false;
    if (isStuckUnderAnyLoad(analysis) && expectedOut(analysis) === null) return false;
    // With several faults, the node that stays out need not be the one of `rejoin`.
    const others = unlikeLeader(analysis).filter((node) => node !== analysis.rejoin.node);
    if (others.some((node) => lastingObstacleOf(facts, node))) return false;
    return facts.finalReads.every((read) => lostSettings(read, settingsBefore(analysis)) === null);
  },
  waitsFor: ['recovered', 'caught-up'],
  hazard: (analysis) => {
    const { facts, ledger } = analysis;
    // That a node stays out explains neither a second primary nor lost settings.
    const isWorse = (read: FinalRead): boolean =>
      (read.inRecovery === false && read.node !== ledger.truth?.node) ||
      lostSettings(read, settingsBefore(analysis)) !== null;
    if (findTwinTimeline(analysis)) return undefined;
    return facts.finalReads.some(isWorse) ? undefined : hazardOfAbsence(analysis, unlikeLeader(analysis));
  },
  quotes: ({ node, failedTo }, analysis) => failedTo === 'stream' && node !== expectedOut(analysis),
  askedBy: [],
  // A run looks for leftovers once it has tried to read every member.
  abortCanExplain: ({ facts: { patroniNodes, finalReads, leftovers, aborted } }) =>
    leftovers.every(({ t }) => t > (aborted?.t ?? 0)) &&
    patroniNodes.some((name) => !finalReads.some(({ node }) => node === name)),
  judge: (analysis) => {
    const { facts, ledger } = analysis;
    const { truth } = ledger;
    if (!truth) return judgeUnread(analysis);
    if (facts.patroniNodes.length === 0) return inconclusive(EXPECTED, '–', 'the members of the cluster are unknown');
    const twin = findTwinTimeline(analysis);
    if (twin?.isProven) return judgeTwinTimeline(twin);
    const rows = countRows(truth.present);
    const settings = settingsBefore(analysis);
    const expected = truth.settings && settings ? `${EXPECTED}, same settings` : EXPECTED;
    const wrong: { node: string; what: string; id: number }[] = [];
    const unhealed: string[] = [];
    const isWatched = analysis.injections.some(({ seenMode }) => seenMode !== null);
    const hadCaughtUp = facts.waits.findLast(({ what }) => what === 'caught-up')?.reached === true;
    const out = expectedOut(analysis);
    const members = facts.patroniNodes.filter((node) => node !== out);
    for (const node of members) {
      const read = finalReadOf(facts, node);
      // In a cluster that was only watched, the last read does not wait for its replicas.
      const isLate = isWatched && (!read || (read.inRecovery === true && countRows(read.present) < rows));
      const isUnasked = hadCaughtUp && lastReadId(analysis, node) === undefined;
      if (isLate || isUnasked || (!read && neverHealed(analysis, node))) unhealed.push(node);
      else {
        const what = read ? (difference(read, truth) ?? lostSettings(read, settings)) : 'could not be read';
        if (what !== null) wrong.push({ node, what, id: read?.id ?? lastReadId(analysis, node) ?? truth.id });
      }
    }
    if (wrong.length > 0) {
      const text = wrong.map(({ node, what }) => `${node} ${what}`).join('; ');
      const causes =
        describeStuck(
          facts,
          wrong.map(({ node }) => node),
        ) + describeUnsynced(analysis, ['fsync']);
      const finding = fail(
        expected,
        text,
        `At the end ${text}${waitedInVain(facts, 'recovered') || waitedInVain(facts, 'caught-up')}.${causes}`,
        [truth.id, ...wrong.map(({ id }) => id)],
      );
      const reads = wrong.flatMap(({ node }) => finalReadOf(facts, node) ?? []);
      const areBehind = reads.every(({ inRecovery, present }) => inRecovery && countRows(present) < rows);
      if (!areBehind || waitedInVain(facts, 'recovered') !== '') return finding;
      // The cluster had recovered, so only the replay of the last writes, or our read, was slow.
      const delay = {
        during: [{ fromMs: facts.firstFaultMs ?? facts.load.fromMs, toMs: facts.endMs }],
        workMs: Infinity,
      };
      return { ...finding, isMereDelay: true, delay };
    }
    const unwhole = waitedInVain(facts, 'recovered');
    if (unwhole !== '' && unhealed.length === 0)
      return fail(
        expected,
        'not healthy',
        `All members hold the same rows, but the cluster did not become healthy${unwhole}.`,
        [truth.id],
      );
    if (twin) return judgeTwinTimeline(twin);
    const count = `${members.length - unhealed.length} of ${facts.patroniNodes.length} members`;
    if (unhealed.length > 0)
      return inconclusive(
        expected,
        count,
        `${formatList(unhealed)} ${hadCaughtUp ? 'was not read' : 'was still away or behind'} when the run ended`,
        [truth.id],
      );
    return pass(expected, `${count}, ${rows} rows, timeline ${truth.timeline ?? '?'}`, [truth.id]);
  },
});

/** Without the leader's rows, a cluster fails only if it is unhealthy, and a node is stuck or refuses the read. */
function judgeUnread(analysis: Analysis): Finding {
  const { facts } = analysis;
  const unwhole = waitedInVain(facts, 'recovered');
  const stuck = listStuckNodes(facts).filter((node) => node !== expectedOut(analysis));
  const refusals = facts.finalReads.filter(({ isRefused }) => isRefused);
  if (unwhole === '' || stuck.length + refusals.length === 0) {
    const unread = inconclusive(EXPECTED, '–', leaderUnread(analysis));
    const lastMs = facts.finalReads.at(-1)?.t;
    return lastMs === undefined
      ? unread
      : { ...unread, delay: { during: [{ fromMs: facts.load.toMs, toMs: lastMs }] } };
  }
  const evidence = stuck.flatMap((node) => lastingObstacleOf(facts, node)?.evidence ?? []);
  const reason = `The cluster did not become healthy${unwhole}.${describeStuck(facts, stuck)}`;
  return {
    ...fail(EXPECTED, 'not healthy', reason, [...evidence, ...firstIds(refusals)]),
    isCertain: stuck.length > 0,
  };
}

/** Equal rows in the load's table do not show that two such histories are equal. */
function judgeTwinTimeline({ timeline, promoted, followers, isProven, evidence }: TwinTimeline): Finding {
  const [names, both] = [formatList(followers), `Both ${formatList(promoted)} were promoted to timeline ${timeline}`];
  const measured = `two histories of timeline ${timeline}`;
  if (!isProven)
    return inconclusive(EXPECTED, measured, `${both}, and no log shows whether ${names} had a rewind`, evidence);
  const follow = followers.length === 1 ? 'follows' : 'follow';
  const reason = `${both}, and ${names} ${follow} the leader without a rewind, so any table may differ from the leader's.`;
  return fail(EXPECTED, measured, reason, evidence);
}

/** The node of `rejoin: never` or `any`, unless it came back. A second primary is never excused. */
function expectedOut({ scenario, facts, rejoin: { node, streaming, leads } }: Analysis): string | null {
  if (typeof scenario.expect.rejoin !== 'string' || node === null || streaming || leads) return null;
  return finalReadOf(facts, node)?.inRecovery === false ? null : node;
}

/** The members that were not read, or that differ from the leader. */
function unlikeLeader({ facts, ledger: { truth } }: Analysis): string[] {
  return facts.patroniNodes.filter((node) => {
    const read = finalReadOf(facts, node);
    return !read || !truth || difference(read, truth) !== null;
  });
}

/** Names each reason once, with all nodes that have it. */
function describeStuck(facts: Facts, nodes: readonly string[]): string {
  const texts = [...Map.groupBy(nodes, (node) => lastingObstacleOf(facts, node)?.reason)].map(([reason, same]) =>
    reason === undefined ? '' : ` ${same.length > 1 ? `Each of ${formatList(same)}` : same[0]} is stuck: ${reason}.`,
  );
  return texts.join('');
}

function neverHealed({ injections }: Analysis, node: string): boolean {
  const own = injections.filter((injection) => hits(injection, node));
  return own.some((injection) => !injection.healed && !injection.healIsAStep);
}

function difference(read: FinalRead, truth: FinalRead): string | null {
  if (read !== truth && read.inRecovery === false) return 'is a primary as well';
  if (read.timeline !== undefined && read.timeline !== truth.timeline) {
    return `is on timeline ${read.timeline}, not ${truth.timeline ?? '?'}`;
  }
  const [own, rows] = [countRows(read.present), countRows(truth.present)];
  if (own !== rows) return `has ${own} rows, the leader ${rows}`;
  return new RowDifference(read.present ?? {}, truth.present ?? {}).count > 0 ? 'has other rows than the leader' : null;
}

/** The scenario's settings, unless a step has changed them. A major upgrade makes a new cluster, which may have others. */
function settingsBefore(analysis: Analysis): Record<string, string> | undefined {
  const { config, newClustersMs } = analysis.facts;
  if (newClustersMs.length > 0 || !config?.free) return undefined;
  const changed = listChangedParameters(analysis).map((name) => `postgresql.${name}`);
  return Object.fromEntries(Object.entries(config.free).filter(([name]) => !changed.includes(name)));
}

/** The settings of before the faults that a member has lost, as the rest of a sentence; null: none. */
function lostSettings({ settings = {} }: FinalRead, before: Record<string, string> = {}): string | null {
  const lost = Object.entries(before).filter(([name, value]) => (settings[name] ?? value) !== value);
  if (lost.length === 0) return null;
  return `no longer has ${formatList(lost.map(([name, value]) => `${name} = ${value}`))}`;
}

function lastReadId({ facts }: Analysis, node: string): number | undefined {
  return facts.finalReads.findLast((read) => read.node === node)?.id;
}
