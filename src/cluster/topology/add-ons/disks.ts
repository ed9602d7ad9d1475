import { z } from 'zod';
import { isDcs } from '../../components/dcs-models.js';
import { KEEPER_TARGET, volumeOptions } from '../../../infra/docker/disk-keeper.js';
import { imageName } from '../../../infra/images/build-context.js';
import { changeNodes, defineAddOn } from './add-on.js';
import { nameNode } from '../../../core/node-names.js';

/** The bring-up sets this variable to the result of `makeDisks`. */
export const DEVICES_VARIABLE = 'PATRONI_CHAOS_DEVICES';

export const disks = defineAddOn({
  schema: z.boolean().describe('A file system of its own for each PostgreSQL and DCS node. Disk faults imply it.'),
  apply: (before) => {
    // Otherwise a power loss would damage the files of initdb and of base backups.
    const plan = changeNodes(before, 'patroni', () => ({ service: { environment: { CHAOS_SYNC_FILES: '1' } } }));
    const { topology } = plan;
    const nodes = topology.services.filter(({ role }) => role === 'patroni' || isDcs(role)).map(({ name }) => name);
    const onDisk = (node: string): [string, object] => [
      node,
      {
        ...(plan.volumes[node] as object),
        driver_opts: volumeOptions(`\${${DEVICES_VARIABLE}}`, nameNode(node, plan.names)),
      },
    ];
    // Compose does not start it. It is listed so that its image is built with the others.
    const keeper = { image: imageName(KEEPER_TARGET, `\${${topology.run.imageTag}}`), profiles: ['tools'] };
    return {
      topology: { ...topology, disks: nodes.map((node) => nameNode(node, plan.names)) },
      compose: { ...plan.compose, disks: keeper },
      volumes: { ...plan.volumes, ...Object.fromEntries(nodes.map(onDisk)) },
    };
  },
});
