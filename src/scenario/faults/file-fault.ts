import type { FaultTraits } from './define-fault.js';
import { notPredicted } from './failure-mode.js';

/** What all faults have in common that take a file away from a PostgreSQL node, which goes on running. */
export const FILE_FAULT = {
  targets: ['patroni'],
  peers: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
} as const;

/** Their traits. A file that is away cannot be taken away again. */
export function fileFaultTraits(file: string): FaultTraits {
  return {
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: true,
    stackable: true,
    exclusiveKey: file,
    answer: null,
    failureMode: notPredicted,
  };
}
