import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import type { Engine } from '../docker/engine.js';
import { runInHelper, strict } from '../docker/helper-container.js';
import { newRunOwner, runLabelOf } from '../docker/labels.js';
import { MIRROR_VARIABLE } from './mirror.js';
import { buildProxies } from './proxies.js';

/**
 * Checks that a container of `image` reaches its Debian mirror. Behind a firewall that drops packets, a build would take
 * minutes to give up.
 * @throws EnvironmentError `MIRROR_UNREACHABLE`
 */
export async function requireDebianMirror(engine: Engine, image: string): Promise<void> {
  const answerMs = timeout('mirrorAnswer');
  const script = `
    address=$(apt-get update --print-uris | sed -n "1s/^'\\([^']*\\)'.*/\\1/p")
    timeout ${answerMs / 1000} /usr/lib/apt/apt-helper -o Acquire::Retries=0 download-file "$address" /tmp/release`;
  const helper = { image, runId: runLabelOf(newRunOwner(false)), outside: await buildProxies(engine) };
  const timeoutMs = answerMs + timeout('helperContainer');
  const { exitCode } = await runInHelper(engine.docker, helper, strict(script), { timeoutMs });
  if (exitCode === 0) return;
  throw new EnvironmentError('containers do not reach the Debian mirror', {
    code: 'MIRROR_UNREACHABLE',
    hint: `${MIRROR_VARIABLE} names another mirror.`,
  });
}
