import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { ON_OWN_DISK, WAITS_FOR_DISK } from '../families.js';

export const DEFAULT_IOPS = 10;

export const diskSlow = defineFault({
  ...ON_OWN_DISK,
  name: 'disk-slow',
  description: "Limits the IOPS of the target's disk, like a cloud volume that has run out of burst credits.",
  parameters: z.strictObject({
    // cgroup v2 refuses a limit of 1.
    iops: z
      .int()
      .min(2)
      .max(100_000)
      .default(DEFAULT_IOPS)
      .describe(
        'How many write operations the disk allows per second. The disk allows the same number of read ' +
          'operations.',
      ),
  }),
  needs: [{ name: 'disk-slow', how: { run: 'disk-slow' } }],
  stallsDisk: true,
  variants: [{ with: {} }],
  traits: () => WAITS_FOR_DISK,
});
