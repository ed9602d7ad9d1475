import { describeProblems } from '../../../history/no-cluster.js';
import { defineCheck, fail, formatList, inconclusive, pass } from './check.js';

const EXPECTED = 'the nodes form one cluster';

/** Whether the user's configuration made a cluster at all. */
export const clusterForms = defineCheck({
  name: 'cluster-forms',
  rank: 20,
  tags: ['before-load'],
  machineCanExplain: false,
  judge: ({ scenario, facts }) => {
    if (!scenario.expect.drill && !facts.aborted?.noCluster) return null;
    const { primaries, problems } = facts.aborted?.noCluster ?? {};
    if (!primaries || !problems)
      return facts.start ? pass(EXPECTED, 'they did') : inconclusive(EXPECTED, '–', 'no cluster was seen');
    const reasons = [
      ...(primaries.length > 1 ? [`${formatList(primaries)} were primaries at the same time.`] : []),
      describeProblems(problems),
    ];
    return fail(EXPECTED, 'they did not', reasons.join(' ').trim() || 'the nodes formed no cluster', []);
  },
});
