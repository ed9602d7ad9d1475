import { z } from 'zod';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { ARCHIVE_SCRIPTS, DEFAULT_ARCHIVE } from '../../../cluster/topology/add-ons/archive.js';
import { whileTrue } from '../lapse.js';
import { defineFault } from '../define-fault.js';
import type { FaultContext, Injection, Proof } from '../fault.js';
import { FILE_FAULT, fileFaultTraits } from '../file-fault.js';
import { onceThere } from '../signal-process.js';
import { timed } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';

const REPOSITORY = `${ARCHIVE_SCRIPTS}/repository`;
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
  prepare: (nodes, { action }, context) => nodes.map((node) => breakRepository(node, action, context)),
});

function breakRepository(node: StackNode, action: string, context: FaultContext): Injection {
  const inject = async (): Promise<Proof> => {
    const change = (): Promise<string> => execute(context.remoteOf(node.ref), [REPOSITORY, action]);
    const { value, ...moment } = await timed(context.clock, change);
    return { ...moment, text: value.trim() };
  };
  const proof = 'pgBackRest reads the repository again';
  return {
    node,
    undo: { undo: 'execute', ref: node.ref, node: node.name, command: [REPOSITORY, 'heal'], proof },
    inject,
    lapse: whileTrue(
      node,
      context,
      `[ "$(readlink /var/lib/archive/mount)" != /srv/archive ]`,
      'the repository was back',
    ),
    again: onceThere(`the repository on ${node.name}`, inject, context),
  };
}
