import { rawPatroniConfig } from '../../cluster/components/patroni/client.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { sectionOf } from '../../cluster/components/patroni/values.js';
import { withNewNames } from '../../cluster/components/patroni/versions.js';
import { patroniSettingOf } from '../../cluster/components/patroni/dynamic-settings.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { Change } from '../../cluster/topology/changes.js';
import { settingsSchema, type SettingOverrides } from '../../cluster/components/settings.js';
import { ignoredOfPatroni } from './ignored.js';

/** The dynamic configuration that a cluster runs with, as settings, and what of it has no place among them. */
export async function settingsInForce(member: StackNode): Promise<{ settings: SettingOverrides; ignored: Change[] }> {
  const stored = withNewNames(sectionOf(await rawPatroniConfig(member)));
  const read = Object.entries(readDynamicConfig(stored)).map(([own, value]) => {
    const name = patroniSettingOf(own);
    const setting = name && settingsSchema.shape[name].safeParse(value);
    return { own, entry: setting?.success ? [[name, setting.data] as const] : [] };
  });
  return {
    settings: Object.fromEntries(read.flatMap(({ entry }) => entry)) as SettingOverrides,
    ignored: ignoredOfPatroni(
      read.filter(({ own, entry }) => own in stored && entry.length === 0).map(({ own }) => own),
    ),
  };
}
