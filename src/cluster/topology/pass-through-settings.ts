import { z } from 'zod';
import { SETTING_ROWS, settingNamed, SETTINGS } from '../components/settings-table.js';
import {
  settingLabel,
  settingOverridesSchema,
  settingsSchema,
  type PassThroughSettings,
  type SettingName,
  type SettingOverrides,
} from '../components/settings.js';

/**
 * Pass-through settings: those that the settings table does not have, as a scenario writes them below `stack:`. They
 * are passed on unchanged; `run/config/pass-through-settings.ts` verifies before the first fault that they are in force.
 */

const MAPPING = { error: 'expected a map of names and values' };
const SCALAR = { error: 'expected a string, a number, true or false' };
const scalar = z.union([z.string(), z.number(), z.boolean()], SCALAR);
const localSection = z.looseObject({
  parameters: z.record(z.string(), scalar, MAPPING).optional(),
  recovery_conf: z.record(z.string(), scalar, MAPPING).optional(),
  use_pg_rewind: z.boolean().optional(),
  remove_data_directory_on_rewind_failure: z.boolean().optional(),
  remove_data_directory_on_diverged_timelines: z.boolean().optional(),
  pg_ctl_timeout: z.int().optional(),
});

export const passThroughShape = {
  patroni: z
    .record(z.string(), z.unknown(), MAPPING)
    .optional()
    .describe(
      'Dynamic configuration as Patroni writes it: synchronous_mode: quorum, postgresql: { use_slots: false }.',
    ),
  postgresql: z
    .record(z.string(), scalar, MAPPING)
    .optional()
    .describe(
      'Parameters of PostgreSQL, short for patroni.postgresql.parameters: client_connection_check_interval: 500ms.',
    ),
  tags: z
    .record(z.string(), z.record(z.string(), scalar, MAPPING), MAPPING)
    .optional()
    .describe("Tags in a node's own configuration of Patroni: patroni3: { nofailover: true }."),
  local: z
    .record(z.string(), localSection, MAPPING)
    .optional()
    .describe(
      "postgresql: of a node's own patroni.yml: patroni3: { recovery_conf: { recovery_min_apply_delay: 1h } }.",
    ),
};

/** The keys of a node's section `local` whose values are checked. */
export const LOCAL_NAMES: readonly string[] = Object.keys(localSection.shape);

