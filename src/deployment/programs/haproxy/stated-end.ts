import { passedBy } from '../../../cluster/components/haproxy/health-check.js';
import type { StatedCluster } from '../../../cluster/source/stated-cluster.js';
import { shortPlace } from './files.js';
import type { HaproxySource } from './source.js';

const PASSING = { leader: 'the leader', replicas: 'replicas', all: 'every node', none: 'no node' };

/** Compares where a route is said to end with the nodes that pass the check of its port. Undefined if they agree. */
export function describeWrongEnd(
  key: 'writes' | 'reads',
  stated: StatedCluster,
  file: HaproxySource | undefined,
): string | undefined {
  const end = stated.ends?.[key] ?? (key === 'writes' ? 'leader' : undefined);
  if (key === 'writes' && end !== 'leader') return `expected writes to end at the leader, got ${end}`;
  const port = stated[key]?.find(({ program }) => program === 'haproxy')?.port;
  const all = file ? [file.write, file.read, ...file.others] : [];
  const listener = all.find((one) => one.port === port);
  if (!file || !listener || end === undefined) return undefined;
  const passing = passedBy(listener.check);
  // Without any port that finds the leader, the mistake is in haproxy.cfg.
  const isWrong =
    end === 'leader'
      ? passing !== 'leader' && all.some(({ check }) => passedBy(check) === 'leader')
      : end === 'replicas' && passing === 'leader';
  if (!isWrong) return undefined;
  const actual = `which leads to ${PASSING[passing ?? 'none']} (${shortPlace(file, listener.checked.number)})`;
  return `expected a port that leads to ${end === 'leader' ? PASSING.leader : end}, got ${port}, ${actual}`;
}
