import { isDcs } from '../../cluster/components/dcs-models.js';
import type { BugSign } from '../../cluster/components/known-bugs/bug.js';
import type { Analysis } from '../measure/analysis.js';
import type { Injection } from '../measure/events/injections.js';
import { wasCheckedTooEarly } from '../measure/rejoin/early-check.js';
import { lastingObstacleOf } from '../measure/rejoin/stuck-node.js';

/** A new leader that is well takes writes within this time. */
const FIRST_WRITE_MS = 10_000;

/** Whether a run has each sign of a known bug. `own` are those of its faults that the bug takes. */
export const BUG_SIGNS: Readonly<Record<BugSign, (analysis: Analysis, own: readonly Injection[]) => boolean>> = {
  failover: ({ leadership }) => leadership.change !== null,
  'no-write-after-failover': ({ leadership: { change }, facts }) =>
    change !== null && !facts.acks.some(({ t }) => t > change.t && t < change.t + FIRST_WRITE_MS),
  'promoted-in-place': ({ leadership: { before, after, timelineBefore, timelineAfter } }) =>
    before === after && timelineBefore !== timelineAfter,
  'old-leader-took-key-back': ({ facts, leadership: { before } }) => {
    const since = facts.leaderKeys.filter(({ op, t }) => op === 'put' && t > (facts.firstFaultMs ?? 0));
    return since.some(({ holder }, index) => holder === before && index > 0 && since[index - 1]?.holder !== before);
  },
  'demoted-with-majority': (analysis, own) => {
    const members = dcsMembers(analysis);
    return analysis.facts.logs.some(({ tag, node, t, line }) => {
      // A graceful demotion is a switchover.
      if (tag !== 'demoting' || line.includes('(graceful)') || !own.some((one) => lasts(one, t))) return false;
      const isHit = (name: string): boolean => analysis.injections.some((one) => one.node === name && lasts(one, t));
      return !isHit(node) && 2 * members.filter(isHit).length < members.length;
    });
  },
  'no-leader-in-new-etcd': (analysis, wipes) => {
    const { facts } = analysis;
    const backMs = Math.max(...wipes.map(({ healed, beganMs }) => healed?.t ?? beganMs));
    const isInTime = (t: number): boolean => t > backMs && t < backMs + (facts.config?.patroni.ttlMs ?? 0);
    return (
      dcsMembers(analysis).every((name) => wipes.some(({ node }) => node === name)) &&
      !facts.leaderKeys.some(({ op, t }) => op === 'put' && isInTime(t))
    );
  },
  'dotted-setting-lost': ({ facts: { finalReads, config } }) =>
    finalReads.some(({ settings = {} }) =>
      Object.entries(settings).some(([name, value]) => name.includes('.') && value === '' && config?.free?.[name]),
    ),
  'died-after-base-backup': ({ facts, injections }, copies) =>
    copies.some(({ node, beganMs }) => {
      const last = facts.probesByNode.get(node)?.at(-1);
      const copiedMs = facts.logs.find(
        (log) => log.node === node && log.t > beganMs && log.tag === 'basebackup-done',
      )?.t;
      const hasDied = injections.some((one) => one.node === node && !one.operation && one.beganMs > beganMs);
      const hasCrashed = facts.containers.some(
        (one) => one.node === node && one.action === 'die' && one.t > (copiedMs ?? Infinity),
      );
      return (hasDied || hasCrashed) && last?.inRecovery === true && last.walReceiver !== 'streaming';
    }),
  'shutdown-held': ({ heldShutdowns }) => heldShutdowns.length > 0,
  'data-unusable': ({ facts }) =>
    facts.logs.some(({ tag, t }) => tag === 'data-unusable' && t >= (facts.firstFaultMs ?? 0)),
  'rewind-ruled-out-early': ({ facts }, own) =>
    own.some(
      ({ node, beganMs }) =>
        lastingObstacleOf(facts, node) !== null &&
        wasCheckedTooEarly(facts.logs.filter((log) => log.node === node && log.t > beganMs)),
    ),
  'second-node-let-in': (_analysis, own) => own.some(({ effective }) => effective?.outcome !== 'refused'),
  'node-left-twice': (_analysis, own) =>
    own.some(({ node, healed }) =>
      own.some((later) => later.node === node && later.beganMs >= (healed?.t ?? Infinity)),
    ),
};

/** A check also fails where a scenario expects a harm that does not come. No bug explains that. */
export function showsHarm(check: string, { ledger, splitBrain, outage, leadership }: Analysis): boolean {
  if (check === 'lost-writes') return ledger.lost.length > 0;
  if (check === 'stale-writes') return splitBrain.all.stale.length > 0;
  if (check === 'write-outage') return outage.all.length > 0 || outage.failures.count > 0;
  return check !== 'timeline' || leadership.timelineAfter !== leadership.timelineBefore;
}

function dcsMembers({ facts }: Analysis): string[] {
  return (facts.start?.nodes ?? []).filter(({ role }) => isDcs(role)).map(({ name }) => name);
}

function lasts({ beganMs, healed }: Injection, ms: number): boolean {
  return beganMs <= ms && (healed?.t ?? Infinity) >= ms;
}
