import { RESTART } from '../families.js';
import { defineFault } from '../define-fault.js';

export const restart = defineFault({
  name: 'restart',
  description: 'Stops the container gracefully, and starts it again at once.',
  ...RESTART,
  targets: 'any',
  breaks: 'target',
  variants: [{ with: { grace: '20s' } }],
  effect: (step) => ({ kind: 'restart', ...step }),
});
