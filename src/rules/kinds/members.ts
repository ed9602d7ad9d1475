import { byHand } from '../../cluster/source/edit.js';
import { requirement, type Fix } from '../../deployment/fix.js';
import type { ClockOffset } from '../../core/clock.js';
import { formatBytes, formatDuration } from '../../core/units.js';
import { isBehindInReplay, isCutFromDcs, tagsOf, type ClusterState, type MemberState } from '../cluster-state.js';
import { rule, type Found, type Problem } from '../rule.js';

/** A rule about each member of a running cluster. */
function memberRule(name: string, check: (member: MemberState, cluster: ClusterState) => Found | undefined): Problem {
  return rule(name, ({ live }) =>
    live?.cluster.members.flatMap((member) => {
      const found = check(member, live.cluster);
      return found ? { ...found, of: member.name } : [];
    }),
  );
}

const RESUME: Fix = {
  edits: [byHand('call pg_wal_replay_resume() on it')],
  preconditions: [requirement('Replay was not paused for a dump, or to rescue data.')],
  cost: 'The replica leaves its present state permanently.',
};

const KEEP_OUT: Fix = {
  edits: [byHand('tag it nofailover and nosync, and reload its Patroni')],
  preconditions: [requirement('It is delayed on purpose, and another replica can become the leader.')],
  cost: 'Fewer nodes can take over, or be a synchronous standby.',
};

export const replayBacklog = memberRule('replay-backlog', (member) => {
  if (!isBehindInReplay(member) || tagsOf(member).nofailover) return undefined;
  const { name, backlogBytes, isReplayPaused } = member;
  const text = `${name} has ${formatBytes(backlogBytes)} of WAL to replay before it could take writes, which Patroni does not count as lag${isReplayPaused ? ': replay is paused' : ''}`;
  return {
    title: 'A replica has much WAL to replay',
    severity: 'outage',
    canMissRto: true,
    text,
    fix: isReplayPaused ? RESUME : KEEP_OUT,
  };
});

export const cutFromDcs = memberRule('cut-from-dcs', (member, cluster) => {
  const text = `${member.name} has not read the DCS for ${formatDuration(member.dcsUnseenMs ?? 0)}: it can neither take nor renew the leader key`;
  const whyNoFix = "The cause is not visible from here: see its Patroni's log.";
  return isCutFromDcs(member, cluster)
    ? { title: 'A member cannot reach the DCS', severity: 'no-failover', text, whyNoFix }
    : undefined;
});

export const brokenWatchdog = memberRule('broken-watchdog', ({ name, watchdogFailed }) => {
  const text = `the watchdog of ${name} does not work: Patroni will not let it become the leader`;
  const whyNoFix = "Only its Patroni's log tells whether the device is missing, busy or not writable.";
  return watchdogFailed
    ? { title: "A member's watchdog does not work", severity: 'no-failover', text, whyNoFix }
    : undefined;
});

/** More than this is worth a warning: it moves what logs of several hosts seem to say. */
const CLOCK_OFF_MS = 500;

export const clockOffset = memberRule('clock-offset', ({ name, clock }) => {
  if (!clock || Math.abs(clock.offset) - clock.unc <= CLOCK_OFF_MS) return undefined;
  const text = `the clock of ${name} is ${describeClock(clock)} ours`;
  return { title: "A member's clock is off", severity: 'advice', text, whyNoFix: 'Either clock may be the wrong one.' };
});

/** "2.00 s ± 2 ms behind". */
export function describeClock({ offset, unc }: ClockOffset): string {
  return `${formatDuration(Math.abs(offset))} ± ${formatDuration(unc)} ${offset > 0 ? 'ahead of' : 'behind'}`;
}
