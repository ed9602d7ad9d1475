import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { ON_OWN_DISK } from '../families.js';
import { kill } from './kill.js';

export const powerLoss = defineFault({
  ...ON_OWN_DISK,
  name: 'power-loss',
  description: 'Kills the container, and discards all data that was not synced to its disk.',
  parameters: z.strictObject({}),
  needs: [{ name: 'power-loss', how: { run: 'power-loss' } }],
  erasesData: true,
  dropsUnsynced: true,
  variants: [{ with: {} }],
  traits: ({ target }) => kill.traits({ fault: 'kill', target }),
});
