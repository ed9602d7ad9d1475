import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../core/paths.js';

export interface Example {
  /** From its first line, `// failover.test.ts`. */
  name: string;
  text: string;
}

/** Where people look for examples. */
const PAGES = ['docs/reference/scenarios.md', 'docs/guides/library.md'];

/** The TypeScript examples of the manual, as they stand there. */
export function readmeExamples(): Example[] {
  return blocks('ts', PAGES).flatMap((text) => {
    const [, name] = /^\/\/ (\S+)\n/.exec(text) ?? [];
    return name === undefined ? [] : [{ name, text }];
  });
}

/** The application that the first example imports. */
export function readSampleApplication(): Example {
  const name = 'orders.ts';
  return { name, text: readFileSync(join(packageRoot(), 'compose/examples/failover-tests', name), 'utf8') };
}

/** Their YAML examples that are whole scenarios. */
export function readmeScenarios(): string[] {
  return blocks('yaml', ['docs/reference/scenarios.md']).filter((text) => /^name:/m.test(text));
}

function blocks(language: string, pages: readonly string[]): string[] {
  const pattern = new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms');
  return pages.flatMap((page) => {
    const text = readFileSync(join(packageRoot(), page), 'utf8');
    return [...text.matchAll(pattern)].map(([, block = '']) => block);
  });
}
