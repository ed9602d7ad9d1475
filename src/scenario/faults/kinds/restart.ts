import { RESTART, restartContainer } from '../containers.js';
import { defineFault } from '../define-fault.js';
import { drillOf, programAlone } from '../on-host/action.js';
import { reboot } from '../on-host/power.js';
import { stopProgram } from '../on-host/programs.js';
import { injectionsOn } from '../whole-host.js';
import { removal } from '../on-pod/action.js';

export const restart = defineFault({
  name: 'restart',
  description: 'The container stopped gracefully and started again at once.',
  ...RESTART,
  targets: 'any',
  breaks: 'target',
  variants: [{ with: { grace: '20s' } }],
  onHost: (node, _step, scene) => {
    const [program, onHost] = [programAlone(node, scene, {}), drillOf(node, scene.cluster)];
    if (program) return stopProgram(program, 'restart');
    return onHost ? reboot(onHost.host) : null;
  },
  onPod: (node, _step, scene) => removal(node, 'eviction', scene),
  prepare: (nodes, step, context) =>
    injectionsOn(nodes, step, context.cluster, (node) => restartContainer(node, step.grace, context)),
});
