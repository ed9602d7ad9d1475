import { shellQuoted } from '../../../core/shell.js';
import type { Side } from '../../../scenario/steps/operations.js';
import type { RunbookStep } from '../result.js';

/**
 * How steps become commands that are safe to paste. A folder records which step is due and what has been changed. So a
 * failed check stops all later steps in any POSIX shell, and the way back undoes only what was done.
 */

/** The host on which the shell runs. */
export const HERE = 'localhost';
export const PROXY = 'PROXY';

export interface Instruction extends Omit<RunbookStep, 'commands'> {
  /** Checks that hold before anything has changed. They also run before the first change. */
  early?: string[];
  /** Checks right before the commands. */
  checks?: string[];
  commands: string[];
  /** The name of what it changes. On the way back, a step runs only if a step with its name has passed its checks. */
  changes?: string;
  /** A person has to complete it. */
  isByHand?: boolean;
}

export function words(...all: readonly string[]): string {
  return all.map(shellQuoted).join(' ');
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
export function inTurn(instructions: readonly Instruction[], as: Side): RunbookStep[] {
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

export const OPEN_WAY_BACK: RunbookStep = {
  text: 'Close the steps above. In a new shell, paste their step 1 first. Each step below does nothing if its change was not made.',
  commands: ['grep -q back "$saved/due" || allow back2'],
};
