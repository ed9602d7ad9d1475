import { spawn } from 'node:child_process';
import { leaveRunning } from '../../core/programs.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { listArguments, rememberCommand, rememberEnvironment } from '../../core/secrets/commands.js';
import { maskOutput, rememberSecret } from '../../core/secrets/mask.js';

/**
 * A host without power cannot undo anything. So a process of this machine switches it off, and on again when its input
 * ends: by the heal, or by the death of the harness.
 */
const KEEPER = `trap '' PIPE; sh -c "$1" </dev/null; echo "patroni-chaos-ended $?"; read -r line
sh -c "$2" </dev/null >&3 2>&3; echo "patroni-chaos-ended $?" >&3`;

/** By the command that switches the host on. Each resolves once that has run. */
const keepers = new Map<string, () => Promise<void>>();

/** Runs the user's `off`, and sees to it that `on` follows. @throws Error with its output when it fails. */
export function powerOff({ off, on }: { off: string; on: string }): Promise<void> {
  [off, on].forEach(rememberCommand);
  [off, on].flatMap(listArguments).forEach(rememberSecret);
  rememberEnvironment(process.env);
  // `on` writes to a file: with the harness dead, a pipe would end it by SIGPIPE.
  const script = `log=$(mktemp); exec 2>&1 3>"$log"; ${KEEPER}; cat "$log"; rm -f "$log"`;
  const keeper = spawn('sh', ['-c', script, 'sh', off, on], { detached: true });
  leaveRunning(keeper);
  keeper.stdin.on('error', () => undefined);
  const next = (way: 'off' | 'on'): Promise<void> => {
    // The command itself is never quoted: it may hold a password.
    const name = `the command of --power-${way}`;
    let output = '';
    const ended = new Promise<void>((resolve, reject) => {
      keeper.stdout.removeAllListeners('data').on('data', (text: Buffer) => {
        const [, said = '', code] = /^(.*)patroni-chaos-ended (\d+)\n/s.exec((output += text.toString())) ?? [];
        if (code === '0') resolve();
        else if (code !== undefined)
          reject(new Error(`${name} failed (exit code ${code}): ${maskOutput(said.trim())}`));
      });
    });
    return within(ended, name, timeout('gracefulStop'));
  };
  keepers.set(on, () => {
    keeper.stdin.end();
    return next('on');
  });
  return next('off');
}

/** Runs the user's command that switches a host on, once. @throws Error with its output when it fails. */
export async function powerOn(on: string): Promise<void> {
  if (!keepers.has(on)) await powerOff({ off: 'true', on });
  const finish = keepers.get(on);
  keepers.delete(on);
  await finish?.();
}
