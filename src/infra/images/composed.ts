import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { composeDirectory } from '../../core/paths.js';
import type { ImageTarget } from './build-context.js';
import { stageOf } from './extra-packages.js';
import { stageNames } from './stages.js';

/** The images of ours that compose files name, in the order of their stages. */
export function targetsIn(composeFiles: readonly string[], composeDir: string = composeDirectory()): ImageTarget[] {
  const text = composeFiles.map((file) => readFileSync(file, 'utf8')).join('\n');
  const stages = stageNames(readFileSync(join(composeDir, 'Dockerfile'), 'utf8'));
  const named = [...new Set(text.match(/(?<=image: patroni-chaos\/)[a-z0-9.-]+(?=:)/g))];
  return stages.flatMap((stage) => named.filter((target) => stageOf(target) === stage));
}
