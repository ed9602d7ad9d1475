import { RESTART, restartContainer } from '../containers.js';
import { defineFault } from '../define-fault.js';
import { injectionsOn } from '../whole-host.js';

export const restart = defineFault({
  name: 'restart',
  description: 'The container stopped gracefully and started again at once.',
  ...RESTART,
  targets: 'any',
  breaks: 'target',
  variants: [{ with: { grace: '20s' } }],
  prepare: (nodes, step, context) =>
    injectionsOn(nodes, step, context.cluster, { onHost: (node) => restartContainer(node, step.grace, context) }),
});
