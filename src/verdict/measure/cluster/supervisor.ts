import type { ContainerState } from '../../../history/events.js';
import { ENDED_WITH_IT } from '../../../scenario/faults/proofs.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import type { Injection } from '../events/injections.js';
import { resetDuring } from './watchdog.js';

/** The values of `Restart` with which systemd starts a service again after SIGKILL (systemd.service, table 1). */
const AFTER_KILL = /\bRestart=(always|on-failure|on-abnormal|on-abort)\b/;

interface Unit {
  name: string;
  /** As `systemctl show` prints them: `Restart=no KillMode=process`. */
  settings: string;
}

/** Whether it is SIGKILL of Patroni alone, after which its supervisor decides. */
export function isLeftToSupervisor({ step }: Injection): boolean {
  if (step === null) return false;
  const { killsPatroni, container, undoneInRunningNode } = traitsOf(step);
  return killsPatroni === true && container === 'runs' && !undoneInRunningNode;
}

/** The unit of a killed program and its settings, as the proof has them (scripts/programs.ts). */
function unitOf({ effective }: Injection): Unit | undefined {
  const [, name, settings = ''] = /(\S+) has ((?:(?:Restart|KillMode)=[\w-]+ ?)+)/.exec(effective?.proof ?? '') ?? [];
  return name === undefined ? undefined : { name, settings };
}

/** Why PostgreSQL ends with a killed Patroni, to be started again with it; undefined where it goes on or stays down. */
export function whyPostgresEnds(facts: Facts, injection: Injection): string | undefined {
  if (!isLeftToSupervisor(injection) || resetDuring(facts, injection)) return undefined;
  const { node, beganMs, effective, healing } = injection;
  const unit = unitOf(injection);
  if (unit && !AFTER_KILL.test(unit.settings)) return undefined;
  const mode = /KillMode=(control-group|mixed)/.exec(unit?.settings ?? '')?.[0];
  // A later fault on the node can end its container too.
  const next = facts.faults.find((stage) => stage.node === node && stage.stage === 'journaled' && stage.t > beganMs);
  const untilMs = Math.min(healing?.t ?? Infinity, next?.t ?? Infinity);
  const isDeath = (one: ContainerState): boolean =>
    one.node === node && one.action === 'die' && one.t >= beganMs && one.t <= untilMs;
  // Of a host, the end is no consequence of the kill.
  const hasEnded = effective?.proof?.includes(ENDED_WITH_IT) === true || (!unit && facts.containers.some(isDeath));
  if (!hasEnded) return unit && mode && `${unit.name} has ${mode}`;
  return `Patroni is the main process of the container of ${node}`;
}

/** The unit that left the leader's killed Patroni down until its key was gone. */
export function idleUnitOf({ facts, leadership: { before, lost, causedBy } }: Analysis): Unit | undefined {
  if (!lost || causedBy?.node !== before || !isLeftToSupervisor(causedBy)) return undefined;
  return whyPostgresEnds(facts, causedBy) === undefined ? unitOf(causedBy) : undefined;
}

/** A sentence on that unit; empty if there is none. */
export function describeUnit(analysis: Analysis): string {
  const unit = idleUnitOf(analysis);
  if (!unit) return '';
  const node = analysis.leadership.before ?? 'the leader';
  if (AFTER_KILL.test(unit.settings))
    return `${unit.name} did not bring Patroni back on ${node} before the leader key expired; see its RestartSec and its log.`;
  const restart = /Restart=\S+/.exec(unit.settings)?.[0] ?? '';
  return `${unit.name} has ${restart}, so nothing started Patroni again on ${node}; set Restart=on-failure.`;
}
