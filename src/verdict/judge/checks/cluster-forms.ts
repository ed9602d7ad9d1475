import { defineCheck, fail, formatList, inconclusive, pass } from './check.js';

const EXPECTED = 'the nodes form one cluster';

/** Whether the configuration of a drill's twin made a cluster at all. */
export const clusterForms = defineCheck({
  name: 'cluster-forms',
  rank: 20,
  tags: ['before-load'],
  machineCanExplain: false,
  judge: ({ scenario, facts }) => {
    if (!scenario.expect.drill) return null;
    const { primaries, problems } = facts.aborted?.noCluster ?? {};
    if (!primaries || !problems)
      return facts.start ? pass(EXPECTED, 'they did') : inconclusive(EXPECTED, '–', 'no cluster was seen');
    const reasons = [
      ...(primaries.length > 1 ? [`${formatList(primaries)} were primaries at the same time`] : []),
      ...problems.map(({ text }) => text),
    ];
    return fail(EXPECTED, 'they did not', reasons.join('; ') || 'the nodes formed no cluster', []);
  },
});
