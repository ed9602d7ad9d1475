import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';

/** It sets four parameters, reloads, and ends the sessions that wait (commits/held-commits.ts). */
const OWN_LOG_LINES =
  /^(?:parameter "(?:(?:client|log)_min_messages|synchronous_(?:standby_names|commit))" |received SIGHUP|terminating connection due to administrator|canceling (?:the )?wait for synchronous replication)/;

export const commitAnswerLost = defineFault({
  name: 'commit-answer-lost',
  description: 'Lets the next commit succeed, but ends its session before the client gets the answer.',
  parameters: z.strictObject({
    commits: z
      .int()
      .min(1)
      .default(1)
      .describe('The minimum number of commits whose answer must be kept from the client.'),
    table: z
      .string()
      .min(1)
      .optional()
      .describe('Hits only commits that wrote to this table, such as orders or shop.orders.'),
  }),
  targets: ['patroni'],
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'injection',
  breaks: 'target',
  traits: () => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: false,
    healable: false,
    // It undoes itself when it strikes. Its undo is only needed after an interruption.
    undoneInRunningNode: false,
    stackable: true,
    exclusiveKey: null,
    answer: null,
    toServer: 'disconnect',
    ownLogLines: OWN_LOG_LINES,
    failureMode: notPredicted,
  }),
  problems: ({ target }) => {
    const message = `expected leader, since a replica takes no commit, got ${target}`;
    return ['any-replica', 'all-replicas'].includes(target) ? [{ key: 'target', message }] : [];
  },
});
