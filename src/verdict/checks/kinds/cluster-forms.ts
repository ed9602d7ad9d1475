import { describeProblems } from '../../../history/no-cluster.js';
import { findMistakeBehind } from '../mistakes.js';
import { defineCheck, fail } from '../check.js';
import { formatList } from '../../../core/words.js';

const EXPECTED = 'the nodes form one cluster';

/** Whether the user's configuration made a cluster at all. */
export const clusterForms = defineCheck({
  name: 'cluster-forms',
  label: 'cluster forms',
  failureSummary: 'the nodes formed no cluster',
  harm: 'no-cluster',
  rank: 20,
  tags: ['before-load'],
  machineCanExplain: false,
  judge: (analysis) => {
    const { facts } = analysis;
    const { primaries, problems } = facts.aborted?.noCluster ?? {};
    if (!primaries || !problems) return null;
    // The cause names the line of a rule's warning itself.
    const ofRule = findMistakeBehind('cluster-forms', 'no-cluster', analysis)?.at;
    const located = problems.map(({ at, ...problem }) =>
      at === undefined || at === ofRule ? problem : { ...problem, at },
    );
    const reasons = [
      ...(primaries.length > 1 ? [`${formatList(primaries)} were primaries at the same time.`] : []),
      describeProblems(located),
    ];
    return fail(EXPECTED, 'they did not', reasons.join(' ').trim() || 'the nodes formed no cluster', []);
  },
});
