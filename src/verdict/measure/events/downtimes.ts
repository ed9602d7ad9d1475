import { isDcs } from '../../../cluster/components/dcs-models.js';
import { majorityOf } from '../../../cluster/components/dcs.js';
import { siteOf } from '../../../cluster/components/sites.js';
import type { Interval } from '../../../core/interval.js';
import type { Analysis } from '../analysis.js';
import { isHealable, type Injection } from './injections.js';
import { mayStopService } from './observation.js';

type Seen = Pick<Analysis, 'facts' | 'injections'>;

export function listFaultsInForce({ injections }: Seen, atMs: number): Injection[] {
  return injections.filter((one) => isHealable(one) && one.beganMs <= atMs && atMs < (one.healing?.t ?? Infinity));
}

/** Whether a fault kept the container from serving at that time, or it had died. */
export function isDownAt(seen: Seen, name: string, atMs: number): boolean {
  return (
    listFaultsInForce(seen, atMs).some((one) => one.node === name && mayStopService(one)) ||
    seen.facts.containers.findLast(({ node, action, t }) => node === name && t <= atMs && /^(die|start)$/.test(action))
      ?.action === 'die'
  );
}

/** The members of the last leader's DCS that were down at that time, if that left it without a quorum. */
export function listDcsDown(seen: Seen, atMs: number): string[] {
  const { leaderKeys, start } = seen.facts;
  const nodes = start?.nodes ?? [];
  const leader = leaderKeys.findLast(({ op, t }) => op === 'put' && t <= atMs)?.holder ?? '';
  const members = nodes.filter(({ role, site }) => isDcs(role) && site === siteOf(nodes, leader));
  const down = members.map(({ name }) => name).filter((name) => isDownAt(seen, name, atMs));
  return members.length - down.length < majorityOf(members.length) ? down : [];
}

/** The parts of `time` in which the DCS had no quorum. No key expires in them. */
export function listTimesWithoutQuorum(seen: Seen, time: Interval): Interval[] {
  const changesMs = [
    ...seen.injections.flatMap(({ beganMs, healing }) => [beganMs, healing?.t ?? Infinity]),
    ...seen.facts.containers.map(({ t }) => t),
  ].filter((ms) => ms > time.fromMs && ms < time.toMs);
  const bounds = [time.fromMs, ...changesMs.toSorted((a, b) => a - b)];
  const parts: Interval[] = [];
  for (const [index, fromMs] of bounds.entries()) {
    if (listDcsDown(seen, fromMs).length === 0) continue;
    const before = parts.at(-1)?.toMs === fromMs ? parts.pop() : undefined;
    parts.push({ fromMs: before?.fromMs ?? fromMs, toMs: bounds[index + 1] ?? time.toMs });
  }
  return parts;
}

/** When the DCS last got its quorum back within `time`. It then elects a leader, which lets every lease begin anew. */
export function findQuorumBackMs(seen: Seen, time: Interval): number | undefined {
  return listTimesWithoutQuorum(seen, time).findLast(({ toMs }) => toMs < time.toMs)?.toMs;
}
