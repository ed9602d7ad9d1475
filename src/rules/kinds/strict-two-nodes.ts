import { fewestConfirmers } from '../../verdict/hazards/promises.js';
import { setDynamic } from '../../cluster/source/edit.js';
import { requirement } from '../../deployment/fix.js';
import { rule } from '../rule.js';

export const strictTwoNodes = rule('strict-two-nodes', ({ configuration, promises }) => {
  if (promises.writesWithoutNode) return undefined;
  const text =
    fewestConfirmers(configuration) === 0
      ? 'synchronous_mode_strict, and a leader has no replica that can confirm its commits: no commit returns'
      : `synchronous_mode_strict with two nodes${configuration.nodes.length > 2 ? ' that can confirm commits' : ''}: while either of them is down, no commit returns`;
  return {
    title: 'Strict mode stops commits without a second standby',
    severity: 'no-failover',
    text,
    symptoms: [{ harm: 'outage', when: ['standby-gone', 'leader-gone'], lastsUntilHeal: true }],
    rulesOut: 'rto',
    fix: {
      edits: [setDynamic('synchronous_mode_strict', false)],
      preconditions: [requirement('Taking writes matters more to you than a second copy of each.')],
      isTrade: true,
      cost:
        'While one node is down, new commits are on one disk only, and there is no failover. ' +
        'A third node would let you keep strict mode.',
    },
  };
});
