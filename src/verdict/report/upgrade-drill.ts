import type { Check } from '../checks/result.js';
import type { RunResult } from '../explain/run-result.js';
import type { OutageSummary } from '../measure/outage/record.js';
import { listRecords } from '../explain/outage-end.js';
import { upgradeName } from '../../scenario/file/former-names.js';

/** What the run of an audit or a game day had beside its checks, up to 0.16.0. The last two ended with 0.15.0. */
interface StoredDrill {
  brokenOff?: string;
  errorCode?: string;
  /** The checks that failed only because the run was broken off. */
  excused?: string[];
  unended?: 'for-good' | 'cut-short';
  lastsUntilHeal?: boolean;
}

/** The checks that only drills had, and those that ask their questions now. */
const SUCCESSORS = new Map([
  ['takeover', 'leader'],
  ['writes-return', 'write-outage'],
  ['old-leader', 'rejoin'],
]);

/** Makes the stored result of a drill that of an ordinary run, under the name of its scenario. */
export function upgradeDrillResult({ drill, ...result }: RunResult & { drill?: StoredDrill }): RunResult {
  const scenario = result.tags.includes('audit') ? upgradeName(result.scenario) : result.scenario;
  if (!drill) return { ...result, scenario };
  const { brokenOff, errorCode: code = '', excused } = drill;
  // Without that list, only the verdict tells whether the checks of a run that was broken off stand.
  const isExcused = ({ name }: Check): boolean =>
    excused?.includes(name) ?? (brokenOff !== undefined && result.verdict !== 'fail');
  const checks = result.checks.map((check): Check => ({
    ...check,
    name: SUCCESSORS.get(check.name) ?? check.name,
    verdict: isExcused(check) ? 'inconclusive' : check.verdict,
  }));
  const rank = ({ verdict }: Check): number => ['pass', 'inconclusive', 'fail'].indexOf(verdict);
  const gravestFirst = checks.toSorted((a, b) => rank(b) - rank(a));
  return {
    ...result,
    scenario,
    checks: checks.filter((check) => gravestFirst.find(({ name }) => name === check.name) === check),
    outages: upgradeRecords(result, drill),
    ...(brokenOff !== undefined && { aborted: { cause: brokenOff, code } }),
  };
}

/** The drill's own rule could find that only the heal had ended the longest outage, where its record has no end. */
function upgradeRecords(result: RunResult, { unended, lastsUntilHeal }: StoredDrill): OutageSummary[] {
  if (!lastsUntilHeal || unended === 'for-good') return result.outages;
  const [longest] = listRecords(result, 'route').toSorted((a, b) => b.measuredMs - a.measuredMs);
  return result.outages.map((record) => (record === longest ? { ...record, end: 'endless' } : record));
}
