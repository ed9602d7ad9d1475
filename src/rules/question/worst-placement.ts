import { listProgramsOnMachine } from '../../cluster/topology/layout.js';
import { downtimeMs, sparesPostgres, usesWatchdog } from '../../cluster/topology/twin/unit.js';
import type { Stack } from '../../deployment/input/input.js';
import type { Position } from '../../history/placement.js';
import { traitsOf } from '../../scenario/faults/registry.js';
import { listFaults } from '../../scenario/file/steps.js';
import { findEndangeredLeader } from '../site-losses.js';
import type { Failure } from '../weigh/failure.js';
import type { Standard } from '../weigh/standard.js';
import { listAdvertisedMembers, membersOf } from '../../cluster/topology/programs/etcd/member.js';
import type { Question } from './question.js';

/** Where the roles of a twin have to be, so that a failure does most harm. */

/** Returns the worst place for a virtual IP that any of the nodes' hosts can have, seen from the scenario's `placement`. */
export function placeVirtualIp({ scenario, failure, standard }: Question): Position | undefined {
  const { entrance } = standard.configuration;
  const isFree = entrance?.address === 'shared' && entrance.count > 1 && entrance.isBesideNodes;
  const { target } = scenario.placement ?? {};
  if (!isFree || target === 'dcs-endpoint') return undefined;
  // Sessions that a virtual IP leaves behind are excused, which would hide a proxy that lets them hang.
  const isCut = listFaults(scenario.steps).some((step) => traitsOf(step).container === 'runs');
  const showsHang = failure.situations.includes('leader-silent') && (isCut || Boolean(standard.promises.sessionHangMs));
  return target === 'leader' && !showsHang ? 'same-host' : 'other-host';
}

/** 0 for a node with a watchdog, 2 for one without, and 1 where the files do not tell. */
function lackOfFencing(node: string, { layout }: Stack): number {
  const watchdog = layout?.nodes[node]?.watchdog;
  return [true, undefined, false].indexOf(watchdog && usesWatchdog(watchdog));
}

/** How much harm the failure does if this node is the leader. */
function measureWeakness(node: string, { situations }: Failure, stack: Stack, { configuration }: Standard): number {
  if (situations.includes('patroni-hangs')) return lackOfFencing(node, stack);
  if (situations.includes('patroni-dies')) {
    const unit = stack.layout?.nodes[node]?.unit;
    if (!unit) return 0;
    if (!sparesPostgres(unit)) return 1000;
    return (1 + lackOfFencing(node, stack)) * Math.min(downtimeMs(unit), configuration.patroni.ttlMs);
  }
  const losesLeader = situations.includes('leader-gone') && !situations.includes('holder-lost');
  if (!losesLeader) return 0;
  const ofSite = configuration.sites?.programs.values().find((programs) => programs.includes(node));
  const programs = (situations.includes('leader-site-lost') && ofSite) || listProgramsOnMachine(node, stack.layout);
  const advertised = listAdvertisedMembers(membersOf(stack.programs));
  const hasWholeDcs = advertised.length > 0 && advertised.every((host) => programs.includes(host));
  const hasOnlyProxy = configuration.singleProxies?.some(({ nodes }) => nodes?.includes(node)) ?? false;
  return programs.length + (hasWholeDcs || hasOnlyProxy ? 1000 : 0);
}

/** Returns the nodes that may be the leader, first the one whose failure does most harm. Empty where they are all alike. */
export function rankLeaders(failure: Failure, stack: Stack, standard: Standard): string[] {
  if (stack.firstLeader !== undefined) return [stack.firstLeader];
  const candidates = standard.configuration.nodes.filter(({ tags }) => !tags.nofailover).map((node) => node.name);
  const canLead = (node: string): boolean => {
    const watchdog = stack.layout?.nodes[node]?.watchdog;
    return watchdog?.mode !== 'required' || usesWatchdog(watchdog) === true;
  };
  if (failure.situations.includes('each-node-leads')) return [...candidates.filter(canLead), ...candidates].slice(0, 1);
  const measure = (node: string): number => measureWeakness(node, failure, stack, standard);
  const differ = new Set(candidates.map(measure)).size > 1;
  const [weakest] = differ ? candidates.filter(canLead).toSorted((a, b) => measure(b) - measure(a)) : [];
  const worst =
    standard.promises.leaderWithoutSuccessor?.name ??
    findEndangeredLeader(failure.situations, standard.configuration) ??
    weakest;
  return worst === undefined ? [] : [worst, ...candidates.filter((node) => node !== worst && canLead(node))];
}
