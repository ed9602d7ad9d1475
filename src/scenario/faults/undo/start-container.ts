import { switchedOff, switchOn } from '../../../infra/docker/switched-off.js';
import { containerOf } from '../../../infra/remote/docker.js';
import { defineUndo, nothingLeft } from './define-undo.js';
import { taggedRulesLeft } from './delete-rules.js';

export interface StartContainer {
  undo: 'start-container';
  /** Time in s that the container was given to stop; absent if it was killed. */
  stopGraceS?: number;
  /** The tag of the rules that silence a container which is switched off. Another process knows it by them. */
  silenceTag?: string;
}

/** Starts a container that a fault had ended. Leaves a running one alone. */
export const startContainer = defineUndo<StartContainer>({
  name: 'start-container',
  order: 'starts-node',
  undo: async (remotes, record) => {
    const { container, containerId } = containerOf(remotes, record);
    const { is, isGone, bootId = '' } = await remotes.remoteOf(record.ref).state();
    if (isGone) return 'the container is gone';
    if (is !== 'down') {
      const { silenceTag: tag } = record;
      if (switchedOff.delete(containerId) || tag === undefined) return 'it was running';
      if ((await taggedRulesLeft(remotes, { ...record, tag })) === null) return 'it was running';
      switchedOff.set(containerId, bootId);
    }
    await switchOn(container);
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
