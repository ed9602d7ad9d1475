import type { ContainerState } from '../../../history/events.js';
import { ENDED_WITH_IT } from '../../../scenario/faults/proofs.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import type { Injection } from '../events/injections.js';
import { resetDuring } from './watchdog.js';

/** The values of `Restart` with which systemd starts a service again after SIGKILL (systemd.service, table 1). */
const AFTER_KILL = /\bRestart=(always|on-failure|on-abnormal|on-abort)\b/;

/** Whether it is SIGKILL of Patroni alone, after which its supervisor decides. */
function isLeftToSupervisor({ step }: Injection): boolean {
  if (step === null) return false;
  const { killsPatroni, container, undoneInRunningNode } = traitsOf(step);
  return killsPatroni === true && container === 'runs' && !undoneInRunningNode;
}

/** The unit of a killed program and its settings, as the proof has them (scripts/programs.ts). */
function unitOf({ effective }: Injection): { name: string; settings: string } | undefined {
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
  const isDeath = (one: ContainerState): boolean =>
    one.node === node && one.action === 'die' && one.t >= beganMs && one.t <= (healing?.t ?? Infinity);
  // Of a host, the end is no consequence of the kill.
  const hasEnded = effective?.proof?.includes(ENDED_WITH_IT) === true || (!unit && facts.containers.some(isDeath));
  if (!hasEnded) return unit && mode && `${unit.name} has ${mode}`;
  return `Patroni is the main process of the container of ${node}`;
}

/** Names the unit that left a killed Patroni down until its leader key was gone; empty if there is none. */
export function describeUnit({ facts, leadership: { before, lost, causedBy: killed } }: Analysis): string {
  const unit = killed?.node === before && isLeftToSupervisor(killed) && unitOf(killed);
  if (!unit || !lost || whyPostgresEnds(facts, killed)) return '';
  if (AFTER_KILL.test(unit.settings))
    return `${unit.name} did not bring Patroni back on ${killed.node} before the leader key expired; see its RestartSec and its log.`;
  const restart = /Restart=\S+/.exec(unit.settings)?.[0] ?? '';
  return `${unit.name} has ${restart}, so nothing started Patroni again on ${killed.node}; set Restart=on-failure.`;
}
