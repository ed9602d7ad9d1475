import { basename } from 'node:path';
import { packagesOf, type WrittenPackages } from '../../cluster/topology/packages.js';
import { messageOf } from '../../core/errors.js';
import { connectEngine, type Engine } from '../../infra/docker/engine.js';
import { suiteOfImage } from '../../infra/images/build-context.js';
import { stackImages } from '../../infra/setup/stack-images.js';
import { rewriteHaproxy } from '../programs/haproxy/file.js';
import { shortPlace } from '../programs/haproxy/files.js';
import { findInstances } from '../programs/haproxy/load.js';
import { checkHaproxy } from './check-haproxy.js';
import type { ImportedStack } from './import-stack.js';
import { checkOwnFiles } from './check-own-files.js';
import { DEFAULT_SUITE } from '../../core/packages.js';
import { findImages } from '../../infra/images/images.js';

/**
 * Has the user's own files of an import checked, and then HAProxy's of the twin. Returns what was not checked.
 * A missing image is built only with `logBuild`.
 * @throws as checkOwnFiles, checkHaproxy and stackImages
 */
export async function checkProxies(
  imported: ImportedStack,
  stack: WrittenPackages,
  logBuild?: (line: string) => void,
): Promise<string[]> {
  const unchecked = await checkOwnFiles(imported, stack, logBuild);
  const notes = unchecked.map(({ why }) => why);
  const proxies = findInstances(imported.deployment.haproxy).flatMap(({ config }) => config.placed ?? []);
  // The twin's other programs play no part in this check, and their images take minutes to build.
  const all = packagesOf(stack);
  const suite = all ? suiteOfImage(all, 'haproxy') : DEFAULT_SUITE;
  const packages = packagesOf({ suite });
  for (const [text, proxy] of new Map(proxies.map((one) => [rewriteHaproxy(one).text, one]))) {
    const file = proxy.source.files.map(({ path }) => basename(path)).join(', ');
    const places = rewriteHaproxy(proxy).lineNumbers.map((line) => shortPlace(proxy.source, line));
    let engine: Engine;
    try {
      engine = await connectEngine();
    } catch (error) {
      if (!unchecked.some((one) => one.file === file))
        notes.push(`HAProxy has not checked ${file}, since there is no Docker engine: ${messageOf(error)}`);
      continue;
    }
    // The note about the user's own file has said that.
    if (!logBuild && (await findImages(engine, { suite, targets: ['haproxy'] })).missing.length > 0) continue;
    const images = await stackImages(engine, { composeFiles: [], packages }, { targets: ['haproxy'], log: logBuild });
    await checkHaproxy(engine, images.names.haproxy, text, { file, places });
  }
  return notes;
}
