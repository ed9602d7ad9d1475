import { z } from 'zod';
import { killContainer } from '../containers.js';
import { defineFault } from '../define-fault.js';
import { drillOf, programAlone } from '../on-host/action.js';
import { killHost } from '../on-host/power.js';
import { keepProgramDown } from '../on-host/programs.js';
import { injectionsOn, wholeHost } from '../whole-host.js';
import { killInLab } from '../on-pod/action.js';

export const kill = defineFault({
  name: 'kill',
  description: 'SIGKILL of the container: the node is gone at once, but unflushed data survives.',
  parameters: z.strictObject({ wholeHost }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [{ with: {} }],
  traits: () => ({
    container: 'ended',
    nodeSilent: true,
    takesNodeAway: true,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: false,
    stackable: false,
    exclusiveKey: null,
    answer: null,
    killsPatroni: true,
    failureMode: () => 'gone',
  }),
  onHost: (node, step, scene) => {
    const [program, onHost] = [programAlone(node, scene, step), drillOf(node, scene.cluster)];
    if (program) return keepProgramDown(program);
    return onHost ? killHost(onHost, scene.tag) : null;
  },
  onPod: (node, _step, scene) => killInLab(node, scene),
  prepare: (nodes, step, context) => injectionsOn(nodes, step, context.cluster, (node) => killContainer(node, context)),
});
