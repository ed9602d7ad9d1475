import { keeperOf, releaseDisks } from '../../../infra/docker/disk-keeper.js';
import { onDisk } from '../own-disk.js';
import { containerOf } from '../../../infra/remote/docker.js';
import { defineUndo, nothingLeft } from './define-undo.js';

export interface RestoreDisk {
  undo: 'restore-disk';
  runId: string;
  fault: 'stall' | 'slow';
}

/** Thaws the disk of a node, or lifts its limit. */
export const restoreDisk = defineUndo<RestoreDisk>({
  name: 'restore-disk',
  order: 'any-time',
  undo: async (remotes, record) => {
    const { docker } = containerOf(remotes, record);
    if ((await remotes.remoteOf(record.ref).state()).isGone) return 'the container is gone';
    if ((await remotes.remoteOf({ via: 'docker', id: keeperOf(record.runId) }).state()).is === 'down') {
      await releaseDisks(docker, record.runId);
      return 'the container that kept the disks is gone, and none is frozen';
    }
    await onDisk(docker, record, [`end-${record.fault}`]);
    return record.fault === 'stall' ? 'the disk takes writes again' : 'the limit of the disk is lifted';
  },
  leftover: nothingLeft,
});
