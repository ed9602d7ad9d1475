import { YAML, hasAll, hasAny, hasForm } from '../../file-forms.js';
import type { Sample } from '../../program-kind.js';
import { SCALAR_NAMES } from '../../../cluster/components/patroni/dynamic-config.js';
import { DCS_SECTIONS } from '../../../cluster/components/patroni/node-config.js';

/** The keys of a patroni.yml. Source: docs/yaml_configuration.rst. */
export const NODE_KEYS = [
  ...['scope', 'namespace', 'name', 'restapi', 'ctl', 'bootstrap', 'postgresql', 'watchdog', 'tags', 'log', 'citus'],
  ...DCS_SECTIONS,
];

const DYNAMIC_KEYS = [...SCALAR_NAMES, 'postgresql', 'slots', 'standby_cluster', 'ignore_slots'];

export function isPatroniFile({ name, text, keys }: Sample): boolean {
  return isNode(keys) && hasForm(YAML, name, text);
}

export function isDynamicConfigFile({ name, text, keys }: Sample): boolean {
  return !isNode(keys) && isDynamic(keys) && hasForm(YAML, name, text);
}

/** Whether these keys are those of a node's file, or of all the files in its directory. */
export function isNode(keys: readonly string[]): boolean {
  const known = keys.filter((key) => NODE_KEYS.includes(key));
  const isOfCluster = hasAny(keys, 'scope', 'restapi', 'bootstrap', ...DCS_SECTIONS);
  const isOfNode = hasAny(keys, 'postgresql', 'bootstrap') || hasAll(keys, 'name', 'restapi');
  const hasRareKey = hasAny(keys, 'scope', 'restapi', 'bootstrap');
  return (
    isOfCluster && isOfNode && hasRareKey && (known.length * 2 > keys.length || hasAll(keys, 'restapi', 'postgresql'))
  );
}

/** One setting alone is rather the body of a PATCH, or a variable of Ansible. */
function isDynamic(keys: readonly string[]): boolean {
  const known = keys.filter((key) => DYNAMIC_KEYS.includes(key));
  return known.length * 2 > keys.length && known.length > 1 && hasAny(keys, 'ttl', 'loop_wait', 'postgresql');
}
