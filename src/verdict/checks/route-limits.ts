import { isUpperLimit, type Comparison } from '../../core/comparison.js';
import type { Analysis } from '../measure/analysis.js';
import { inconclusive, type Finding } from './check.js';
import { judgeDuration } from './durations.js';
import { judgeNoOutage } from './kinds/no-outage.js';
import { compareOutage, pickGravest } from './compare.js';
import { isCutShort } from '../measure/outage/downtime.js';
import { longestUnseenMs } from '../measure/outage/outage.js';
import type { OutageRecord } from '../measure/outage/record.js';
import { listRestartDrops } from '../measure/outage/restart-drop.js';
import { applyWorstCase, type RouteOutages } from '../measure/outage/route-records.js';

/** The longest outage that the user allows; undefined if the user has set no such limit. */
export function findUserLimitMs({ limits }: Analysis, subject: 'writeOutage' | 'readOutage'): number | undefined {
  const { bound, origin } = limits[subject] ?? {};
  if (origin !== 'user') return undefined;
  if (bound === 'none') return 0;
  return isUpperLimit(bound) ? bound.value : undefined;
}

/** Holds the writes of one route against an upper limit. */
export function judgeRouteWrites(route: RouteOutages, limit: Comparison | 'none', analysis: Analysis): Finding {
  if (limit === 'none') return judgeNoOutage(route, analysis);
  const judge = (record: OutageRecord): Finding => compareOutage(record, limit);
  const spared = listRestartDrops(route.facts, analysis)
    .map(judge)
    .filter(({ verdict }) => verdict === 'fail');
  const gravest = pickGravest([...applyWorstCase(route.records, analysis).map(judge), ...spared]);
  // A slow load does not see a short hang.
  const between = { minMs: 0, maxMs: longestUnseenMs(route.facts.writePacingMs) };
  const finding = gravest ?? judgeDuration(limit, { lengthMs: 0, between, text: 'none', evidence: [] }, '');
  if (finding.verdict === 'fail' || !isCutShort(analysis)) return finding;
  return inconclusive(finding.expected, gravest?.measured ?? '–', 'the run was aborted', finding.evidence);
}
