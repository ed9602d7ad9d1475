import { routerModelOf } from '../../../cluster/components/router-models.js';
import { routeOf } from '../../../history/route.js';
import type { Write } from '../../../history/events.js';
import type { Analysis } from '../../measure/analysis.js';
import type { Facts } from '../../measure/events/facts.js';
import type { Misroutes } from '../../measure/routes/misroutes.js';
import { findEarlyMisroutes } from '../../measure/routes/proxy-start.js';
import { unprobedNodes } from '../../measure/events/observation.js';
import { defineCheck, inconclusive, judgeCount, pass } from '../check.js';
import { isPrimary } from '../../measure/failover/leader.js';
import { allowAnyCount } from '../limits/demonstrations.js';
import { plural } from '../../../core/units.js';
import { formatList } from '../../../core/words.js';
import { firstIds } from '../../measure/events/first-ids.js';

/** Write sessions that a route gave to a read-only node. */
export const misroutes = defineCheck({
  name: 'misroutes',
  label: 'misroutes',
  failureSummary: 'writes were sent to a replica',
  harm: 'misroutes',
  limits: {
    misroutes: { origin: 'demonstration', elsewhere: allowAnyCount('misroutes'), demand: 'dropped', setsCourse: true },
  },
  rank: 100,
  tags: ['limit-unless-zero'],
  machineCanExplain: false,
  needs: {
    sight: ['probe', 'answers'],
    // A node that refused no write can hide no misroute.
    matters: ({ node }, { facts }) => node === null || facts.allWrites.unacknowledged.some((one) => one.node === node),
  },
  askedBy: ['misroutes'],
  judge: (analysis) => {
    const { facts, scenario } = analysis;
    const early = new Set(findEarlyMisroutes(analysis)?.writes.map(({ id }) => id));
    const routes = judgedRoutes(analysis).map((route) => ({
      ...route,
      misroutes: { ...route.misroutes, writes: route.misroutes.writes.filter(({ id }) => !early.has(id)) },
    }));
    const writes = routes.flatMap((route): Write[] => route.misroutes.writes);
    const expected = scenario.expect.misroutes.toString();
    if (facts.writes.length === 0) return inconclusive(expected, '–', 'no write was attempted');
    const unprobed = unprobedNodes(facts);
    if (writes.length === 0 && unprobed.length > 0) {
      return inconclusive(expected, '0', `${formatList(unprobed)} could not be asked directly`);
    }
    const leadsLater = ({ node = '', t }: Write): boolean =>
      (facts.probesByNode.get(node) ?? []).some((probe) => probe.t > t && isPrimary(probe));
    if (writes.length > 0 && facts.leaderKeys.length === 0 && writes.every(leadsLater)) {
      return inconclusive(expected, '–', 'the leader key was not seen: a read-only node may have held it already');
    }
    if (writes.length === 0 && early.size > 0)
      return pass(expected, `0, beside ${early.size} at a proxy's start`, [...early].slice(0, 5));
    const describe = () => routes.flatMap((route) => describeMisroutes(route, routes.length > 1)).join(' ');
    return judgeCount(
      scenario.expect.misroutes,
      { count: writes.length, noun: 'misrouted write session' },
      describe,
      firstIds(writes),
    );
  },
});

interface Judged {
  facts: Facts;
  misroutes: Misroutes;
}

/** All routes of the run, but for those beside that of the load of which the danger is known. */
function judgedRoutes({ facts, misroutes: ofLoad, routes }: Analysis): Judged[] {
  if (routes.length === 0) return [{ facts, misroutes: ofLoad }];
  return routes.filter(({ record, isOfLoad }) => isOfLoad || record.hazard === undefined);
}

/**
 * "HAProxy's port 5000 sent 812 write sessions to read-only nodes (patroni2, patroni3): its check `GET /health` also
 * accepts replicas." Nothing for a route without misroutes.
 */
function describeMisroutes({ misroutes: { writes, nodes }, facts }: Judged, isNamed: boolean): string[] {
  if (writes.length === 0) return [];
  const { config } = facts;
  const { title, describeEndpoint, writePolicy, keepsLastLeader } = routerModelOf(config);
  const { name, write } = routeOf(config);
  const endpoint = `${isNamed ? `On the route ${name}, ` : ''}${title}'s ${describeEndpoint(write)}`;
  const sent = `${endpoint} sent ${plural(writes.length, 'write session')} to read-only nodes (${nodes.join(', ')})`;
  if (!config) return [`${sent}.`];
  if (keepsLastLeader)
    return [
      `${sent}. Look at its selector. A pod that cannot reach the API keeps its label, and after an outage of the API a Service follows late.`,
    ];
  const { text, leaderOnly, isAddress } = writePolicy(config);
  if (isAddress) return [`${sent}, which had the virtual IP but was not the leader.`];
  return leaderOnly
    ? [`${sent}, although its check \`${text}\` accepts the leader only.`]
    : [`${sent}: its check \`${text}\` also accepts replicas.`];
}
