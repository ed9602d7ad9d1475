import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../core/paths.js';

/** What a process leaves if it dies now, beside its own stacks. */
export interface Remains {
  /** It uses the stack of `up`. */
  isAttached?: boolean | undefined;
  attachTo?: string | undefined;
  /** The directory of its run, which has no reports yet. */
  directory?: string;
}

/**
 * Has another process clean up if this one dies, and returns its dismissal. On Ctrl-C a test runner exits without
 * waiting for its workers, so no handler in them could finish. Until our end of its pipe closes, it is only a shell.
 */
export function startReaper(remains: Remains): () => void {
  const terminal = openTerminal();
  const command = [process.execPath, locateProgram(), String(process.pid), JSON.stringify(remains)];
  const child = spawn('sh', ['-c', 'read -r _ || exec "$@"', 'patroni-chaos-reaper', ...command], {
    detached: true,
    stdio: ['pipe', terminal, 'ignore'],
    // The runner's loaders and debugger are not for it.
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  if (terminal !== 'ignore') closeSync(terminal);
  // Without it, the next run still sweeps.
  child.on('error', () => undefined);
  child.unref();
  return () => void child.kill();
}

function locateProgram(): string {
  return join(packageRoot(), 'dist', 'commands', 'library', 'reap.js');
}

/** A worker's own output goes through its runner, which is gone by then. */
function openTerminal(): number | 'ignore' {
  try {
    return openSync('/dev/tty', 'w');
  } catch {
    return 'ignore';
  }
}
