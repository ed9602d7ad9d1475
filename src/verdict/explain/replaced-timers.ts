import { findReplacedValue } from '../../cluster/topology/changes.js';
import { formatList } from '../../core/words.js';
import type { Analysis } from '../measure/analysis.js';

/** A value in force, with what the files have if that differs: "20 s, which Patroni runs in place of ttl: 2". */
export function describeValue({ scenario }: Pick<Analysis, 'scenario'>, name: string, value: string): string {
  const { overrides = [], ignored = [] } = scenario.filesSay?.differences ?? {};
  const isNamed = (one: { name: string }): boolean => one.name.split('.').at(-1) === name;
  const override = overrides.find(isNamed);
  if (override) return `${value} by ${override.by}, in place of your ${override.written}`;
  const unread = ignored.find(isNamed);
  if (unread) return `${value}, since Patroni ignores ${formatList(unread.at)}`;
  const isSet = scenario.userOptions?.set?.some((pair) => pair.startsWith(`${name}=`));
  const replaced = isSet ? undefined : findReplacedValue(scenario.stack.changes, name);
  return replaced ? `${value}, which Patroni runs in place of ${replaced.was}` : value;
}
