import { patroniConfig } from '../components/patroni/client.js';
import { patroniSettingOf } from '../components/patroni/dynamic-settings.js';
import type { StackNode } from '../components/cluster.js';
import type { Change } from '../topology/changes.js';
import { settingsSchema, type SettingOverrides } from '../components/settings.js';
import { ignoredOfPatroni } from './ignored.js';

/** The dynamic configuration that a cluster runs with, as settings, and what of it has no place among them. */
export async function settingsInForce(member: StackNode): Promise<{ settings: SettingOverrides; ignored: Change[] }> {
  const read = Object.entries(await patroniConfig(member)).map(([own, value]) => {
    const name = patroniSettingOf(own);
    const setting = name && settingsSchema.shape[name].safeParse(value);
    return { own, entry: setting?.success ? [[name, setting.data] as const] : [] };
  });
  return {
    settings: Object.fromEntries(read.flatMap(({ entry }) => entry)) as SettingOverrides,
    ignored: ignoredOfPatroni(read.filter(({ entry }) => entry.length === 0).map(({ own }) => own)),
  };
}
