import type { Scenario } from '../../scenario/file/schema.js';
import type { Action, Effect, PlannedCommands, Scene } from '../../scenario/faults/effect.js';
import { injectionOf, guarded, askedBy } from '../scripts/inject.js';
import { RUN, type PlannedFault } from '../shared/plan.js';
import type { OpenRemote } from '../../infra/remote/remotes.js';
import { sshRemote } from '../../infra/remote/ssh/remote.js';
import { hostScript, titlesOf } from '../scripts/host-script.js';
import { bootHost } from '../scripts/boot-host.js';
import { hostOfNode, type DrillHosts, type DrillHost } from './hosts.js';
import type { FoundTarget } from '../shared/target.js';
import { notOnHosts, type HostAction } from '../scripts/action.js';
import { LEASE_S, RENEW_EVERY_MS, leaseScript, releaseScript } from '../scripts/guard.js';
import { refuseSshAtVirtualIp } from './virtual-ip.js';
import { PROXY_MODELS } from '../../cluster/components/router-models.js';
import { leaseHosts, watchGateway } from './lease.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { hitsProgramAlone, onProgram, withDependants } from '../scripts/effects.js';
import { killHost, reboot, cutHost, cutOf, requireStartAtBoot } from './power.js';
import { EVERYONE } from '../../scenario/faults/target-schema.js';
import { nodesBeside } from '../../scenario/faults/whole-host.js';
import { singleSteps, isHealOf } from '../../scenario/file/steps.js';
import { isSameRef } from '../../infra/remote/remote.js';
import { isDcs } from '../../cluster/components/dcs-models.js';
import type { RunningProgram } from '../../cluster/components/host.js';
import { MAY_RESET } from '../../scenario/faults/proofs.js';

const WITHDRAWS =
  'the host gives up its virtual IPs until the heal: connections to them end, and they can move some seconds sooner ' +
  'than after a real failure';

export const remoteOfHost: OpenRemote = (ref) => (ref.via === 'ssh' ? sshRemote(ref) : undefined);
export const UNDO_ON_HOSTS = [hostScript, bootHost];

/** The hosts of a cluster as a target. Each effect is a script, whose undo the host's guard gets first. */
export function onHosts(drill: DrillHosts, consent: readonly string[]): FoundTarget<Action & HostAction> {
  const hosts = drill.hosts.map(({ name }) => name);
  const renewal = `lock the host, and renew its lease of ${LEASE_S} s every ${RENEW_EVERY_MS / 1000} s and before a fault`;
  return {
    act: (node, effect, scene) => {
      const host = hostOfNode(node, drill);
      const action = withSideEffects(scriptsOf(node, effect, scene, drill), host, drill);
      return {
        ...action,
        describe: () => commandsOf(action, node, host.name, scene),
        prepare: async (context) => {
          const injection = injectionOf(node, action, context, scene.tag);
          const admit =
            action.isWholeHost || action.resets?.join() === host.name
              ? await drill.gateway?.leave(host.name)
              : undefined;
          const { afterHeal } = injection;
          return admit && afterHeal ? { ...injection, afterHeal: (ms) => afterHeal(ms).finally(admit) } : injection;
        },
      };
    },
    refuse: notOnHosts,
    undoKinds: UNDO_ON_HOSTS,
    remoteOf: remoteOfHost,
    consent,
    notes: describeVirtualIps(drill),
    take: async (context) => {
      await leaseHosts(drill.hosts, context);
      watchGateway(drill, context);
    },
    checkPlan: refuseEarlyReturn,
    shown: {
      take: { hosts, purpose: renewal, commands: leaseScript(RUN) },
      free: { hosts, purpose: 'unlock the host at the end', commands: releaseScript(RUN) },
      user: 'root',
      placeOf: (node) => hostOfNode(node, drill).name,
    },
  };
}

function scriptsOf(node: StackNode, effect: Effect, scene: Scene, drill: DrillHosts): HostAction {
  const host = hostOfNode(node, drill);
  if (effect.kind === 'signal' && effect.process in PROXY_MODELS) refuseSshAtVirtualIp(host);
  if (hitsProgramAlone(node, effect)) return onProgram(node, effect, host.programs);
  if (effect.kind === 'power-off') return { ...killHost(host, drill, scene.tag), isSilent: true };
  if (effect.kind === 'restart') return reboot(host);
  if (effect.kind !== 'cut') throw notOnHosts('a frozen host could not thaw itself');
  const isPartial = effect.from !== EVERYONE;
  // A cut of some ports spares the other programs of both hosts.
  const partsOthers = isPartial && !effect.ports?.length;
  const shared = [node, ...scene.peers].find((one) => partsOthers && nodesBeside(one, scene).length > 0);
  if (shared)
    throw notOnHosts(`${shared.name} shares its host, so a cut from ${effect.from} would cut off other nodes too`);
  const others = isPartial ? scene.peers.map((peer) => hostOfNode(peer, drill)) : 'all';
  return cutHost(host, { ...effect, ...cutOf(host, others, drill) }, scene.tag);
}

