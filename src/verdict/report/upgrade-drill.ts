import type { Check } from '../checks/result.js';
import type { DrillSummary } from '../explain/drill-summary.js';
import type { RunResult } from '../explain/run-result.js';
import { recordWait, summarizeOutage, type EndKind, type OutageSummary } from '../measure/outage/record.js';
import { findLoadRoute, listRecords } from '../explain/outage-end.js';

/** What a drill said of its outage up to 0.15.0. */
interface StoredDrill extends DrillSummary {
  downtime?: { ms: number };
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

function upgradeRecords(result: RunResult, { downtime, unended, lastsUntilHeal }: StoredDrill): OutageSummary[] {
  if (!downtime) return result.outages;
  const [own] = listRecords(result, 'route').toSorted((a, b) => b.measuredMs - a.measuredMs);
  const fromMs = result.timings.writeOutage?.fromMs ?? 0;
  const wait = recordWait(findLoadRoute(result) ?? 'load', { fromMs, toMs: fromMs + downtime.ms }, []);
  // Before 0.14.0, a run had no records.
  const record = own ?? { ...summarizeOutage(wait), kind: 'route' as const };
  const isEndless = lastsUntilHeal && unended !== 'for-good';
  const end: EndKind | undefined = isEndless
    ? 'endless'
    : (record.end ?? (unended === 'cut-short' ? unended : undefined));
  const upgraded = { ...record, ...(end && { end }) };
  return [upgraded, ...result.outages.filter((one) => one !== own)];
}
