import { shellQuoted } from '../../core/shell.js';
import { parseSize } from '../../core/size.js';
import { backgroundSchema } from '../../cluster/topology/add-ons/data.js';
import type { Scenario } from './schema.js';

/** The keys of a stack that say what its database holds and does. */
export const DATA_KEYS = ['data', 'background', 'walToReplay'] as const;
/** The keys that say what its nodes have installed for that. */
export const INSTALLED_KEYS = ['extensions', 'locales'] as const;
export type DataKeys = Pick<Scenario['stack'], (typeof DATA_KEYS)[number] | (typeof INSTALLED_KEYS)[number]>;

/** Whether a stack is more than an empty database under the ledger. */
export function hasData(stack: DataKeys): boolean {
  return DATA_KEYS.some((key) => Boolean(stack[key]));
}

const BUILT_IN = ['tpcb-like', 'simple-update', 'select-only'];

/** A script as pgbench's options name it. `weight` is empty, or has its `@`. */
export function parseScript(text: string): { name: string; weight: string; isBuiltIn: boolean } {
  const name = text.replace(/@\d+$/, '');
  return { name, weight: text.slice(name.length), isBuiltIn: BUILT_IN.includes(name) };
}

/** The user's files among the data and the scripts. */
export function dataFilesOf({ data, background }: DataKeys): string[] {
  const scripts = (background?.scripts ?? []).map(parseScript).filter(({ isBuiltIn }) => !isBuiltIn);
  return [...(data || []).filter((source) => parseSize(source) === null), ...scripts.map(({ name }) => name)];
}

/** The options of a command that give these keys, but for those that a matrix varies; no field without any. */
export function dataOptionsOf(stack: DataKeys, varied: readonly string[] = []): { dataOptions?: string } {
  const { data, background, walToReplay, extensions = [], locales = [] } = stack;
  const words = varied.includes('data') ? [] : (data || []).flatMap((source) => ['--data', source]);
  if (background) {
    const { rate, clients, scripts } = background;
    const usual = backgroundSchema.parse({});
    if (!varied.includes('background')) words.push('--background', String(rate));
    if (clients !== usual.clients) words.push('--background-clients', String(clients));
    if (scripts.join() !== usual.scripts.join()) words.push(...scripts.flatMap((one) => ['--background-script', one]));
  }
  if (walToReplay !== undefined) words.push('--wal-to-replay', walToReplay);
  words.push(...extensions.flatMap((name) => ['--extension', name]), ...locales.flatMap((name) => ['--locale', name]));
  return words.length === 0 ? {} : { dataOptions: words.map(shellQuoted).join(' ') };
}
