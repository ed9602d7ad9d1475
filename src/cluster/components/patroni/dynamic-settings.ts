import type { PatroniConfig } from './client.js';
import { SETTING_ROWS, type SettingName } from '../settings-table.js';
import type { StackSettings } from '../settings.js';

/** The settings that Patroni accepts while it runs. */
const DYNAMIC = SETTING_ROWS.filter(([, { takesEffect }]) => takesEffect === 'at-run-time');

/** Patroni's names of the settings that it accepts while it runs. */
export const DYNAMIC_NAMES: readonly string[] = DYNAMIC.map(([, { nativeName }]) => nativeName);

/** The setting with this name in Patroni; undefined when the settings table has none. */
export function patroniSettingOf(nativeName: string): SettingName | undefined {
  return DYNAMIC.find(([, row]) => row.nativeName === nativeName)?.[0];
}

/** Patroni's name of a setting; undefined when Patroni does not accept it while it runs. */
export function patroniNameOf(name: string): string | undefined {
  return DYNAMIC.find(([setting]) => setting === name)?.[1].nativeName;
}

/** The dynamic configuration that the DCS has to hold for these settings. */
export function dynamicConfig(settings: StackSettings): Record<string, unknown> {
  return Object.fromEntries(DYNAMIC.map(([name, { nativeName }]) => [nativeName, settings[name]]));
}

/** The settings that can only be set at bring-up. */
export function fixedSettings(settings: StackSettings): Partial<StackSettings> {
  const fixed = SETTING_ROWS.filter(([, { takesEffect }]) => takesEffect === 'never');
  const own = Object.fromEntries(fixed.map(([name]) => [name, settings[name]]));
  const { passThrough, packages } = settings;
  return { ...own, ...(passThrough ? { passThrough } : {}), ...(packages ? { packages } : {}) };
}

/** Patroni's names of the settings that differ. */
export function differences(config: PatroniConfig, settings: StackSettings): string[] {
  const wanted = dynamicConfig(settings);
  return DYNAMIC_NAMES.filter((own) => config[own] !== wanted[own]);
}
