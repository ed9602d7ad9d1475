import { EnvironmentError } from '../../core/errors.js';
import { findProgram } from '../../core/programs.js';
import type { Engine } from '../docker/engine.js';
import { podmanSocketRemedy } from '../docker/podman-socket.js';

/**
 * Whether the user has chosen Podman: it is the engine that answers, or the only one that is installed. Set-up then
 * installs nothing of Docker: Debian's docker.io would remove podman-docker, and other packages may depend on it.
 */
export function usesPodman(engine: Pick<Engine, 'product'> | null): boolean {
  return engine?.product === 'Podman' || (findProgram('podman') !== null && findProgram('dockerd') === null);
}

/** The providers of Compose are those of podman-compose(1). */
const REMEDIES = {
  engine: ({ isRoot }: { isRoot: boolean }) => `no engine answers. ${podmanSocketRemedy(isRoot)}`,
  command: () => "there is no docker command. Install podman-docker, or Docker's client alone",
  compose: () =>
    '"docker compose version" does not answer with Compose v2. Install it; podman-compose is no substitute, and ' +
    'the docker command of podman-docker needs a Podman that has "podman compose"',
};

/** The error for a part that is missing beside Podman. The remedy is in the message, since `doctor` shows no hints. */
export function missingBesidePodman(part: keyof typeof REMEDIES, host: { isRoot: boolean }): EnvironmentError {
  return new EnvironmentError(`${REMEDIES[part](host)}. Set-up installs no Docker beside Podman.`, {
    code: 'PODMAN_NOT_READY',
    hint: '`audit --static` needs no engine. For the rest, see docs/reference/platforms.md#podman.',
  });
}
