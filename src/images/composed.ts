import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { composeDirectory } from '../core/paths.js';
import { imageName, type ImageTarget } from './build-context.js';
import { stageNames } from './stages.js';

/** The images of ours that compose files name, in the order of their stages. */
export function targetsIn(composeFiles: readonly string[], composeDir: string = composeDirectory()): ImageTarget[] {
  const text = composeFiles.map((file) => readFileSync(file, 'utf8')).join('\n');
  const stages = stageNames(readFileSync(join(composeDir, 'Dockerfile'), 'utf8'));
  return stages.filter((stage) => text.includes(`image: ${imageName(stage, '')}`));
}
