import { USUAL_PORTS } from '../../../cluster/components/usual-ports.js';
import { isDcs, recordedDcs } from '../../../cluster/components/dcs-models.js';
import { siteOf } from '../../../cluster/components/sites.js';
import { faultOf, traitsOf } from '../../../scenario/faults/registry.js';
import { isSelector, PART_OF_ROLE, roleNamed, targetsIn } from '../../../scenario/faults/selectors.js';
import { EVERYONE } from '../../../scenario/faults/target-schema.js';
import type { Analysis } from '../analysis.js';
import type { Injection } from '../events/injections.js';
import { holderAt } from '../failover/leader.js';

/** A leader's demotion that network cuts would have caused on any machine. */
export interface ForcedDemotion {
  event: number;
  /** For at least how long no node could take writes after it. */
  downMs: number;
}

/** Patroni's timeout for a member's answer in failsafe mode (ha.py, call_failsafe_member). */
const FAILSAFE_CALL_MS = 2000;

/**
 * The demotions of a leader that faults had kept from its DCS for long enough, and in failsafe mode from a member too.
 * Load only delays the moment at which Patroni gives up, so an idle leader would have given up no later.
 */
export function listForcedDemotions({ facts, injections }: Analysis): ForcedDemotion[] {
  const { config, start, leaderKeys } = facts;
  if (!config || !start) return [];
  const { model, members } = recordedDcs(start.nodes);
  const soonestMs = model.timing.demotion(config.patroni, members).minMs;
  const demotions = facts.logs.filter(({ tag, node, t }) => tag === 'demoting' && holderAt(leaderKeys, t) === node);
  return demotions.flatMap(({ node: leader, t, id }) => {
    const nodes = start.nodes.filter(({ name, site }) => name !== leader && site === siteOf(start.nodes, leader));
    const listFaults = (fromMs: number, toMs: number): Injection[] =>
      injections.filter((one) => one.effective && one.beganMs <= fromMs && (one.healing?.t ?? Infinity) >= toMs);
    const askedMs = config.patroni.failsafeMode ? t - FAILSAFE_CALL_MS : t;
    const ofDcs = listFaults(t - soonestMs, askedMs);
    const lost = nodes
      .filter(({ role }) => isDcs(role))
      .map((node) => ofDcs.find((fault) => separates(fault, leader, node, undefined)));
    if (config.patroni.failsafeMode) {
      const replicas = nodes.filter(({ role }) => role === 'patroni');
      const hitsMember = (fault: Injection): boolean =>
        replicas.some((one) => separates(fault, leader, one, USUAL_PORTS.rest));
      lost.push(listFaults(askedMs, askedMs).find(hitsMember));
    }
    if (lost.length === 0 || lost.includes(undefined)) return [];
    const endsMs = [...lost.map((fault) => fault?.healing?.t), leaderKeys.find((key) => key.t > t)?.t, facts.load.toMs];
    // No machine promotes a node again in no time.
    return { event: id, downMs: Math.max(1, Math.min(...endsMs.map((ms) => ms ?? Infinity)) - t) };
  });
}

interface Peer {
  name: string;
  role: string;
}

/** Whether the fault keeps the leader from reaching that node. Without a `port`, it has to block all of them. */
function separates({ step, node }: Injection, leader: string, peer: Peer, port: number | undefined): boolean {
  if (!step) return false;
  if (node === peer.name && ['ended', 'frozen'].includes(traitsOf(step).container)) return true;
  const effect = faultOf(step).effect?.(step);
  if (effect?.kind !== 'cut') return false;
  const { ports = [] } = effect;
  if (ports.length > 0 && !ports.some((one) => one === port)) return false;
  const peers = targetsIn(effect.from);
  if (node === peer.name) return peers.some((target) => [EVERYONE, 'leader', leader].includes(target));
  return node === leader && peers.some((target) => mayName(target, peer));
}

/** Any role of a replica counts for each replica, since one silent member is enough to end failsafe mode. */
function mayName(target: string, { name, role }: Peer): boolean {
  if (!isSelector(target)) return target === EVERYONE || target === name;
  return isDcs(role) ? roleNamed(target) === 'all-dcs' : ['replica', 'sync-standby'].includes(PART_OF_ROLE[target]);
}
