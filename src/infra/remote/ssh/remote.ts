import type { Remote } from '../remote.js';
import { LOST, NoFreeSession, READ_COMMAND, throughShell } from '../shell.js';
import { connectionTo, type SshTarget } from './connection.js';
import { describeFailure, extractReason } from '../../../core/command-failure.js';

/** What ssh says when sshd's MaxSessions, 10 by default, are in use on the connection. */
const SESSION_REFUSED = 'Session open refused by peer';

/** A host by the user's own `ssh`. Commands run as root, through `sudo -n` unless the login is root's. */
export function sshRemote(target: SshTarget): Remote {
  const connection = connectionTo(target);
  return {
    ...throughShell({
      name: target.id,
      spawn: async () => connection.spawn((await connection.login()).isRoot ? READ_COMMAND : `sudo -n ${READ_COMMAND}`),
      exitCodeOf: (code, stderr, hasStarted) => {
        if (code === LOST && !hasStarted && stderr.includes(SESSION_REFUSED))
          throw new NoFreeSession(`cannot reach ${target.id} by ssh: its sshd refuses another session (MaxSessions)`, {
            code: 'HOST_UNREACHABLE',
            hint: "MaxSessions in the host's sshd_config must be at least 10, which is its default.",
          });
        if (code === null || code === LOST)
          throw connection.unreachable(extractReason(stderr) || 'the connection was lost');
        // The user's login scripts have run, and may have printed anything.
        if (!hasStarted)
          throw connection.withoutRoot(describeFailure({ exitCode: code, stdout: '', stderr }, ['sudo']));
        return code;
      },
    }),
    state: () =>
      connection.login().then(
        ({ bootId }) => ({ is: 'up', bootId }),
        () => ({ is: 'unknown' }),
      ),
  };
}
