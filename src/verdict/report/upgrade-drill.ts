import type { Check } from '../checks/result.js';
import type { DrillSummary } from '../explain/drill-summary.js';
import type { RunResult } from '../explain/run-result.js';
import type { OutageSummary } from '../measure/outage/record.js';
import { listRecords } from '../explain/outage-end.js';

/** What a drill said of its outage up to 0.15.0. */
interface StoredDrill extends DrillSummary {
  downtime?: unknown;
  unended?: 'for-good' | 'cut-short';
  lastsUntilHeal?: boolean;
}

/** The checks that only drills had, and those that ask their questions now. */
const SUCCESSORS = new Map([
  ['takeover', 'leader'],
  ['writes-return', 'write-outage'],
  ['old-leader', 'rejoin'],
]);

/** Gives the stored result of a drill the ordinary checks and records in the place of its own. */
export function upgradeDrillResult(result: RunResult): RunResult {
  const stored: StoredDrill | undefined = result.drill;
  if (stored?.lastsUntilHeal === undefined) return result;
  const { downtime: _downtime, unended: _unended, lastsUntilHeal: _lasts, ...drill } = stored;
  const rank = ({ name, verdict }: Check): number =>
    stored.excused?.includes(name) ? 1 : ['pass', 'inconclusive', 'fail'].indexOf(verdict);
  const rename = ({ name }: Check): string => SUCCESSORS.get(name) ?? name;
  const gravestFirst = result.checks.toSorted((a, b) => rank(b) - rank(a));
  const kept = result.checks.filter((check) => gravestFirst.find((one) => rename(one) === rename(check)) === check);
  return {
    ...result,
    checks: kept.map((check) => ({ ...check, name: rename(check) })),
    outages: upgradeRecords(result, stored),
    drill: {
      ...drill,
      ...(stored.excused && { excused: kept.filter(({ name }) => stored.excused?.includes(name)).map(rename) }),
    },
  };
}

/** The drill's own rule could find that only the heal had ended the longest outage, where its record has no end. */
function upgradeRecords(result: RunResult, { unended, lastsUntilHeal }: StoredDrill): OutageSummary[] {
  if (!lastsUntilHeal || unended === 'for-good') return result.outages;
  const [longest] = listRecords(result, 'route').toSorted((a, b) => b.measuredMs - a.measuredMs);
  return result.outages.map((record) => (record === longest ? { ...record, end: 'endless' } : record));
}

/**
 * For a drill that lists no excused checks and cannot be judged again. If it was broken off, only its verdict tells
 * whether its checks stand.
 */
export function upgradeExcused(result: RunResult): RunResult {
  const { drill, verdict, checks } = result;
  if (drill?.brokenOff === undefined || drill.excused) return result;
  return { ...result, drill: { ...drill, excused: verdict === 'fail' ? [] : checks.map(({ name }) => name) } };
}
