import type { z } from 'zod';
import type { AddOn } from './add-on.js';
import { clock } from './clock.js';
import { tls } from './tls.js';
import { background, data, walToReplay } from './data.js';
import { extensions, locales } from './extensions.js';
import { archive } from './archive.js';
import { subscriber } from './subscriber.js';
import { watchdog } from './watchdog.js';
import { disks } from './disks.js';
import { dynamicDefaults } from './dynamic-defaults.js';
import { etcdQuota } from './etcd-quota.js';

/** By their key below `stack:`, in the order in which they are applied. */
const ADD_ONS = {
  subscriber,
  watchdog,
  archive,
  data,
  background,
  walToReplay,
  tls,
  clock,
  disks,
  etcdQuota,
  dynamicDefaults,
  extensions,
  locales,
};

type Shapes<All> = {
  [Key in keyof All]: All[Key] extends { schema: infer S extends z.ZodType } ? z.ZodOptional<S> : never;
};

const entries = Object.entries<AddOn>(ADD_ONS);

/** The keys of a scenario's `stack` for add-ons. */
export const addOnsShape = Object.fromEntries(entries.map(([key, { schema }]) => [key, schema.optional()])) as Shapes<
  typeof ADD_ONS
>;

export type AddOnValues = { [Key in keyof typeof ADD_ONS]?: z.output<(typeof addOnsShape)[Key]> };

/** The add-ons that a stack asks for. */
export function addOnsOf(stack: AddOnValues): { key: string; addOn: AddOn; value: unknown }[] {
  const values: Readonly<Record<string, unknown>> = stack;
  return entries
    .map(([key, addOn]) => ({ key, addOn, value: values[key] }))
    .filter(({ value }) => value !== undefined && value !== false);
}
