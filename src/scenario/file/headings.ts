import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parse } from 'yaml';
import { scenarioFiles } from './files.js';

/** What a list shows of a scenario. */
export interface Heading {
  name: string;
  title: string;
  tags: readonly string[];
  file: string;
}

/** A key at the top of a file, with the indented lines or items of its value. */
const HEADING_KEYS = /^(?:name|title|tags):.*(?:\n+[ \t-].*)*/gm;

/** Reads the headings of the built-in scenarios. Loading and checking them whole takes five times as long. */
export function readHeadings(): Heading[] {
  return [...scenarioFiles().values()].map((file) => {
    const lines = readFileSync(file, 'utf8').match(HEADING_KEYS) ?? [];
    const {
      name = basename(file, '.yaml'),
      title = name,
      tags = [],
    } = (parse(lines.join('\n')) ?? {}) as Partial<Heading>;
    return { name, title, tags, file };
  });
}
