import { EnvironmentError } from '../../../core/errors.js';
import { findProgram } from '../../../core/programs.js';

/** Set-up does not install it, since only hosts and the lab need it. @throws EnvironmentError `SSH_MISSING` */
export function requireSshClient(): void {
  if (findProgram('ssh') !== null) return;
  throw new EnvironmentError("OpenSSH's client is not installed", {
    code: 'SSH_MISSING',
    hint: 'On Debian or Ubuntu: apt-get install openssh-client',
  });
}
