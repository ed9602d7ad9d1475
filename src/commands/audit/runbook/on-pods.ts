import type { Edit } from '../../../verdict/rules/edit.js';
import type { Input } from '../input.js';
import { describeEdit } from '../places.js';
import type { Remedies, Runbook } from '../result.js';

/**
 * An operator writes Patroni's files and its dynamic configuration anew, and a pod has no systemd. So a runbook for pods
 * says what to change, and has no command: ours would be undone, or would restart PostgreSQL in a paused cluster.
 */

export function isOnPods({ stack }: Input): boolean {
  return Object.values(stack.layout?.nodes ?? {}).some(({ pod }) => pod !== undefined);
}

export const BY_OPERATOR = 'Set it in the resource of your operator, which overwrites changes made by hand.';

export function runbookOnPods(
  input: Input,
  edits: readonly Edit[],
): Pick<Runbook, 'preconditions' | 'steps' | 'back'> & { remedies: Remedies } {
  const byHand = edits.map((edit) => describeEdit(input, edit));
  const remedies = { patchCommand: null, editConfig: null, byHand };
  if (edits.length === 0) return { preconditions: [], steps: [], back: [], remedies };
  const say = (...texts: string[]): Runbook['steps'] => texts.map((text) => ({ text, commands: [] }));
  const check = 'Check with `patronictl list` in a pod that one member leads and all others stream.';
  const losesData = Object.values(input.stack.layout?.nodes ?? {}).some(({ pod }) => pod?.losesData);
  return {
    preconditions: [
      ...(losesData ? ['The data is on persistent volumes by then. Until it is, replacing the pods erases it.'] : []),
      'The rehearsal made the change with patronictl, in containers. Your operator has its own way, which may replace ' +
        'the pods and change the leader. That way is not rehearsed.',
    ],
    steps: say(
      check,
      'Keep a copy of the resource that describes the cluster.',
      `Change that resource: ${byHand.join('; ')}. Without an operator, use \`patronictl edit-config\` and the pods' template.`,
      `Check with \`patronictl show-config\` that the values are in force. ${check}`,
    ),
    back: say('Apply the copy of the resource, and set the old values where it has none.', check),
    remedies,
  };
}