type SnakeCase<Name extends string> = Name extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `_${Lowercase<First>}`}${SnakeCase<Rest>}`
  : Name;
type PatroniShape = {
  [
    Name in SettingName as (typeof SETTINGS)[Name]['component'] extends 'patroni' ? SnakeCase<Name> : never
  ]: (typeof settingOverridesSchema.shape)[Name];
};

const RESPELLED = SETTING_ROWS.filter(([name, row]) => row.component === 'patroni' && settingLabel(name) !== name);
const patroniShape = Object.fromEntries(
  RESPELLED.map(([name, { unit }]) => {
    const schema = settingOverridesSchema.shape[name];
    return [settingLabel(name), unit === 'toggle' ? z.preprocess(asToggle, schema).optional() : schema];
  }),
) as unknown as PatroniShape;

/** `settings` as a user writes them: Patroni's may have Patroni's spelling, such as `loop_wait`. The result has ours. */
export const writtenSettingsSchema = settingOverridesSchema
  .extend(patroniShape)
  .transform((written, context): SettingOverrides => {
    const settings: Record<string, unknown> = { ...written };
    for (const [name] of RESPELLED) {
      const label = settingLabel(name);
      const { [label]: value, [name]: other = value } = settings;
      Reflect.deleteProperty(settings, label);
      if (value === undefined) continue;
      const message = `expected ${JSON.stringify(other)}, which ${name} has`;
      if (other !== value) context.addIssue({ code: 'custom', path: [label], message });
      settings[name] = value;
    }
    return settings;
  });

/** The keys of a scenario's `stack` that hold pass-through settings. */
export interface WrittenPassThrough {
  patroni?: Record<string, unknown> | undefined;
  postgresql?: PassThroughSettings['postgresql'] | undefined;
  tags?: PassThroughSettings['tags'] | undefined;
  local?: PassThroughSettings['local'] | undefined;
}

/** All settings that a scenario writes, passed through or in the settings table. */
interface Written extends WrittenPassThrough {
  settings: SettingOverrides;
  /** Parameters of the PgBouncer beside each PostgreSQL. */
  pgbouncer?: Readonly<Record<string, unknown>> | undefined;
}

/** Reports a problem: its path below `stack`, and the message without the "got …". */
type Complain = (path: string[], message: string) => void;

/**
 * Moves each setting to its one place. One below `patroni` or `pgbouncer` that has a row in settings-table.ts moves to
 * `settings`, so that bounds and checks see it. `patroni.postgresql.parameters` move to `postgresql`. Complains when a
 * setting is given twice with different values.
 */
export function inOnePlace<Stack extends Written>(stack: Stack, complain: Complain): Stack {
  const settings: Record<string, unknown> = { ...stack.settings };
  // Moves those that have a row, and returns the others.
  const withoutRow = (component: 'patroni' | 'pgbouncer', written: Readonly<Record<string, unknown>>) => {
    const others = Object.entries(written).filter(([own, each]) => {
      const name = settingNamed(component, own);
      if (!name) return true;
      const value = SETTINGS[name].unit === 'toggle' ? asToggle(each) : each;
      const problem = problemOf(name, value, settings[name]);
      if (problem === null) settings[name] = value;
      else complain([component, own], problem);
      return false;
    });
    return Object.fromEntries(others);
  };
  const { patroni: written, parameters } = withoutParameters(stack.patroni ?? {}, complain);
  const patroni = withoutRow('patroni', written);
  return dropUndefined({
    ...stack,
    patroni: isEmpty(patroni) ? undefined : patroni,
    postgresql: mergeParameters(stack.postgresql, parameters, complain),
    // Without parameters it is a PgBouncer all the same.
    pgbouncer: stack.pgbouncer && withoutRow('pgbouncer', stack.pgbouncer),
    settings,
  });
}

/** Patroni's files are YAML 1.1, where `on` and `off` are true and false. */
function asToggle(value: unknown): unknown {
  if (value === 'on') return true;
  return value === 'off' ? false : value;
}

/** Why a setting cannot have a value, as the rest of a message; null: it can. `other`: its value elsewhere. */
function problemOf(name: SettingName, value: unknown, other: unknown): string | null {
  const read = settingsSchema.shape[name].safeParse(value);
  if (!read.success) return read.error.issues[0]?.message ?? 'expected another value';
  if (SETTINGS[name].unit === 'bytes' && typeof value === 'string')
    return `expected a number of bytes, since Patroni reads no unit here: ${String(read.data)}`;
  if (other === undefined || other === read.data) return null;
  return `expected ${JSON.stringify(other)}, which settings.${name} has`;
}

function withoutParameters(written: Record<string, unknown>, complain: Complain) {
  const { postgresql, ...patroni } = written;
  if (postgresql === undefined) return { patroni, parameters: undefined };
  const path = ['patroni', 'postgresql'];
  if (!isMapping(postgresql)) {
    complain(path, MAPPING.error);
    return { patroni, parameters: undefined };
  }
  const { parameters, ...others } = postgresql;
  if (!isEmpty(others)) patroni['postgresql'] = others;
  const read = passThroughShape.postgresql.safeParse(parameters);
  for (const { path: inside, message } of read.error?.issues ?? []) {
    complain([...path, 'parameters', ...inside.map(String)], message.startsWith('expected') ? message : SCALAR.error);
  }
  return { patroni, parameters: read.data };
}

function mergeParameters(
  short: PassThroughSettings['postgresql'] | undefined,
  long: PassThroughSettings['postgresql'] | undefined,
  complain: Complain,
): PassThroughSettings['postgresql'] | undefined {
  for (const [name, value] of Object.entries(long ?? {})) {
    const other = short?.[name];
    if (other === undefined || other === value) continue;
    complain(
      ['patroni', 'postgresql', 'parameters', name],
      `expected ${JSON.stringify(other)}, which postgresql.${name} has`,
    );
  }
  return short || long ? { ...long, ...short } : undefined;
}

/** The pass-through settings of a scenario's `stack`; undefined when there are none. */
export function passThroughOf({
  patroni,
  postgresql,
  tags,
  local,
}: WrittenPassThrough): PassThroughSettings | undefined {
  const passThrough = {
    patroni: patroni ?? {},
    postgresql: postgresql ?? {},
    tags: tags ?? {},
    ...(local ? { local } : {}),
  };
  return Object.values(passThrough).every(isEmpty) ? undefined : passThrough;
}

/** The dynamic configuration for the pass-through settings, in Patroni's form. */
export function passThroughConfig({ patroni, postgresql }: PassThroughSettings): Record<string, unknown> {
  if (isEmpty(postgresql)) return patroni;
  const section = isMapping(patroni['postgresql']) ? patroni['postgresql'] : {};
  return { ...patroni, postgresql: { ...section, parameters: postgresql } };
}

/** The value of each pass-through setting by a readable name: `postgresql.work_mem`, `patroni3 nofailover`. */
export function listPassThrough({
  patroni,
  postgresql,
  tags,
  local = {},
}: PassThroughSettings): Record<string, string> {
  // The judge expects `postgresql.NAME` to hold on every node.
  const labelOf = (name: string): string =>
    Object.values(local).some(({ parameters = {} }) => name in parameters)
      ? `other nodes parameters.${name}`
      : `postgresql.${name}`;
  const lines = [
    ...flat(patroni),
    ...Object.entries(postgresql).map(([name, value]) => [labelOf(name), String(value)] as const),
    ...Object.entries(tags).flatMap(([node, own]) =>
      Object.entries(own).map(([tag, value]) => [`${node} tags.${tag}`, String(value)] as const),
    ),
    ...Object.entries(local).flatMap(([node, own]) => flat(own, `${node} `)),
  ];
  return Object.fromEntries(lines);
}

function flat(mapping: Record<string, unknown>, prefix = ''): [string, string][] {
  return Object.entries(mapping).flatMap(([key, value]): [string, string][] => {
    if (isMapping(value)) return flat(value, `${prefix}${key}.`);
    return [[prefix + key, typeof value === 'string' ? value : JSON.stringify(value)]];
  });
}

/** Whether a value is a map of keys and values, as opposed to a list or a scalar. */
export function isMapping(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isEmpty(mapping: object): boolean {
  return Object.keys(mapping).length === 0;
}

function dropUndefined<T extends object>(value: T): T {
  return Object.fromEntries(Object.entries(value).filter(([, each]) => each !== undefined)) as T;
}
