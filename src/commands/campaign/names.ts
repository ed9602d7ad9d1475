import type { Cell } from './campaign.js';

/** The name of a configuration in a report. A user's file needs no label. */
export function nameCell({ name }: Pick<Cell, 'name'>): string {
  return name.replace(/(?<=^| )stack=/, '');
}

/** One value of the matrix: "new.yml" or "ttl 20". */
export function nameValue(setting: string, value: string): string {
  return setting === 'stack' ? value : `${setting} ${value}`;
}

/** The same within a sentence, where the name of a folder would read as a word: "short" in quotes, but new.yml. */
export function quoteValue(setting: string, value: string): string {
  return setting === 'stack' && !/^\S*[./]\S*\w$/.test(value) ? `"${value}"` : nameValue(setting, value);
}

/** As `nameCell`, within a sentence. */
export function quoteCell({ name }: Pick<Cell, 'name'>): string {
  return name.replace(/(?<=^| )stack=(.*?)(?= \w+=|$)/, (_all, value: string) => quoteValue('stack', value));
}
