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

/**
 * Has the twin's HAProxy check each file of an import. Without an engine, a file is checked when its stack comes up.
 * @throws as checkHaproxy and stackImages
 */
export async function checkProxies(
  imported: ImportedStack,
  stack: WrittenPackages,
  log: (line: string) => void,
): Promise<void> {
  const proxies = findInstances(imported.deployment.haproxy).flatMap(({ config }) => config.placed ?? []);
  // The twin's other programs play no part in this check, and their images take minutes to build.
  const all = packagesOf(stack);
  const packages = all && packagesOf({ suite: suiteOfImage(all, 'haproxy') });
  for (const [text, proxy] of new Map(proxies.map((one) => [rewriteHaproxy(one).text, one]))) {
    const file = proxy.source.files.map(({ path }) => basename(path)).join(', ');
    const places = rewriteHaproxy(proxy).lineNumbers.map((line) => shortPlace(proxy.source, line));
    let engine: Engine;
    try {
      engine = await connectEngine();
    } catch (error) {
      log(`HAProxy has not checked ${file}, since there is no Docker engine: ${messageOf(error)}`);
      continue;
    }
    const images = await stackImages(engine, { composeFiles: [], packages }, { targets: ['haproxy'], log });
    await checkHaproxy(engine, images.names.haproxy, text, { file, places });
  }
}
