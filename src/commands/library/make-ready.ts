import { stateDirectory } from '../../core/paths.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { readHost } from '../../infra/setup/host.js';
import { withLock } from '../../core/machine-lock.js';
import { setupSteps } from '../../infra/setup/setup.js';
import { firstError, StepFlow, type StepLogger } from '../../infra/setup/setup-flow.js';

interface ReadyOptions {
  /** Whether to allow installing packages and starting an engine. Images are pulled and built in any case. */
  install: boolean;
  log: (line: string) => void;
  signal: AbortSignal;
}

/**
 * Makes sure that the engine and the images are there.
 * @throws EnvironmentError for the first thing that is missing and may not or cannot be installed, with a hint.
 */
export async function makeReady({ install, log, signal }: ReadyOptions): Promise<void> {
  // Set-up would start an installed engine. A test suite that did not ask for that gets an error instead.
  if (!install) await connectEngine();
  const host = readHost();
  const steps = setupSteps({ ...host, mayInstall: install && host.mayInstall }, stateDirectory(), signal);
  const loggerOf = (name: string): StepLogger => ({
    info: (line) => log(`${name}: ${line}`),
    debug: (line) => log(line),
  });
  const onWait = () => log('another set-up is running; waiting for it');
  const results = await withLock('setup', onWait, () => new StepFlow(steps, { dry: false }).runAll(loggerOf));
  const failed = firstError(results);
  if (failed) throw failed;
}
