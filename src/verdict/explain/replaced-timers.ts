import { findReplacedValue } from '../../cluster/topology/changes.js';
import type { Analysis } from '../measure/analysis.js';

/** The value of a timer, with what the files say if Patroni has replaced that: "20 s, which Patroni runs in place of ttl: 2". */
export function describeValue({ scenario }: Pick<Analysis, 'scenario'>, name: string, value: string): string {
  const isSet = scenario.userOptions?.set?.some((pair) => pair.startsWith(`${name}=`));
  const replaced = isSet ? undefined : findReplacedValue(scenario.stack.changes, name);
  return replaced ? `${value}, which Patroni runs in place of ${replaced.was}` : value;
}