function commandsOf(action: HostAction, node: StackNode, host: string, { runId, tag }: Scene): PlannedCommands[] {
  const at = (purpose: string, commands: string, where = host): PlannedCommands => ({
    hosts: [where],
    purpose,
    commands,
  });
  const { boots, left } = action;
  const { inject, undo, lapse } = guarded(action, runId, tag);
  const asked = titlesOf(askedBy(action, node));
  const proof = at(`look for what is left${asked && `, then wait for an answer of ${asked}`}`, left);
  // The commands themselves may hold a password.
  const power = (way: 'off' | 'on'): PlannedCommands =>
    at(`switch ${host} ${way}`, `# your command of --power-${way}, with ${host} for {host}`, 'this machine');
  if (typeof boots === 'object') return [power('off'), power('on'), proof];
  const fault = inject.slice(leaseScript(runId).length + 1);
  if (boots) return [at('inject', fault), proof];
  const check = lapse === undefined ? [] : [at('check that it is still in force', lapse)];
  return [at('arm the undo, then inject', fault), ...check, at('heal', undo), proof];
}

type Planned = PlannedFault<Action & HostAction>;

/** A heal that starts keepalived on a host that another fault still cuts off would draw the virtual IP there. */
function refuseEarlyReturn(plan: readonly Planned[], { steps }: Scenario): void {
  let inForce: Planned[] = [];
  for (const { step, index } of singleSteps(steps)) {
    const healed = inForce.filter((fault) => isHealOf(step, fault.step.id));
    inForce = [...inForce.filter((one) => !healed.includes(one)), ...plan.filter((fault) => fault.step === step)];
    const isCutOff = ({ node }: Planned): boolean =>
      inForce.some((cut) => cut.action?.withdraws && isSameRef(cut.node.ref, node.ref));
    if (healed.some((fault) => fault.action?.hits?.some(({ virtualIps }) => virtualIps) && isCutOff(fault)))
      throw notOnHosts(`the heal in step ${index + 1} could give a virtual IP to a host that is still cut off`);
  }
}

/**
 * Completes an action by what it can do beyond its node, and by whom that can hurt.
 * @throws NotPossibleError where a watchdog could reset a host that would not come back, or a unit would be lost.
 */
function withSideEffects(given: HostAction, host: DrillHost, drill: DrillHosts): HostAction & { hurts: string[] } {
  const action = withDependants(given, host.programs);
  const { hits = [], alsoStops = [], isWholeHost } = action;
  const lost = alsoStops.find((name) => hits.some(({ transientDependants }) => transientDependants?.includes(name)));
  if (lost !== undefined)
    throw notOnHosts(`the transient unit ${lost} on ${host.name} would stop too, and could not be started again`);
  // Patroni feeds its watchdog only after it has renewed the leader key, and disarms it only in an orderly shutdown.
  const losesDcs = !isWholeHost && hits.some(({ name }) => isDcs(name));
  const starved = losesDcs ? drill.hosts : hits.some(hasWatchdog) && !action.boots ? [host] : [];
  const reset = starved.filter(({ programs }) => programs.some(hasWatchdog));
  for (const one of reset) requireStartAtBoot(one, `Patroni's watchdog may reset ${one.name}, and `);
  const resets = reset.map(({ name }) => name);
  const notes = [
    ...(resets.length > 0 ? [`${MAY_RESET} ${resets.join(', ')}`] : []),
    ...(action.notes ?? []),
    ...describeVirtualIps(drill),
    ...(action.withdraws ? [WITHDRAWS] : []),
  ];
  const { onHost, inDcs } = host.others;
  const hurts = [
    ...[...(isWholeHost ? [host] : []), ...reset].flatMap(({ others }) => [...others.onHost, ...others.inDcs]),
    ...hits.flatMap(({ name }) => (isDcs(name) ? inDcs : name === 'patroni' ? [] : onHost)),
    ...alsoStops.filter((name) => !host.programs.some(({ unit }) => unit === name)),
  ];
  return { ...action, resets, notes, hurts };
}

/** Any fault may move them: they follow the leader, or checks of which we know nothing. Empty if there are none. */
function describeVirtualIps(drill: DrillHosts): string[] {
  const movers = drill.hosts.flatMap(({ programs }) => programs.filter(({ virtualIps }) => virtualIps));
  return [...new Set(movers.map(({ name }) => name))].map((name) => {
    const addresses = new Set(movers.flatMap((one) => (one.name === name && one.virtualIps) || []));
    return `${name} may move the virtual IP ${[...addresses].join(', ')}`.trim();
  });
}

function hasWatchdog({ watchdog }: RunningProgram): boolean {
  return watchdog !== undefined;
}
