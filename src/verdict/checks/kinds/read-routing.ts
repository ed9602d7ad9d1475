import { findReadRouter } from '../../../cluster/components/router-models.js';
import { routeOf } from '../../../history/route.js';
import { hadNoReaders } from '../../measure/reads/reads.js';
import { defineCheck, describeShortfall, fail, inconclusive, pass } from '../check.js';
import { allowAnyCount } from '../limits/demonstrations.js';
import { plural } from '../../../core/units.js';
import { firstIds } from '../../measure/events/first-ids.js';
import { capitalize } from '../../../core/words.js';

/**
 * Whether the route for reads follows its own policy. HAProxy's check `/replica` refuses a primary. `/health`,
 * `/read-only` and the like accept it, so reads on the leader are then only reported. A node that has just become
 * primary does not count, nor does a session from before that.
 */
export const readRouting = defineCheck({
  name: 'read-routing',
  label: 'read routing',
  failureSummary: 'reads were not routed as expected',
  limits: {
    readsOnPrimary: { origin: 'demonstration', elsewhere: allowAnyCount('readsOnPrimary'), demand: 'dropped' },
  },
  rank: 340,
  tags: ['read-route'],
  machineCanExplain: true,
  needs: {
    sight: ['probe', 'answers'],
    // The probes tell for how long a node that answered reads had been a primary.
    matters: ({ node }, { facts }) =>
      node === null || facts.reads.some((read) => read.node === node && read.inRecovery === false),
  },
  askedBy: ['readsOnPrimary'],
  judge: ({ facts, misroutes, scenario }) => {
    if (hadNoReaders(facts)) return null;
    const { config } = facts;
    const { title: router, describeEndpoint, readPolicy } = findReadRouter(config);
    const endpoint = describeEndpoint(routeOf(config).read);
    const measured = `${plural(misroutes.readsOnPrimary, 'read')} on a primary`;
    if (!config) return inconclusive(`by the check of ${endpoint}`, measured, `the check of ${endpoint} is unknown`);
    const { text: check, replicasOnly } = readPolicy(config);
    if (facts.reads.every((read) => read.outcome !== 'ok'))
      return inconclusive(check, '–', 'no read succeeded in the whole run');
    if (!replicasOnly) return pass(`any node (\`${check}\`)`, measured);
    const allowed = scenario.expect.readsOnPrimary;
    // A scenario that expects reads on a primary may mean those of kept sessions.
    const late = allowed.holds(0) ? misroutes.misroutedReads : misroutes.lateReadsOnPrimary;
    const keptCount = misroutes.lateReadsOnPrimary.length - late.length;
    const kept = keptCount > 0 ? `; ${keptCount} on sessions that ${router} kept after a promotion (allowed)` : '';
    const unnoticed = misroutes.readsOnPrimary - misroutes.lateReadsOnPrimary.length;
    const excused = unnoticed > 0 ? `; ${unnoticed} on one that ${router} could not know of yet (allowed)` : '';
    const counted = `${plural(late.length, 'read')} on a primary${excused}${kept}`;
    const none = allowed.operator === '=' && allowed.value === 0;
    const expected = none ? `replicas only (\`${check}\`)` : `${allowed.toString()} reads on a primary (\`${check}\`)`;
    if (allowed.holds(late.length)) return pass(expected, counted, firstIds(late));
    const reason =
      `${capitalize(endpoint)} sent ${plural(late.length, 'read')} to a node that had been primary for long, ` +
      `against its check \`${check}\`.`;
    const shortfall = describeShortfall(allowed, { count: late.length, noun: 'misrouted read' });
    const finding = fail(expected, counted, shortfall ?? reason, firstIds(late));
    return { ...finding, isShortfall: shortfall !== null, isMereDelay: true };
  },
});
