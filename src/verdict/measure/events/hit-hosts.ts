import type { Placement } from '../../../history/placement.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { FaultStep } from '../../../scenario/file/schema.js';
import { silencesStandby } from '../../../scenario/file/worst-case.js';
import type { Analysis } from '../analysis.js';
import { hitsDcsLeader, type Injection } from './injections.js';

/** The roles whose loss makes that of a host worse. `dcsEndpoint` is the member to which the primary's Patroni talks. */
export const HIT_ROLES = ['syncStandby', 'dcsLeader', 'dcsEndpoint', 'virtualIp'] as const;
export type HitRole = (typeof HIT_ROLES)[number];

/** A host on which a fault has killed, frozen or cut off programs. */
export interface HitHost {
  /** The nodes that were hit there, Patroni first. */
  nodes: { name: string; program: string }[];
  /** The host's other nodes, which went on. */
  spared: string[];
  isKilled: boolean;
  /** What those nodes were at that time. */
  roles: HitRole[];
}

/** Returns the hosts in the order of their faults. */
export function listHitHosts(analysis: Analysis, placement?: Placement): HitHost[] {
  const all = analysis.facts.start?.nodes ?? [];
  const hit = analysis.injections.filter(({ step, effective }) => step && effective && silencesNode(step));
  const locate = (name: string): string => all.find((node) => node.name === name)?.host ?? name;
  return [...Map.groupBy(hit, ({ node, beside = node }) => locate(beside))].map(([host, injections]) => {
    const names = new Set(injections.map(({ node }) => node));
    const nodes = all.filter(({ name }) => names.has(name)).map(({ name, role }) => ({ name, program: role }));
    return {
      nodes: nodes.toSorted((a, b) => Number(b.program === 'patroni') - Number(a.program === 'patroni')),
      spared: all.filter(({ name }) => locate(name) === host && !names.has(name)).map(({ name }) => name),
      isKilled: injections.some(({ step }) => step !== null && traitsOf(step).container === 'ended'),
      roles: HIT_ROLES.filter((role) => injections.some((one) => hadRole(one, role, analysis, placement))),
    };
  });
}

/** An orderly stop hands its roles over first, and the host of a program that has merely crashed goes on. */
function silencesNode(step: FaultStep): boolean {
  const { takesNodeAway, container } = traitsOf(step);
  return takesNodeAway && (container !== 'ended' || silencesStandby(step));
}

function hadRole(injection: Injection, role: HitRole, analysis: Analysis, placement: Placement | undefined): boolean {
  const { facts, injections, leadership } = analysis;
  const { node, target, beganMs } = injection;
  switch (role) {
    case 'syncStandby':
      return ['commit-standby', 'sync-standby'].includes(target) && facts.config?.patroni.synchronousMode === true;
    case 'dcsLeader':
      return hitsDcsLeader(injection);
    case 'dcsEndpoint':
      // It makes no difference to a leader that is lost itself.
      return placement?.dcsEndpoint === node && !injections.some((one) => one.node === leadership.before);
    case 'virtualIp':
      return facts.vipMoves.findLast((move) => move.node === node && move.t <= beganMs)?.held === true;
  }
}
