import { createHash } from 'node:crypto';
import { HIDDEN } from '../../core/secrets/hidden.js';
import { readAt } from '../../core/secrets/map-texts.js';

/**
 * Returns one byte of a hash for each step with a command or SQL, since a campaign stores no such text. That notices
 * most changes, and is too short to confirm a guessed password. Undefined if the steps are masked already.
 */
export function sumCommands(steps: readonly unknown[]): string | undefined {
  const commands = steps.map((step) =>
    ['sql', 'exec', 'undo'].flatMap((key) => (readAt(step, [key]) ?? []) as string | string[]).join(' '),
  );
  if (commands.some((command) => command.includes(HIDDEN))) return undefined;
  const sums = commands.filter(Boolean).map((command) => createHash('sha256').update(command).digest('hex'));
  return sums.map((sum) => sum.slice(0, 2)).join(' ') || undefined;
}
