import { NotPossibleError } from '../../core/errors.js';
import type { EffectTarget, Scene, EffectOf, Effect } from '../../scenario/faults/effect.js';
import { signalInContainer } from './signals.js';
import { withNodesBeside, nodesBeside, nodesHit } from '../../scenario/faults/whole-host.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { FaultContext, Injection } from '../../scenario/faults/fault.js';
import { killContainer, killHost, restartContainer } from '../../scenario/faults/containers.js';
import { pauseContainer } from './freeze.js';
import { stopContainer } from './stop.js';
import { withdrawingAddresses } from './withdraw-address.js';
import { isSite } from '../../cluster/components/sites.js';
import { EVERYONE } from '../../scenario/faults/target-schema.js';
import { filterPackets } from '../../scenario/faults/packet-filter.js';

/** The effects on containers of this machine's engine: those of our own stacks, and of a compose project. */
export const CONTAINERS: EffectTarget = {
  undoKinds: [],
  act: (node, effect, scene) => ({
    prepare: (context) =>
      effect.kind === 'signal'
        ? signalInContainer(node, effect, context)
        : withNodesBeside(onContainer(node, effect, scene, context), context.cluster),
  }),
};

function onContainer(
  node: StackNode,
  effect: Exclude<Effect, { kind: 'signal' }>,
  scene: Scene,
  context: FaultContext,
): Injection {
  switch (effect.kind) {
    case 'power-off':
      return effect.silent === false ? killContainer(node, context) : killHost(node, context);
    case 'freeze':
      return pauseContainer(node, context);
    case 'stop':
      return stopContainer(node, effect.grace, context);
    case 'restart':
      return restartContainer(node, effect.grace, context);
    case 'cut':
      return cutContainer(node, effect, scene, context);
  }
}

function cutContainer(node: StackNode, cut: EffectOf<'cut'>, scene: Scene, context: FaultContext): Injection {
  const { target, from, direction, action, ports = [] } = cut;
  // A site is cut off as a whole: its nodes still reach each other.
  const others = isSite(target) ? scene.nodes.filter(({ site }) => site !== target) : EVERYONE;
  const peers = from === EVERYONE ? others : scene.peers;
  const beside = nodesBeside(node, scene);
  const near = peers === EVERYONE ? undefined : beside.find((other) => peers.includes(other));
  if (near && !cut.wholeHost) {
    throw new NotPossibleError(`${node.name} cannot be cut off from ${near.name}: they share a host`);
  }
  const spared = nodesHit([node], cut, context.cluster)
    .filter((other) => other !== node && !beside.includes(other))
    .map(({ ip }) => ip);
  const isAlone = peers === EVERYONE && direction === 'both' && ports.length === 0;
  const clientPorts = isAlone ? (context.listClientPorts?.(node) ?? []) : [];
  const filter = (silenced?: string[]): Injection =>
    filterPackets(
      node,
      peers,
      { direction, action, ports, spared, clientPorts, ...(silenced && { silenced }) },
      context,
    );
  return isAlone ? withdrawingAddresses(filter, node, context) : filter();
}
