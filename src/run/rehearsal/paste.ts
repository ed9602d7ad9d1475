import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { tied } from '../../core/tied-process.js';
import { words, type ScriptStep } from './script/shell.js';

/** The shell into which a rehearsal pastes the steps. */
export interface Terminal {
  /** Step 1 of the runbook. */
  functions: string[];
  /** The folder in which the steps record their progress. */
  saved: string;
  environment: Readonly<Record<string, string>>;
  /** The deadline of each step. */
  timeoutMs: number;
  signal: AbortSignal;
  log: (text: string) => void;
}

/**
 * Pastes a step into a new shell. Returns whether the step has asked for work by hand, which `doManualWork` has then done.
 * @throws Error with the step's last messages if it stops.
 */
export async function pasteStep(
  { text, commands }: ScriptStep,
  terminal: Terminal,
  doManualWork: () => Promise<void>,
): Promise<boolean> {
  terminal.log(`\n# ${text}`);
  let problem = await runShell(commands, terminal);
  const drift = join(terminal.saved, 'drift');
  // A twin has no hand edit to lose, so a node that cannot be compared says nothing against the fixes.
  if (problem !== undefined && statSync(drift, { throwIfNoEntry: false })?.size)
    problem = await runShell(['accept drift', ...commands], terminal);
  rmSync(drift, { force: true });
  if (problem === undefined) return false;
  const next = join(terminal.saved, 'next');
  if (!existsSync(next)) throw new Error(problem);
  const allow = words('allow', readFileSync(next, 'utf8').trim());
  rmSync(next);
  await doManualWork();
  await runShell([allow], terminal);
  return true;
}

/** Returns why the commands have failed; undefined if they have not. */
async function runShell(commands: readonly string[], terminal: Terminal): Promise<string | undefined> {
  const { functions, environment: env, timeoutMs, signal, log } = terminal;
  signal.throwIfAborted();
  log(commands.join('\n'));
  const input = `${[...functions, ...commands].join('\n')}\n`;
  const shell = execa('sh', { input, env, all: true, reject: false, detached: true });
  tied(shell.nodeChildProcess);
  const kill = (): void => {
    try {
      if (shell.pid !== undefined) process.kill(-shell.pid, 'SIGKILL');
    } catch {
      // The group has just ended.
    }
  };
  const timer = setTimeout(kill, timeoutMs);
  signal.addEventListener('abort', kill);
  const { all, stderr, failed, isTerminated } = await shell;
  clearTimeout(timer);
  signal.removeEventListener('abort', kill);
  if (all) log(all.replaceAll(/^/gm, '#> '));
  signal.throwIfAborted();
  if (isTerminated) return `the step did not end within ${Math.round(timeoutMs / 1000)} s`;
  return failed ? stderr.split('\n').slice(-4).join(' ') : undefined;
}
