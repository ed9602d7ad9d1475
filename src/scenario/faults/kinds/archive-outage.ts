import { z } from 'zod';
import { DEFAULT_ARCHIVE } from '../../../cluster/topology/add-ons/archive.js';
import { defineFault } from '../define-fault.js';
import { FILE_FAULT, fileFaultTraits } from '../families.js';

const READ_BLOCKS = 'mkfifo /var/lib/stall; code=0; timeout 0.1 cat /var/lib/stall || code=$?; [ $code = 124 ]';

export const archiveOutage = defineFault({
  name: 'archive-outage',
  description: "Cuts the target off from the repository of the WAL archive. The repository's files stay intact.",
  parameters: z.strictObject({
    action: z
      .enum(['stall', 'fail'])
      .default('stall')
      .describe(
        'With `stall`, pgBackRest hangs until the heal, as with a lost NFS server. With `fail`, pgBackRest is ' +
          'denied access to the repository.',
      ),
  }),
  ...FILE_FAULT,
  needs: [{ name: 'stalled archive', how: { script: READ_BLOCKS } }],
  addOns: { archive: DEFAULT_ARCHIVE },
  variants: [{ with: { action: 'stall' } }, { with: { action: 'fail' } }],
  traits: () => fileFaultTraits('repository'),
});
