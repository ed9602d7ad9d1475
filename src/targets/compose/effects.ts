import { NotPossibleError } from '../../core/errors.js';
import { PROXY_MODELS } from '../../cluster/components/router-models.js';
import { injectionOf } from '../scripts/inject.js';
import type { FoundTarget } from '../shared/target.js';
import { hostScript } from '../scripts/host-script.js';
import { CONTAINERS } from '../stack/effects.js';
import { nodesBeside } from '../../scenario/faults/whole-host.js';
import { withDependants, onProgram, hitsProgramAlone } from '../scripts/effects.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Scene, Effect } from '../../scenario/faults/effect.js';

/** A container that has systemd or several programs is treated as a host is. In any other, the container is hit. */
export const IN_PROJECT: FoundTarget = {
  undoKinds: [hostScript],
  act: (node, effect, scene) => {
    if (!takesScripts(node, effect, scene)) {
      if (effect.kind === 'signal' && effect.signal === 'keep-down' && effect.process in PROXY_MODELS)
        throw new NotPossibleError(
          `${effect.process} in ${node.name} has no systemd service, by which to keep it down`,
        );
      return CONTAINERS.act(node, effect, scene);
    }
    const programs = [node, ...nodesBeside(node, scene)].flatMap(({ program }) => program ?? []);
    const action = withDependants(onProgram(node, effect, []), programs);
    const device = action.hits?.find(({ watchdog }) => watchdog !== undefined)?.watchdog;
    if (device !== undefined)
      throw new NotPossibleError(`Patroni in ${node.name} can arm ${device}, which would reset the engine's machine`);
    return { ...action, prepare: (context) => injectionOf(node, action, context) };
  },
};

function takesScripts(node: StackNode, effect: Effect, scene: Scene): boolean {
  const { program, role } = node;
  if (effect.kind === 'signal') return program?.unit !== undefined && program.name === effect.process;
  const isShared = nodesBeside(node, scene).length > 0;
  return hitsProgramAlone(node, effect) && isShared && (role !== 'patroni' || program?.unit !== undefined);
}
