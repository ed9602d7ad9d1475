import { z } from 'zod';
import { DEFAULT_WATCHDOG } from '../../../cluster/topology/add-ons/watchdog.js';
import { defineFault } from '../define-fault.js';
import { FILE_FAULT, fileFaultTraits } from '../families.js';

export const watchdogMissing = defineFault({
  name: 'watchdog-missing',
  description:
    'Removes the emulated watchdog device, as after a boot without its kernel module. A leader that has already ' +
    'opened the device can still use it.',
  parameters: z.strictObject({}),
  ...FILE_FAULT,
  needs: [{ name: 'emulated watchdog', how: { script: 'mkfifo /var/lib/pipe && echo 1 1<> /var/lib/pipe' } }],
  addOns: { watchdog: DEFAULT_WATCHDOG },
  variants: [{ with: {} }],
  traits: () => fileFaultTraits('device'),
});
