import { RESTART, restartContainer } from '../containers.js';
import { defineFault } from '../define-fault.js';

export const restart = defineFault({
  name: 'restart',
  description: 'The container stopped gracefully and started again at once.',
  ...RESTART,
  targets: 'any',
  breaks: 'target',
  variants: [{ with: { grace: '20s' } }],
  prepare: (nodes, { grace }, context) => nodes.map((node) => restartContainer(node, grace, context)),
});
