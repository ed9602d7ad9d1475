import { EnvironmentError, messageOf } from '../../core/errors.js';
import { connectEngine } from '../../infra/docker/engine.js';
import type { Packages } from '../../core/packages.js';

/** Fetches the releases of a twin. Without an engine, that is left to its first run. @throws as fetchReleases */
export async function provideReleases(packages: Packages, log: (line: string) => void): Promise<void> {
  const engine = await connectEngine().catch((error: unknown) => {
    if (error instanceof EnvironmentError) return undefined;
    throw error;
  });
  if (!engine) return;
  // Loaded here, since `audit --static` builds nothing.
  const { fetchReleases } = await import('../../infra/setup/release-images.js');
  await fetchReleases(engine, packages, { log }).catch((error: unknown) => {
    log(`The test cluster gets another version: ${messageOf(error)}`);
    throw error;
  });
}
