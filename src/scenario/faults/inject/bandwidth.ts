import { KB, parseRate } from '../../../core/size.js';
import { filterPackets } from '../packet-filter.js';
import { EVERYONE } from '../target-schema.js';
import { injectionsOn } from '../whole-host.js';
import type { Prepare } from '../fault.js';

export const prepareBandwidth: Prepare<'bandwidth'> = (nodes, { rate }, context) => {
  const kilobytesPerSecond = Math.round((parseRate(rate) ?? 0) / KB);
  const parameters = { direction: 'both', action: 'drop', kilobytesPerSecond } as const;
  return injectionsOn(nodes, {}, context.cluster, (node) => filterPackets(node, EVERYONE, parameters, context));
};
