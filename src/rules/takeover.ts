import type { FileNode, Files } from '../deployment/files.js';
import { needsStandby } from '../verdict/hazards/promises.js';
import type { Found, Subject } from './rule.js';

/**
 * Rules out the RTO if, under some leader, no replica can take over or strict mode has no spare standby.
 * @param down The nodes that can neither lead nor stream.
 */
export function judgeTakeover(
  { nodes, deployment }: Files,
  { configuration }: Subject,
  canStream: (replica: FileNode, leader: FileNode) => boolean,
  down: readonly FileNode[] = [],
): Pick<Found, 'rulesOut' | 'restsOn'> {
  const running = nodes.filter((node) => !down.includes(node));
  const replicas = running
    .filter(({ mayLead }) => mayLead)
    .map((leader) => running.filter((one) => one !== leader && canStream(one, leader)));
  if (replicas.length === 0 || replicas.some((some) => !some.some(({ mayLead }) => mayLead)))
    return { rulesOut: 'rto' };
  const lacksSpare = needsStandby(configuration) && replicas.some(({ length }) => length < 2);
  return lacksSpare ? { rulesOut: 'rto', restsOn: deployment.patroni.assumedCount } : {};
}
