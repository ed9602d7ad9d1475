import { spawnSync } from 'node:child_process';
import { packagesOf } from '../../cluster/topology/packages.js';
import { firstLine } from '../../core/errors.js';
import type { Suite } from '../../core/packages.js';
import { findProgram } from '../../core/programs.js';
import { timeout } from '../../core/timeouts.js';
import { newRunOwner, PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL, runLabelOf } from '../../infra/docker/labels.js';
import { contentHash, imageName, tagOf } from '../../infra/images/build-context.js';

/** Why a program's word on a configuration is missing, or may not be that of the user's release. */
export interface Unchecked {
  program: string;
  file: string;
  why: string;
}

export interface Answer {
  said: string;
  failure?: string;
  lacksEngine?: boolean;
}

interface Image {
  target: 'haproxy' | 'patroni';
  suite: Suite;
}

const ENDED = /^checked$/m;

/**
 * Runs a script in one of our images, without a network. It goes to the container's input, since it may hold secrets.
 * Uses the docker command, since loading dockerode or execa would take longer than the check.
 * @throws as stackImages, which builds a missing image only with `logBuild`
 */
export async function askImage(
  script: string,
  image: Image,
  logBuild: ((line: string) => void) | undefined,
  name = imageName(image.target, tagOf(contentHash(undefined, image.suite))),
): Promise<Answer> {
  const labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: runLabelOf(newRunOwner(false)), [ROLE_LABEL]: 'helper' };
  const { stdout, stderr, error } = spawnSync(
    findProgram('docker') ?? 'docker',
    [
      ...['run', '--rm', '--interactive', '--pull=never', '--network=none', '--cap-drop=ALL', '--log-driver=none'],
      ...Object.entries(labels).map(([label, value]) => `--label=${label}=${value}`),
      ...['--entrypoint=bash', name, '-s'],
    ],
    { input: `${script}\necho checked\n`, encoding: 'utf8', maxBuffer: 2 ** 26, timeout: timeout('helperContainer') },
  );
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  const fail = (failure: string, lacksEngine = false): Answer => ({ said: '', failure, lacksEngine });
  if (code === 'ETIMEDOUT') return fail('the Docker engine does not answer');
  // Without an engine, the command ends before it has read the script.
  if (code !== undefined && code !== 'EPIPE') return fail(`the docker command cannot be run (${code})`, true);
  if (ENDED.test(stdout)) return { said: stdout };
  if (/cannot connect|failed to connect/i.test(stderr)) return fail('no Docker engine answers', true);
  if (!/no such image|image not known/i.test(stderr))
    return fail(firstLine(stderr.replace(/^docker: /, '')) || 'it ended without an answer');
  if (!logBuild) return fail('its image is not built; a run builds it, and checks the file');
  return askImage(script, image, undefined, await buildImage(image, logBuild));
}

async function buildImage({ target, suite }: Image, log: (line: string) => void): Promise<string> {
  const { connectEngine } = await import('../../infra/docker/engine.js');
  const { stackImages } = await import('../../infra/setup/stack-images.js');
  const needs = { composeFiles: [], packages: packagesOf({ suite }) };
  return (await stackImages(await connectEngine(), needs, { targets: [target], log })).names[target];
}
