import type { StackNode } from '../../../cluster/components/cluster.js';
import { volumesOf } from '../containers.js';
import { whileTrue } from '../lapse.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { momentOfStamp } from '../timing.js';
import { execute } from '../../../infra/remote/remote.js';
import { failWith } from '../../../core/command-failure.js';

/** A larger disk is that of the host and not the small one of `stack.settings.dataDisk`. It must not be filled. */
const LARGEST_MB = 4096;
const FILLER = 'patroni-chaos-filler';

export const prepareDiskFull: Prepare<'disk-full'> = (nodes, _step, context) =>
  nodes.map((node) => fillDisk(node, context));

/** Fills the volume with the data directory to the last block. The proof is a byte that cannot be written. */
function fillDisk(node: StackNode, context: FaultContext): Injection {
  const everywhere = `for directory in $(awk '$2 ~ "^/var/lib/" { print $2 }' /proc/mounts); do`;
  return {
    node,
    undo: {
      undo: 'execute',
      ref: node.ref,
      node: node.name,
      command: ['sh', '-ec', `${everywhere} rm -f "$directory/${FILLER}"; done`],
      proof: 'the filler is gone',
    },
    lapse: whileTrue(
      node,
      context,
      `{ ${everywhere} ls "$directory/${FILLER}"; done; } 2>/dev/null | grep -q .`,
      'its filler was deleted',
    ),
    inject: async () => {
      const [directory = ''] = await volumesOf(node, context);
      const output = await execute(context.remoteOf(node.ref), ['bash', '-ec', fillScript(directory)]);
      const [, megabytes = ''] = /^full [\d.]+ (\d+)$/m.exec(output) ?? [];
      const text = `${megabytes} MB filled, no byte more can be written`;
      return { ...(await momentOfStamp(output, 'full', node, context)), text };
    },
  };
}

function fillScript(directory: string): string {
  return `
cd ${directory}
size=$(df -Pm . | awk 'NR == 2 { print $2 }')
refuse() ${failWith('$1')}
[ "$size" -le ${LARGEST_MB} ] || refuse "its disk has $size MB: it is the host's, set stack.settings.dataDisk"
dd if=/dev/zero of=${FILLER} bs=1M status=none 2>/dev/null || true
dd if=/dev/zero of=${FILLER} bs=512 oflag=append conv=notrunc status=none 2>/dev/null || true
at=$EPOCHREALTIME
room=no
dd if=/dev/zero of=${FILLER}-probe bs=1 count=1 status=none 2>/dev/null && room=yes
rm -f ${FILLER}-probe
[ "$room" = no ] || refuse "there is room left"
echo "full $at $(du -m ${FILLER} | cut -f1)"`;
}
