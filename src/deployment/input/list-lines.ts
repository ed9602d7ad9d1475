import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { mayNodeOverrule } from '../../cluster/components/patroni/parameters.js';
import type { Edit, Setting } from '../../cluster/source/edit.js';
import { findInstances } from '../programs/haproxy/load.js';
import { findConfigEdit } from '../programs/patroni/config-edits.js';
import { findOldPath, spellPath } from '../programs/patroni/edit.js';
import { findDeployment, type Input } from './input.js';
import { placeOf, versionOf } from './places.js';

const BOOTSTRAP = ['bootstrap', 'dcs'];

/** Returns the line of a setting in every file that has it, or should have it: "db1.yml:10". */
export function listLines(input: Input, setting: Setting | Edit): string[] {
  return [...new Set(listCopies(input, setting).flatMap((one) => placeOf(input, one) ?? []))];
}

/** Returns those lines of a dynamic setting that are in a node's `bootstrap.dcs`, which a running cluster ignores. */
export function listBootstrapLines(input: Input, path: readonly string[]): string[] {
  return [...new Set(listInBootstrap(input, path).flatMap((one) => placeOf(input, one) ?? []))];
}

function listCopies(input: Input, setting: Setting | Edit): (Setting | Edit)[] {
  const files = [...(input.imported?.deployment.nodes.files ?? [])];
  if (setting.of === 'hba') return setting.nodes.map((node) => ({ ...setting, nodes: [node] }));
  if (setting.of === 'node' && setting.node === undefined && files.length > 0)
    return files.map(([node]) => ({ ...setting, node }));
  if (setting.of === 'proxy') {
    const proxies = findInstances(findDeployment(input).haproxy, setting);
    return proxies.length > 0 ? proxies.map(({ host }) => ({ ...setting, hosts: [host.value] })) : [setting];
  }
  if (setting.of !== 'dynamic' || !input.imported) return [setting];
  const { path } = setting;
  const initial = listInBootstrap(input, path);
  const isSetByCommand = findConfigEdit(input.imported.deployment.parsed.patroni.configEdits, path) !== undefined;
  const overruling = files.flatMap(([node, { values }]): Setting[] =>
    mayNodeOverrule(path) && valueAt(values, path) !== undefined ? [{ of: 'node', node, path }] : [],
  );
  if (overruling.length > 0 && overruling.length === files.length) return overruling;
  return [...initial, ...(initial.length === 0 || isSetByCommand ? [setting] : []), ...overruling];
}

/** Empty where a source has the dynamic configuration that is in force. */
function listInBootstrap(input: Input, path: readonly string[]): Setting[] {
  const deployment = input.imported?.deployment;
  if (!deployment?.patroni.bootstrapConfigs) return [];
  const version = versionOf(input);
  const [current, old] = [spellPath(version, path), findOldPath(version, path)];
  return [...deployment.nodes.files].flatMap(([node, { values }]): Setting[] => {
    const has = (below: readonly string[]): boolean => valueAt(values, [...BOOTSTRAP, ...below]) !== undefined;
    const written = old && !has(current) && has(old) ? old : current;
    return has([]) ? [{ of: 'node', node, path: [...BOOTSTRAP, ...written] }] : [];
  });
}
