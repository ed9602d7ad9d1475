import { randomUUID } from 'node:crypto';
import type { StackNode } from '../../cluster/components/cluster.js';
import { nameWait } from '../../core/open-waits.js';
import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { describeResult, runNodeCommand, type NodeCommand } from '../faults/node-command.js';
import type { UsersUndo } from '../faults/undo/users-undo.js';
import type { Action } from './actions.js';
import { describeExpected, isAsExpected } from './expected-outcome.js';
import type { CommandStep } from './command-step.js';

/** A command in the background gets this lead over the next step, unless it is through earlier. */
const LEAD_MS = 1000;

export interface Commands {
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
  const end = (outcome: string, isMet: boolean, hasFailed = false): void => {
    const hasDied = step.background && hasFailed && !released.isOpen;
    (hasDied ? act.endEarly : act.end)(outcome, isMet ? undefined : describeExpected(step.expect));
  };
  const work = runNodeCommand(action.remoteOf(node.ref), command, options).then(
    async (result) => {
      if (result.exitCode === null) act.noteStop();
      end(describeResult(command, result), isAsExpected(step.expect, result), result.exitCode !== 0);
      if (result.exitCode !== null) running.close();
      // A frozen node refuses; then the heal ends it.
      else await running.undo().catch(() => undefined);
    },
    (error: unknown) => {
      if (action.signal.aborted) return;
      if (healed.signal.aborted) end('ran until its heal', step.expect === 'ok' || step.expect === 'any');
      else end(`not run: ${messageOf(error)}`, step.expect === 'any', true);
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
  if (!step.background) return nameWait({ what: `the step's command on ${node.name}`, timeoutMs }, () => work);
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
