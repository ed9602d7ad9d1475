import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { ON_OWN_DISK, WAITS_FOR_DISK } from '../families.js';

export const diskStall = defineFault({
  ...ON_OWN_DISK,
  name: 'disk-stall',
  description: "Makes every write to the target's disk hang until the heal. Reads still work.",
  parameters: z.strictObject({}),
  needs: [{ name: 'disk-stall', how: { run: 'disk-stall' } }],
  stallsDisk: true,
  variants: [{ with: {} }],
  traits: () => ({ ...WAITS_FOR_DISK, hazard: 'disk-stall' }),
});
