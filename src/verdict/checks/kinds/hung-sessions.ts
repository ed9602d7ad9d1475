import { isUpperLimit, type Comparison } from '../../../core/comparison.js';
import { formatDuration } from '../../../core/units.js';
import type { Analysis } from '../../measure/analysis.js';
import { describeHang, HANG_MS, longestHangOf, type Hang } from '../../measure/drill/hang.js';
import { routerModelOf } from '../../../cluster/components/router-models.js';
import { doubtOwnTimeout, judgeSparedHang } from '../client-timeout.js';
import { compareOutage, pickGravest } from '../compare.js';
import { findLongestDowntime } from '../../measure/outage/downtime.js';
import { findPartialOutage } from '../../measure/outage/hung-sessions.js';
import { recordWait } from '../../measure/outage/record.js';
import { durationOf } from '../../../core/interval.js';
import { applyWorstCase, type RouteOutages } from '../../measure/outage/route-records.js';
import { listClientRecords } from '../../measure/routes/client-records.js';
import { defineCheck, fail, pass, type Finding } from '../check.js';
import { findMax } from '../../../core/extremes.js';

const POOLS = [
  { port: 'write', pool: 'writer', subject: 'writeOutage' },
  { port: 'read', pool: 'reader', subject: 'readOutage' },
] as const;

/** Whether open sessions, or drivers, waited for longer than the cluster was down. */
export const hungSessions = defineCheck({
  name: 'hung-sessions',
  label: 'hung sessions',
  failureSummary: 'open sessions hung or kept failing',
  harm: 'hang',
  limits: { hungSessions: { origin: 'prediction', demand: 'kept' } },
  rank: 220,
  tags: ['objective'],
  machineCanExplain: true,
  needs: { acknowledgedWrites: true },
  judge: (analysis) => {
    const limit = analysis.scenario.expect.hungSessions;
    if (limit === undefined) return pickGravest(judgePools(analysis)) ?? null;
    const hang = longestHangOf(analysis);
    if (limit === 'any') return hang ? pass(limit, formatDuration(hang.ms)) : null;
    const failing = limit === 'with-outage' ? [] : judgePools(analysis, limit);
    return pickGravest([...(hang ? [judgeHang(hang, limit, analysis)] : []), ...failing]) ?? null;
  },
});

/**
 * A user's limit on an outage holds for each session of their pool, on every route. That of a built-in scenario is
 * about the cluster. With `ofHangs`, only writers that kept failing count, since hangs are judged beside them.
 */
function judgePools(analysis: Analysis, ofHangs?: Comparison): Finding[] {
  return POOLS.flatMap(({ port, pool, subject }) => {
    const { bound, origin } = analysis.limits[subject] ?? {};
    const limit = ofHangs ? port === 'write' && ofHangs : origin === 'user' && bound;
    if (!isUpperLimit(limit)) return [];
    return analysis.routeOutages.flatMap((route) => {
      const partial = findPartialOutage(pool, route, analysis);
      const weigh = (finding: Finding): Finding => doubtOwnTimeout(finding, { route, port, limit }, analysis);
      const spared = !partial && !ofHangs && port === 'write' && judgeSparedHang(route, limit, analysis);
      if (spared) return weigh(spared);
      if (!partial || (ofHangs && partial.isHang)) return [];
      const text = route.isOfLoad ? partial.text : `on the route ${route.name}, ${partial.text}`;
      const reason = `${text}, but ${limit.describeSource()} a ${port} outage ${limit.toString()}${partial.isHang ? explainHang(route) : ''}`;
      return applyWorstCase([partial.record], analysis, limit).map((record): Finding => {
        const finding = compareOutage(record, limit, 'sessions were down');
        const told = { ...finding, measured: text, ...(finding.verdict === 'fail' && { reason }) };
        return partial.isHang ? weigh(told) : told;
      });
    });
  });
}

/** Names a router that leaves sessions hanging by design, beside the outage that the cluster itself had. */
function explainHang({ facts, outage: { main } }: RouteOutages): string {
  const { whyHangs } = routerModelOf(facts.config);
  if (whyHangs === undefined || !main) return '';
  return `. New sessions could write after ${formatDuration(durationOf(main))}, but ${whyHangs}`;
}

function judgeHang(hang: Hang, limit: Comparison | 'with-outage', analysis: Analysis): Finding {
  const [length, outageMs] = [formatDuration(hang.ms), measureOutageMs(analysis)];
  const expected = limit === 'with-outage' ? 'sessions go on when the cluster does' : limit.toString();
  const time = hang.lastsUntilHeal ? `as long as the fault lasted (${length})` : length;
  const reason = `${hang.client ? 'the client ' : ''}${describeHang(hang)} for ${time}, while the cluster was down for ${formatDuration(outageMs)}`;
  const outlasts = hang.ms > outageMs + HANG_MS;
  if (outlasts && (hang.lastsUntilHeal || limit === 'with-outage')) return fail(expected, length, reason, []);
  if (limit === 'with-outage') return pass(expected, length);
  // A hang that misses the limit together with the outage is the outage's.
  const misses = (finding: Finding): boolean => finding.verdict === 'fail';
  const [load] = analysis.routeOutages;
  if (
    !outlasts &&
    applyWorstCase(load.records, analysis)
      .map((record) => compareOutage(record, limit))
      .some(misses)
  )
    return pass(expected, length);
  const fromMs = analysis.facts.firstFaultMs ?? 0;
  const records = analysis.clients.flatMap((client) => listClientRecords(client, analysis));
  if (!hang.client) records.push(recordWait(load.name, { fromMs, toMs: fromMs + hang.ms }, []));
  const finding = pickGravest(records.map((record) => compareOutage({ ...record, end: undefined }, limit)));
  if (!finding || finding.verdict === 'pass') return pass(expected, length);
  return { ...finding, ...(misses(finding) && { reason }) };
}

/** A session can hang through all outages of a downtime, and through the clean-up of a run that was cut short. */
function measureOutageMs(analysis: Analysis): number {
  return findMax([findLongestDowntime(analysis)?.downMs ?? 0, ...analysis.outage.all.map(durationOf)]);
}
