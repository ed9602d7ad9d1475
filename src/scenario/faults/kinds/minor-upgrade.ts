import { RESTART } from '../families.js';
import { defineFault } from '../define-fault.js';

export const minorUpgrade = defineFault({
  name: 'minor-upgrade',
  description:
    'Replaces the container by one with the newest minor release of its PostgreSQL. The data volume is kept.',
  ...RESTART,
  targets: ['patroni'],
  breaks: 'operation',
  replacesContainer: true,
  problems: (_step, { settings }) =>
    settings.packages?.minorUpgrade === true
      ? []
      : [{ key: 'fault', message: 'expected stack.minorUpgrade: true, which makes the newer image, got none' }],
});
