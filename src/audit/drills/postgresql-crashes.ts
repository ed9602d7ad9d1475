import type { DrillKind } from './define-drill.js';

export const postgresqlCrashes: DrillKind = {
  name: 'postgresql-crashes',
  title: 'PostgreSQL crashes on the leader',
  failure: 'a crash of PostgreSQL',
  hits: "the leader's PostgreSQL",
  harshness: 100,
  situations: ['postgres-dies'],
  neededBy: ['rto'],
  demands: [],
  course: () => ({
    steps: [{ fault: 'process', target: 'leader', process: 'postmaster', signal: 'kill', hold: 'until-recovered' }],
    isSurvived: true,
  }),
};
