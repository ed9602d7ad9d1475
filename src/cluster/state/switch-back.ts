import { shellQuoted } from '../../core/shell.js';
import type { MemberReading, Obstacle } from './reading.js';
import { failingArchive } from './wal-troubles.js';

/** What is known of a switchover that a person is to make. */
interface SwitchBack {
  scope: string;
  leader: MemberReading;
  candidate: string;
  /** Whether the candidate streams, and one switchover makes it the leader. */
  isCandidateReady: boolean;
  /** What a run has found against it. */
  obstacles?: readonly Obstacle[] | undefined;
}

/**
 * Advises a switchover on a user's cluster. Each precondition that the facts do not prove stands directly before the
 * command. If the members' rows differ, no step of ours makes a switchover safe, so there is no command.
 */
export function adviseSwitchover({ scope, leader, candidate, isCandidateReady, obstacles = [] }: SwitchBack): string {
  const has = (kind: Obstacle['kind']): boolean => obstacles.some((one) => one.kind === kind);
  if (has('rows')) return `Do not switch over before you know why: rows that only ${leader.name} has could be lost.`;
  const command = `\`patronictl switchover ${shellQuoted(scope)} --candidate ${shellQuoted(candidate)}\``;
  const risks = obstacles.flatMap((one) => one.risks ?? []);
  const steps = [
    risks.length > 0 && 'decide whether you can accept that',
    has('fault') && 'undo the fault with `patroni-chaos heal`',
    !isCandidateReady && `wait until ${candidate} streams from ${leader.name} and can take over`,
    describeArchiveStep(leader, has('archive')),
  ].filter(Boolean);
  if (steps.length === 0) return `To switch over, run ${command}.`;
  const ordered = steps.map((step, index) => `${index === 0 ? 'First' : 'Then'} ${step}.`);
  return [...risks, ...ordered, `Only then run ${command}.`].join(' ');
}

/** A replica never archives the WAL that it has kept as the leader. */
function describeArchiveStep(leader: MemberReading, hasFailed: boolean): string | undefined {
  const { name, server, archiver } = leader;
  const risk = 'or a switchover leaves a gap in the archive';
  if (hasFailed || failingArchive(leader).length > 0)
    return `repair archiving on ${name} and wait until it has archived its WAL, ${risk}`;
  // pg_stat_archiver counts no failure of a command that hangs, so only an empty queue is proof.
  const isProven = server !== undefined && (archiver?.mode === 'off' || archiver?.queue?.files === 0);
  return isProven ? undefined : `make sure that no WAL waits for the archive on ${name}, ${risk}`;
}
