import { z } from 'zod';
import { UsageError } from '../../core/errors.js';
import type { Packages } from '../../core/packages.js';
import { SETTING_ROWS, SETTINGS, variableOf, type Setting, type SettingName } from './settings-table.js';

type Shape = { [Name in SettingName]: (typeof SETTINGS)[Name]['schema'] };

/**
 * The settings of profiles (compose/profiles/*.yaml) and of `stack.settings` in scenarios, from settings-table.ts.
 */
export const settingsSchema = z.strictObject(
  Object.fromEntries(SETTING_ROWS.map(([name, { schema }]) => [name, schema])) as unknown as Shape,
);

/** All settings, as a profile has them. A setting that the profile does not name has the component's default. */
export const profileSchema = z.strictObject(
  Object.fromEntries(
    SETTING_ROWS.map(([name, { schema, defaultValue }]) => [
      name,
      defaultValue === undefined ? schema : schema.default(defaultValue),
    ]),
  ) as unknown as Shape,
);

/** The settings that a scenario changes. */
export const settingOverridesSchema = settingsSchema.partial();

/** Settings without a row in settings-table.ts; passed on unchanged (pass-through-settings.ts). */
export interface PassThroughSettings {
  /** Dynamic configuration in Patroni's form, without postgresql.parameters. */
  patroni: Record<string, unknown>;
  /** Parameters of PostgreSQL. */
  postgresql: Record<string, string | number | boolean>;
  /** Tags in the local configuration of each node, by node name. */
  tags: Record<string, Record<string, string | number | boolean>>;
  /** The section `postgresql:` in the local configuration of each node, by node name. */
  local?: Record<string, LocalSection>;
}

/** What one node has in the place of the dynamic configuration. */
export interface LocalSection extends Record<string, unknown> {
  parameters?: PassThroughSettings['postgresql'] | undefined;
  recovery_conf?: PassThroughSettings['postgresql'] | undefined;
}

/** The settings with a row in settings-table.ts. */
export type TableSettings = z.infer<typeof settingsSchema>;
/** What a stack is made with beside the settings table. Each is absent where nothing of it was chosen. */
export interface OtherSettings {
  passThrough?: PassThroughSettings;
  packages?: Packages;
}
/** All settings of a stack, in the units of settings-table.ts. */
export type StackSettings = TableSettings & OtherSettings;
export type { SettingName };
export type SettingOverrides = z.infer<typeof settingOverridesSchema>;

export const SETTING_NAMES = SETTING_ROWS.map(([name]) => name);

/** The setting's name as Patroni writes it: `loop_wait` for `loopWait`. */
export function settingLabel(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** A message about a scenario's settings, for one who has typed them as Patroni names them. */
export function relabelSettings(message: string): string {
  return message.replaceAll(new RegExp(`\\b(?:${SETTING_NAMES.join('|')})\\b`, 'g'), settingLabel);
}

/** Settings that contradict each other, and what Patroni or etcd would do with them. */
export interface SettingConflict {
  /** The settings involved; the first is the one to change. */
  names: SettingName[];
  message: string;
}

/** Checks the rules that involve several settings; each setting's own floor is in its schema. */
export function settingConflicts(settings: StackSettings): SettingConflict[] {
  const conflicts: SettingConflict[] = [];
  const { ttl, loopWait, retryTimeout, etcdHeartbeatMs, etcdElectionMs } = settings;
  const leastTtl = loopWait + 2 * retryTimeout;
  if (leastTtl > ttl) {
    const sum = `${loopWait} + 2 × ${retryTimeout} = ${leastTtl}`;
    conflicts.push({
      names: ['loopWait', 'retryTimeout', 'ttl'],
      message:
        `expected loopWait + 2 × retryTimeout ≤ ttl, got ${sum} > ${ttl}: set ttl to at least ${leastTtl}, or ` +
        `Patroni would ${adjustment(settings)}, with only a line in its log`,
    });
  }
  if (settings.synchronousModeStrict && !settings.synchronousMode) {
    conflicts.push({
      names: ['synchronousModeStrict', 'synchronousMode'],
      message:
        'expected synchronousMode: true with synchronousModeStrict: true, got false: Patroni would ignore strict',
    });
  }
  if (etcdElectionMs < 5 * etcdHeartbeatMs) {
    conflicts.push({
      names: ['etcdElectionMs', 'etcdHeartbeatMs'],
      message:
        `expected etcdElectionMs of at least 5 × etcdHeartbeatMs = ${5 * etcdHeartbeatMs}, got ${etcdElectionMs}: ` +
        'etcd would not start',
    });
  }
  return conflicts;
}

/**
 * What Patroni does about a violated timing rule: it adjusts loop_wait first (patroni/config.py,
 * _validate_and_adjust_timeouts).
 */
function adjustment({ ttl, loopWait, retryTimeout }: StackSettings): string {
  if (1 + 2 * retryTimeout <= ttl) return `run loop_wait as ${ttl - 2 * retryTimeout} instead of ${loopWait}`;
  return `run loop_wait as 1 and retry_timeout as ${Math.floor((ttl - 1) / 2)}`;
}

/** The profile with the scenario's changes. */
export function mergeSettings(profile: StackSettings, overrides: SettingOverrides): TableSettings {
  const changed = Object.entries(overrides).filter(([, value]) => value !== undefined);
  return settingsSchema.parse({ ...profile, ...Object.fromEntries(changed) });
}

/** The settings that a route runs with: those of the stack, but for what the topology fixes for its own service. */
export function settingsOnRoute(
  settings: StackSettings,
  { settings: own = {} }: { settings?: SettingOverrides | undefined },
): StackSettings {
  const fixed = Object.entries(own).filter(([, value]) => value !== undefined);
  return { ...settings, ...Object.fromEntries(fixed) };
}

/**
 * The settings that a stack is brought up with.
 * @throws UsageError `SETTINGS_REFUSED` when Patroni or etcd would not run them as they are.
 */
export function resolveSettings(
  profile: StackSettings,
  overrides: SettingOverrides = {},
  others: OtherSettings = {},
): StackSettings {
  const settings = mergeSettings(profile, overrides);
  const conflicts = settingConflicts(settings);
  if (conflicts.length === 0) return { ...settings, ...others };
  throw new UsageError(conflicts.map(({ message }) => message).join('\n'), { code: 'SETTINGS_REFUSED' });
}

/** The environment of the compose file for these settings, or for those named. */
export function settingsToEnvironment(settings: StackSettings, names?: readonly SettingName[]): Record<string, string> {
  const textOf = (name: SettingName): string => ((SETTINGS[name] as Setting).toVariable ?? String)(settings[name]);
  const local = names ? undefined : settings.passThrough?.local;
  return {
    ...Object.fromEntries((names ?? SETTING_NAMES).map((name) => [variableOf(name), textOf(name)])),
    ...(local ? { PATRONI_CHAOS_LOCAL_CONFIG: JSON.stringify(local) } : {}),
  };
}
