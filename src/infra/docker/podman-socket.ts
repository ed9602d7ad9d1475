import { readlinkSync } from 'node:fs';
import type { EngineEndpoint } from './endpoint.js';

/** Whether an address is Podman's socket. The package podman-docker links Docker's to the one of root. */
export function isPodmanSocket({ url }: EngineEndpoint): boolean {
  const path = /^unix:\/\/(.+)$/.exec(url)?.[1];
  return path !== undefined && [path, linkTarget(path)].some((one) => one.endsWith('/podman.sock'));
}

/** How to get the socket, as podman-system-service(1) has it. */
export function podmanSocketRemedy(isRoot: boolean): string {
  return (
    `For Podman, run "systemctl ${isRoot ? '' : '--user '}enable --now podman.socket" and set ` +
    `DOCKER_HOST=unix://${isRoot ? '/run' : '$XDG_RUNTIME_DIR'}/podman/podman.sock`
  );
}

function linkTarget(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}
