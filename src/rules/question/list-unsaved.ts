import { findFurtherPath, formatSetPair } from '../../cluster/components/patroni/further-settings.js';
import { SETTING_NAMES, settingLabel } from '../../cluster/components/settings.js';
import { formatList } from '../../core/words.js';
import type { Input } from '../../deployment/input/input.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import { readSettings } from '../../scenario/file/adapt.js';
import type { FileRemark } from '../../scenario/file/files-say.js';
import type { Scenario } from '../../scenario/file/schema.js';

type Stack = Input['stack'];

/** Says what `--set` and `--replication` have changed. A pass holds for the user's files only once they have that. */
export async function listUnsaved(scenario: Scenario, ofFiles: Stack | undefined): Promise<FileRemark[]> {
  if (!ofFiles) return [];
  const { stack, userOptions: { set = [] } = {} } = scenario;
  const [before, now] = await Promise.all([readSettings({ ...scenario, stack: ofFiles }), readSettings(scenario)]);
  const ofSet = set.filter((pair) => {
    const [name = ''] = pair.split('=');
    const row = SETTING_NAMES.find((one) => settingLabel(one) === name);
    const path = findFurtherPath(name) ?? [];
    return row ? before[row] !== now[row] : printValues(ofFiles, path) !== printValues(stack, path);
  });
  const ofMode = (stack.replication ? (['synchronousMode', 'synchronousModeStrict'] as const) : [])
    .filter((name) => before[name] !== now[name])
    .map((name) => formatSetPair({ path: [settingLabel(name)], value: now[name] }));
  const pairs = [...new Set([...ofSet, ...ofMode])];
  if (pairs.length === 0) return [];
  const step = 'Change them, and a running cluster with `patronictl edit-config`.';
  return [{ text: `Your files as they are: they still lack ${formatList(pairs)}. ${step}`, isOfPass: true }];
}

/** Returns the distinct values that the nodes have of a setting. */
function printValues({ patroni, postgresql, local = {} }: Stack, path: readonly string[]): string {
  const [section, ...below] = path;
  const shared = below[0] === 'parameters' ? postgresql?.[below[1] ?? ''] : valueAt(readDynamicConfig(patroni), path);
  const own = section === 'postgresql' ? Object.values(local).map((one) => valueAt(one, below) ?? shared) : [];
  return [...new Set([shared, ...own].map(scalarText))].join();
}
