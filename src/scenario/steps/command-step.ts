import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { StackNode } from '../../cluster/components/cluster.js';
import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { describeResult, runNodeCommand, type NodeCommand } from '../faults/node-command.js';
import { targetSchema } from '../faults/target-schema.js';
import type { UsersUndo } from '../faults/undo/users-undo.js';
import type { Action } from './actions.js';
import type { ActionTraits, StepTraits } from './define-step.js';
import { describeExpected, isAsExpected, type ExpectedOutcome } from './expected-outcome.js';
import { holdAndId, timeoutSchema } from './fields.js';

/** A command in the background gets this lead over the next step, unless it is through earlier. */
const LEAD_MS = 1000;

/** The keys that `sql` and `exec` share. */
export const commandShape = {
  target: targetSchema.default('leader'),
  timeout: timeoutSchema.optional().describe('It is killed after this time: 30s, and in the background at its heal.'),
  background: z.boolean().default(false).describe('The next steps go on meanwhile. A heal ends it.'),
  ...holdAndId,
};

type CommandStep = z.infer<z.ZodObject<typeof commandShape>> & { expect: ExpectedOutcome; undo?: unknown };

/** The traits of an `sql` or `exec` step. */
export function commandTraits(
  step: CommandStep,
  own: Pick<ActionTraits, 'label' | 'needsPatroni' | 'addOns'>,
): StepTraits {
  const { id, target, hold, background, undo } = step;
  return {
    hold: { key: 'hold', until: hold },
    action: { ...own, id, target, effect: 'change', isCommand: true, isHealable: background || undo !== undefined },
  };
}

interface Commands {
  command: NodeCommand;
  undo: Pick<UsersUndo, 'command' | 'members'> | null;
}

/** Runs the command of a step on one node: to its end, or in the background until it is under way. */
export async function runOnNode(
  step: CommandStep,
  { command, undo }: Commands,
  node: StackNode,
  action: Action,
): Promise<void> {
  const act = action.begin(node);
  const timeoutMs = step.timeout?.ms ?? (step.background ? undefined : timeout('step'));
  if (undo) {
    const limitMs = Math.max(timeoutMs ?? 0, timeout('step'));
    act.undoAtHeal(node, { ...undo, undo: 'users-undo', mark: randomUUID(), timeoutMs: limitMs });
  }
  const mark = randomUUID();
  const running = action.journal(node, { undo: 'end-command', command, mark });
  const [connected, holding, released] = [latch(), latch(), latch()];
  const holdTransaction = (): Promise<void> => {
    holding.open();
    return released.opened;
  };
  const healed = new AbortController();
  const signal = AbortSignal.any([action.signal, healed.signal]);
  const options = {
    mark,
    timeoutMs,
    signal,
    onConnected: connected.open,
    ...(step.background ? { holdTransaction } : {}),
  };
  const end = (outcome: string, isMet: boolean): void =>
    act.end(outcome, isMet ? undefined : describeExpected(step.expect));
  const work = runNodeCommand(action.remoteOf(node.ref), command, options).then(
    async (result) => {
      end(describeResult(command, result), isAsExpected(step.expect, result));
      if (result.exitCode !== null) running.close();
      // A frozen node refuses; then the heal ends it.
      else await running.undo().catch(() => undefined);
    },
    (error: unknown) => {
      if (action.signal.aborted) return;
      if (healed.signal.aborted) end('ran until its heal', step.expect === 'ok' || step.expect === 'any');
      else end(`not run: ${messageOf(error)}`, step.expect === 'any');
    },
  );
  act.stopAtHeal(async () => {
    released.open();
    // Its rollback tells whether the transaction has lived until now.
    if (holding.isOpen) await atMost(work, timeout('answer'));
    healed.abort();
    await work;
    await running.undo();
  });
  if (!step.background) return work;
  if ('sql' in command) await atMost(Promise.race([work, connected.opened]), timeout('step'));
  await atMost(Promise.race([work, holding.opened]), LEAD_MS);
}

function atMost(work: Promise<void>, ms: number): Promise<void> {
  return within(work, 'a command', ms).catch(() => undefined);
}

interface Latch {
  isOpen: boolean;
  open: () => void;
  opened: Promise<void>;
}

function latch(): Latch {
  let resolve: () => void;
  const made: Latch = {
    isOpen: false,
    opened: new Promise((given) => (resolve = given)),
    open: () => {
      made.isOpen = true;
      resolve();
    },
  };
  return made;
}
