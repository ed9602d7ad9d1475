import type { WrittenPackages } from '../../cluster/topology/packages.js';
import type { Unchecked } from './ask-image.js';
import { checkOwnHaproxy } from './check-own-haproxy.js';
import { checkOwnPatroni } from './check-own-patroni.js';
import type { ImportedStack } from './import-stack.js';

/**
 * Has the real programs read the user's original files. A missing image is built only with `logBuild`.
 * @throws as checkOwnPatroni and checkOwnHaproxy
 */
export async function checkOwnFiles(
  imported: ImportedStack,
  stack: WrittenPackages,
  logBuild?: (line: string) => void,
): Promise<Unchecked[]> {
  const ofPatroni = await checkOwnPatroni(imported.source, stack, logBuild);
  return [...ofPatroni, ...(await checkOwnHaproxy(imported, stack, logBuild))];
}
