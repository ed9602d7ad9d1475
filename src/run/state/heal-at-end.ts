import { InterruptedError } from '../../core/errors.js';
import type { Actions } from '../../scenario/steps/actions.js';
import type { LoadedStack } from '../parts/part.js';
import type { RunState } from '../run-state.js';

/** Undoes what is left of the faults. After Ctrl-C on a user's cluster, the listener hears at once how that went. */
export async function healAtEnd(
  { signal, options }: Pick<RunState, 'signal' | 'options'>,
  actions: Pick<Actions, 'heal'>,
  { injector }: Pick<LoadedStack, 'injector'>,
): Promise<void> {
  const isInterrupted = options.project !== undefined && signal.reason instanceof InterruptedError;
  const listener = isInterrupted ? options.stateListener : undefined;
  const hadFault = injector.hasLastingFault;
  try {
    await actions.heal('all');
  } catch (error) {
    listener?.onHeal('failed');
    throw error;
  }
  listener?.onHeal(hadFault ? 'undone' : 'none');
}
