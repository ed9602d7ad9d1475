import { filterPackets } from '../packet-filter.js';
import { EVERYONE } from '../target-schema.js';
import { injectionsOn } from '../whole-host.js';
import type { Prepare } from '../fault.js';

export const preparePacketLoss: Prepare<'packet-loss'> = (nodes, { percent }, context) => {
  const parameters = { direction: 'both', action: 'drop', percent } as const;
  return injectionsOn(nodes, {}, context.cluster, (node) => filterPackets(node, EVERYONE, parameters, context));
};
