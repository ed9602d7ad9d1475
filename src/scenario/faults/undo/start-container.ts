import { containerOf } from '../../../infra/remote/docker.js';
import { defineUndo, nothingLeft } from './define-undo.js';

export interface StartContainer {
  undo: 'start-container';
  /** Time in s that the container was given to stop; absent if it was killed. */
  stopGraceS?: number;
}

/** Starts a container that a fault had ended. Leaves a running one alone. */
export const startContainer = defineUndo<StartContainer>({
  name: 'start-container',
  order: 'starts-node',
  undo: async (remotes, record) => {
    const { container } = containerOf(remotes, record);
    const { is, isGone } = await remotes.remoteOf(record.ref).state();
    if (isGone) return 'the container is gone';
    if (is !== 'down') return 'it was running';
    await container.start();
    return 'started again';
  },
  leftover: nothingLeft,
  // A stop still under way would end the node after it was found running.
  finishInjection: async (remotes, record) => {
    const { stopGraceS } = record;
    if (stopGraceS === undefined || (await remotes.remoteOf(record.ref).state()).is === 'down') return null;
    await containerOf(remotes, record).container.stop({ t: stopGraceS });
    return 'its stop was brought to an end';
  },
});
