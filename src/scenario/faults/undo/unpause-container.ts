import { containerOf } from '../../../infra/remote/docker.js';
import { defineUndo, nothingLeft } from './define-undo.js';

export interface UnpauseContainer {
  undo: 'unpause-container';
}

/** Unfreezes a container. Leaves one that is not frozen alone. */
export const unpauseContainer = defineUndo<UnpauseContainer>({
  name: 'unpause-container',
  order: 'any-time',
  undo: async (remotes, record) => {
    const { container } = containerOf(remotes, record);
    const { is, isGone } = await remotes.remoteOf(record.ref).state();
    if (isGone) return 'the container is gone';
    if (is !== 'frozen') return 'it was not paused';
    await container.unpause();
    return 'unpaused';
  },
  leftover: nothingLeft,
});
