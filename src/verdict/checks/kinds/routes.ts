import type { Analysis } from '../../measure/analysis.js';
import { defineCheck, fail, inconclusive, pass, type Finding } from '../check.js';
import { CUT_SHORT, vainWaits } from '../../measure/events/waits.js';
import { isCutShort } from '../../measure/outage/downtime.js';
import { pickGravest } from '../compare.js';
import { findUserLimitMs, judgeRouteWrites } from '../route-limits.js';
import { judgeReads } from './read-outage.js';
import { formatList } from '../../../core/words.js';
import { isUpperLimit } from '../../../core/comparison.js';

const EXPECTED = 'each route takes writes before the fault and at the end';

/** Whether every route of a run with several took writes, came back after the failover, and kept the user's limits. */
export const routes = defineCheck({
  name: 'routes',
  label: 'routes',
  failureSummary: 'a further route to the cluster missed its limit',
  harm: 'outage',
  rank: 200,
  tags: ['objective', 'ends-run'],
  machineCanExplain: true,
  waitsFor: ['routes'],
  askedBy: ['writeOutage', 'readOutage'],
  abortCanExplain: (analysis) =>
    isCutShort(analysis) && listRouteLimits(analysis).every(({ verdict }) => verdict !== 'fail'),
  judge: (analysis) => {
    if (analysis.routes.length === 0) return null;
    const ofReturn = judgeReturn(analysis);
    const all = listRouteLimits(analysis);
    if (all.length === 0) return ofReturn;
    const limits = all.map(({ name, verdict, expected, measured }) => ({ name, verdict, expected, measured }));
    const { name: _name, ...gravest } = pickGravest([{ ...ofReturn, name: '' }, ...all]) ?? { ...ofReturn, name: '' };
    return { ...gravest, limits };
  },
});

/** The figures of a built-in scenario are about its first route, so only the user's limits hold for the others. */
function listRouteLimits(analysis: Analysis): (Finding & { name: string })[] {
  const { writeOutage: limit } = analysis.scenario.expect;
  const limitsWrites =
    findUserLimitMs(analysis, 'writeOutage') !== undefined && (limit === 'none' || isUpperLimit(limit));
  const limitsReads = findUserLimitMs(analysis, 'readOutage') !== undefined;
  return analysis.routeOutages.slice(1).flatMap((route) => {
    const findings = {
      outage: limitsWrites && route.facts.acks.length > 0 && judgeRouteWrites(route, limit, analysis),
      'read outage': limitsReads && route.facts.reads.length > 0 && judgeReads(route.facts, analysis),
    };
    return Object.entries(findings).flatMap(([label, finding]) => {
      if (!finding) return [];
      const reason = finding.reason && { reason: `on the route ${route.name}, ${finding.reason}` };
      return { ...finding, ...reason, name: `${route.name} ${label}` };
    });
  });
}

function judgeReturn(analysis: Analysis): Finding {
  // A hazard beside the load is shown, not judged: it may never have led to the leader.
  const judged = analysis.routes.filter(({ record, isOfLoad }) => isOfLoad || record.hazard === undefined);
  const unused = namesOf(judged, ({ facts: { acks, firstFaultMs, endMs } }) => {
    const [first] = acks;
    return first === undefined || first.t >= (firstFaultMs ?? endMs);
  });
  const down = judged.filter(({ outage, record }) => outage.neverEnded && !unused.includes(record.name));
  if (unused.length > 0 && down.length === 0) {
    const reason = `no write was acknowledged on ${formatList(unused)} before the first fault`;
    return inconclusive(EXPECTED, `not on ${formatList(unused)}`, reason);
  }
  const names = down.map(({ record }) => record.name);
  const measured = `${judged.length - down.length} of ${judged.length} routes`;
  if (down.length === 0) return pass(EXPECTED, measured);
  const evidence = down.flatMap(({ outage }) => outage.main?.last.id ?? []);
  const reason = `writes never came back on ${formatList(names)}`;
  if (vainWaits(analysis.facts, ['routes']).some((wait) => wait.isCutShort))
    return inconclusive(EXPECTED, measured, `${CUT_SHORT}; found: ${reason}`, evidence);
  return fail(EXPECTED, measured, reason, evidence);
}

type Routes = Analysis['routes'];

function namesOf(routes: Routes, isMeant: (route: Routes[number]) => boolean): string[] {
  return routes.filter(isMeant).map(({ record }) => record.name);
}
