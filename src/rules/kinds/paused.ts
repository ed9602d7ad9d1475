import { setDynamic } from '../../cluster/source/edit.js';
import { requirement } from '../../deployment/fix.js';
import { failing, inAnyDrill, LASTING_OUTAGE, STAYS_OUT, type Problem } from '../rule.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const END_PAUSE = getProcedure('end-pause');

export const paused: Problem = {
  name: 'pause',
  warn: ({ live, files, promises }) => {
    if (!live?.cluster.isPaused && !files?.layout.paused) return undefined;
    // Patroni names no other synchronous standby either.
    const ofStandby = promises.keepsWrites ? (['standby-gone'] as const) : [];
    return {
      title: 'Patroni is paused, and does not fail over',
      severity: 'no-failover',
      text: 'Patroni is paused: it does not fail over',
      symptoms: [
        { ...LASTING_OUTAGE, when: ['leader-gone', 'postgres-dies', 'patroni-dies', ...ofStandby] },
        ...STAYS_OUT,
        failing('answers'),
        ...inAnyDrill('no-lead'),
      ],
      rulesOut: 'rto',
      fix: {
        edits: [setDynamic('pause', false)],
        preconditions: [requirement(END_PAUSE.needs)],
        cost: END_PAUSE.costs,
      },
    };
  },
};
