import { shellQuoted } from '../../../core/shell.js';
import { shownPath } from '../../../core/shown-path.js';
import type { Operation, Side } from '../../../scenario/steps/operations.js';

/**
 * How steps become commands that are safe to paste. A folder records which step is due and what has been changed. So a
 * failed check stops all later steps in any POSIX shell, and the rollback undoes only what was done.
 */

/** The host on which the shell runs. */
export const HERE = 'localhost';
export const PROXY = 'PROXY';

export interface ScriptStep {
  text: string;
  commands: string[];
  /** The operation that this step completes. */
  operation?: Operation;
}

export interface Instruction extends ScriptStep {
  /** Checks that hold before anything has changed. They also run before the first change. */
  early?: string[];
  /** Checks right before the commands. */
  checks?: string[];
  /** The name of what it changes. In the rollback, a step runs only if a step with its name has passed its checks. */
  changes?: string;
  /** A person has to complete it. */
  isByHand?: boolean;
}

export function words(...all: readonly string[]): string {
  return all.map(shellQuoted).join(' ');
}

/** A path that no program takes for an option. */
export function localWord(path: string): string {
  const shown = shownPath(path);
  return shellQuoted(shown.startsWith('-') ? `./${shown}` : shown);
}

export function printLines(lines: readonly string[]): string {
  return `printf '%s\\n' ${words(...lines)}`;
}

/** Runs commands for each host of HAProxy that the user has put in. They name it `"$proxy"`. */
export function forProxies(commands: readonly string[]): string[] {
  if (commands.length === 0) return [];
  return [`( for proxy in $(proxies); do\n  ${commands.join(' &&\n  ')} || exit\ndone )`];
}

/** The steps of one direction, of which the first has the number 2: the first of each direction opens it. */
export function inTurn(instructions: readonly Instruction[], as: Side): ScriptStep[] {
  const nameOf = (index: number): string => `${as === 'after' ? '' : 'back'}${index + 2}`;
  return instructions.map(({ early: _early, checks = [], commands, changes, isByHand, text, ...rest }, index) => {
    const next = index + 1 < instructions.length ? nameOf(index + 1) : 'none';
    const note = as === 'after' && changes !== undefined ? [`note ${changes}`] : [];
    const chain = [...checks, ...note, ...commands, ...(isByHand ? [`by_hand ${next}`] : [])].join(' &&\n') || 'true';
    const body =
      as === 'before' && changes !== undefined ? ` if noted ${changes}; then\n${chain}\nfi && ` : `\n${chain} &&\n`;
    return {
      text: isByHand ? `${text} When that is done, run \`allow ${next}\`.` : text,
      commands: [`step ${nameOf(index)} &&${body}allow ${next} || stopped`],
      ...rest,
    };
  });
}

export const OPEN_ROLLBACK: ScriptStep = {
  text: 'Close the steps above. In a new shell, paste their step 1 first. Each step below does nothing if its change was not made.',
  commands: ['grep -q back "$saved/due" || allow back2'],
};
