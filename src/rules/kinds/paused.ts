import { setDynamic } from '../edit.js';
import { inAnyDrill, LASTING_OUTAGE, type Rule } from '../rule.js';

export const paused: Rule = ({ live, files }) => {
  if (!live?.cluster.isPaused && !files?.layout.paused) return [];
  return [
    {
      about: 'pause',
      text: 'Patroni is paused: it does not fail over',
      symptoms: [LASTING_OUTAGE, ...inAnyDrill('failed-check', 'stuck', 'no-lead', 'no-cluster')],
      rulesOut: 'rto',
      fix: {
        edits: [setDynamic('pause', false)],
        preconditions: ['The maintenance is over, and the only primary is the leader in `patronictl list`.'],
        cost: 'Patroni starts every PostgreSQL that is stopped, and demotes a primary that lacks the leader key.',
      },
    },
  ];
};
