import { Readable } from 'node:stream';
import pRetry from 'p-retry';
import { timeout } from '../../core/timeouts.js';
import { formatDuration } from '../../core/units.js';
import { IMAGE_LABEL } from './build-context.js';
import { buildFailure, findRefusal, NETWORK_TROUBLE } from './build-failure.js';
import type { Engine } from '../docker/engine.js';
import { diskFullError } from '../docker/engine-errors.js';
import { followProgress } from './progress.js';
import { buildProxies } from './proxies.js';

const LAST_LINES = 15;

export interface BuildRequest {
  /** The stage of the Dockerfile. */
  target: string;
  /** The name, with tag, to give the image. Without one, the stage is built only for the engine's cache. */
  name: string | undefined;
  /** The build context, as a tar archive with a Dockerfile. */
  context: Buffer;
  suite: string;
  /** Further build arguments. */
  variables?: Readonly<Record<string, string>>;
  /** Called when the build of a named image begins and when it ends. */
  log?: ((line: string) => void) | undefined;
  /** Called with each line that the build prints. */
  debug?: ((line: string) => void) | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Builds one image with the API of the classic builder, which every engine from 20.10 to 28 has. Retries once when a
 * mirror failed.
 * @throws EnvironmentError `IMAGE_BUILD_FAILED` with the cause and the path of the log, or `DISK_FULL`; UsageError
 *   `VERSION_REFUSED`.
 */
export async function buildImage(engine: Engine, request: BuildRequest): Promise<void> {
  const { name, target, suite } = request;
  const log = name === undefined ? undefined : request.log;
  const what = name ?? `stage ${target}`;
  const building = `building ${what}`;
  const startedAt = performance.now();
  log?.(`${building} from Debian ${suite}`);
  const output: string[] = [];
  const attempt = () => buildOnce(engine, request, output);
  const again = ({ error }: { error: Error }) =>
    NETWORK_TROUBLE.test([...output.slice(-LAST_LINES), error.message].join('\n'));
  try {
    await pRetry(attempt, { retries: 1, minTimeout: 2000, shouldRetry: again });
    log?.(`built ${name} in ${formatDuration(performance.now() - startedAt)}`);
  } catch (cause) {
    request.signal?.throwIfAborted();
    const full = diskFullError(building, cause) ?? diskFullError(building, output.slice(-LAST_LINES).join('\n'));
    if (full) throw full;
    const refusal = findRefusal(output, cause);
    if (refusal) throw refusal;
    throw buildFailure(engine, what, output, cause);
  }
}

async function buildOnce(engine: Engine, request: BuildRequest, output: string[]): Promise<void> {
  const deadline = AbortSignal.timeout(timeout('imageBuild'));
  const abortSignal = request.signal ? AbortSignal.any([request.signal, deadline]) : deadline;
  try {
    await followBuild(engine, request, output, abortSignal);
  } catch (error) {
    throw deadline.aborted ? new Error(`it did not end within ${timeout('imageBuild') / 1000} s`) : error;
  }
}

async function followBuild(engine: Engine, request: BuildRequest, output: string[], abortSignal: AbortSignal) {
  const proxies = await buildProxies(engine);
  const progress = await engine.docker.buildImage(Readable.from(request.context), {
    ...(request.name === undefined ? {} : { t: request.name, labels: { [IMAGE_LABEL]: request.target } }),
    target: request.target,
    buildargs: { SUITE: request.suite, ...request.variables, ...proxies.variables },
    ...(proxies.needsHostNetwork && { networkmode: 'host' }),
    forcerm: true,
    abortSignal,
  });
  await followProgress(progress, (line) => {
    output.push(line);
    request.debug?.(`${request.target}: ${line}`);
  });
}
