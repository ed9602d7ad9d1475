import { setDynamic } from '../edit.js';
import { FAILOVER_DRILLS, type Rule } from '../rule.js';

export const strictTwoNodes: Rule = ({ promises }) => {
  if (promises.writesWithoutNode) return [];
  return [
    {
      about: 'strict-two-nodes',
      text: 'synchronous_mode_strict with two nodes: while either of them is away, no commit returns',
      symptoms: [{ harm: 'outage', drills: ['standby-lost', ...FAILOVER_DRILLS], lastsUntilHeal: true }],
      rulesOut: 'rto',
      fix: {
        edits: [setDynamic('synchronous_mode_strict', false)],
        preconditions: ['Taking writes matters more to you than a second copy of each.'],
        cost:
          'While one node is away, new commits are on one disk only, and there is no failover. ' +
          'A third node would let you keep strict mode.',
      },
    },
  ];
};
