import type { z } from 'zod';
import type { Setting } from './settings-table.js';

type Shared = Pick<Setting, 'component' | 'takesEffect'>;
type Details = Omit<Setting, 'nativeName' | 'schema' | keyof Shared>;

/** Makes the rows of one component in the table of settings, from its own name of each setting. */
export function rowsOf(component: Shared['component'], takesEffect: Shared['takesEffect']) {
  return <Schema extends z.ZodType>(nativeName: string, schema: Schema, details: Details): Setting<Schema> => ({
    component,
    nativeName,
    schema,
    takesEffect,
    ...details,
  });
}
