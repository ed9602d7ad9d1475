import type { Cell } from './campaign.js';

/** The name of a configuration in a report. A user's file needs no label. */
export function nameCell({ name }: Pick<Cell, 'name'>): string {
  return name.replace(/(?<=^| )stack=/, '');
}

/** One value of the matrix: "new.yml" or "ttl 20". */
export function nameValue(setting: string, value: string): string {
  return setting === 'stack' ? value : `${setting} ${value}`;
}
