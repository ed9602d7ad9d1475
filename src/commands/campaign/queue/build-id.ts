import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { composeDirectory, packageRoot, packageVersion } from '../../../core/paths.js';
import { contentHash, filesBelow } from '../../../infra/images/build-context.js';

/** Names what measures: this harness with its images, profiles and topologies. Rounds of others are not comparable. */
export function buildId(): string {
  const root = packageRoot();
  const folders = [join(root, 'dist'), join(composeDirectory(), 'profiles'), join(composeDirectory(), 'topologies')];
  const files = folders.flatMap(filesBelow).map((file) => relative(root, file));
  const hash = createHash('sha256').update(`${packageVersion()} ${contentHash()}`);
  for (const file of files.filter(isInPackage).sort()) hash.update(file).update(readFileSync(join(root, file)));
  return hash.digest('hex').slice(0, 12);
}

/** Of the compiled files, the published package has only the programs, and none of the tests' helpers. */
function isInPackage(file: string): boolean {
  return /\.(?:js|yaml)$/.test(file) && !file.includes('/testing/');
}
