import type { Analysis } from '../analysis.js';
import { defineCheck, fail, formatList, inconclusive, pass, type Finding } from './check.js';
import { isCutShort } from '../outage/downtime.js';
import { listRouteLimits, type RouteLimit } from '../routes/route-limits.js';

const EXPECTED = 'each route takes writes before the fault and at the end';

/** Whether every route of a run with several took writes, came back after the failover, and kept the user's limits. */
export const routes = defineCheck({
  name: 'routes',
  rank: 200,
  tags: ['objective'],
  machineCanExplain: true,
  waitsFor: ['routes'],
  during: (analysis) => listMissed(analysis).flatMap(({ definition, view }) => definition.during?.(view) ?? []),
  endless: (analysis) =>
    listMissed(analysis).flatMap(({ definition, view }) => definition.endless?.(view) ?? [])[0] ?? null,
  isBeyondLoad: (analysis) => listMissed(analysis).some(({ definition, view }) => definition.isBeyondLoad?.(view)),
  askedBy: ['writeOutage', 'readOutage'],
  abortCanExplain: (analysis) => isCutShort(analysis) && listMissed(analysis).length === 0,
  judge: (analysis) => {
    if (analysis.routes.length === 0) return null;
    const ofReturn = judgeReturn(analysis);
    const all = listRouteLimits(analysis);
    if (all.length === 0) return ofReturn;
    const limits = all.map(({ name, finding: { verdict, expected, measured } }) => ({
      name,
      verdict,
      expected,
      measured,
    }));
    const open = listMissed(analysis)[0] ?? all.find(({ finding }) => finding.verdict === 'inconclusive');
    const isWorse = open?.finding.verdict === 'fail' ? ofReturn.verdict !== 'fail' : ofReturn.verdict === 'pass';
    if (!open || !isWorse) return { ...ofReturn, limits };
    return { ...open.finding, reason: `on the route ${open.route}, ${open.finding.reason}`, limits };
  },
});

/** The limits that routes have missed, the surest and largest miss first. */
function listMissed(analysis: Analysis): RouteLimit[] {
  const weigh = ({ finding }: RouteLimit): number => (finding.doubts ? -1 : (finding.excessMs ?? Number.MAX_VALUE));
  const missed = listRouteLimits(analysis).filter(({ finding }) => finding.verdict === 'fail');
  return missed.sort((a, b) => weigh(b) - weigh(a));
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
  return fail(EXPECTED, measured, `writes never came back on ${formatList(names)}`, evidence);
}

type Routes = Analysis['routes'];

function namesOf(routes: Routes, isMeant: (route: Routes[number]) => boolean): string[] {
  return routes.filter(isMeant).map(({ record }) => record.name);
}
