import { RESTART } from '../families.js';
import { defineFault } from '../define-fault.js';

export const patroniUpgrade = defineFault({
  name: 'patroni-upgrade',
  description:
    'Installs the Patroni release that you name in stack.patroniUpgrade, and restarts Patroni, as a ' +
    'package upgrade does.',
  ...RESTART,
  targets: ['patroni'],
  breaks: 'operation',
  problems: (_step, { settings }) =>
    settings.packages?.patroniUpgrade === undefined
      ? [{ key: 'fault', message: 'expected stack.patroniUpgrade, the release to upgrade to, got none' }]
      : [],
});
