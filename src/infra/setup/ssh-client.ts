import { findProgram } from '../../core/programs.js';
import type { Host } from './host.js';
import { installPackages } from './packages.js';

export const SSH_PACKAGES = ['openssh-client'];

export function hasSshClient(): boolean {
  return findProgram('ssh') !== null && findProgram('ssh-keygen') !== null;
}

/** Installs OpenSSH's client if it is missing. @throws as `installPackages`. */
export async function ensureSshClient(host: Host, info: (line: string) => void): Promise<void> {
  if (!hasSshClient()) await installPackages(host, { packages: SSH_PACKAGES, what: 'the ssh command' }, info);
}
