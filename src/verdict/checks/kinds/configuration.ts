import { formatBound, plural } from '../../../core/units.js';
import type { FileDoubt, FileWarning } from '../../../scenario/file/files-say.js';
import type { Analysis } from '../../measure/analysis.js';
import { describeMistake } from '../mistakes.js';
import { spansHeal } from '../../measure/outage/endless.js';
import { findWorstCase } from '../../measure/outage/summaries.js';
import { findLongestDowntime } from '../../measure/outage/downtime.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { summarizeOutage } from '../../measure/outage/record.js';

const EXPECTED = 'no setting that rules out a pass';

/** Whether the user's files rule out what the run has shown, or have a part that the test cluster could not run. */
export const configuration = defineCheck({
  name: 'configuration',
  label: 'configuration',
  failureSummary: 'your configuration rules out a pass',
  // What was measured comes first. Its cause then names the same line.
  rank: 900,
  tags: ['told-apart'],
  machineCanExplain: false,
  askedBy: [],
  judge: (analysis) => {
    const { filesSay } = analysis.scenario;
    if (!filesSay) return null;
    const ruling = findRuling(analysis);
    if (ruling) {
      const measured = `${ruling.at ?? 'your configuration'} rules out ${nameObjective(ruling, analysis.scenario)}`;
      return fail(EXPECTED, measured, describeMistake(ruling), []);
    }
    const doubts = filesSay.doubts.filter((doubt) => canTurnPass(doubt, analysis));
    if (doubts.length > 0) {
      const reason = [...doubts.map((one) => one.reason), ...new Set(doubts.map(({ step }) => step))].join(' ');
      return inconclusive(EXPECTED, plural(doubts.length, 'open question'), reason);
    }
    const unshown = filesSay.warnings.find(({ isForecast }) => isForecast);
    if (!unshown) return pass(EXPECTED, 'none');
    const reason = `Your configuration predicts an outage that this run has not shown. ${describeMistake(unshown)}`;
    return inconclusive(EXPECTED, 'an outage is predicted', reason);
  },
});

export function findRuling(analysis: Analysis): FileWarning | undefined {
  return listRulings(analysis)[0];
}

/** Returns the warnings by which the files miss a limit. A forecast counts once the run has shown its outage. */
export function listRulings(analysis: Analysis): FileWarning[] {
  const { warnings = [] } = analysis.scenario.filesSay ?? {};
  const lastsUntilHeal = warnings.length > 0 && analysis.outage.all.some((one) => spansHeal(one, analysis));
  return warnings.filter(({ rulesOut, isForecast }) => rulesOut ?? (isForecast && lastsUntilHeal));
}

export function nameObjective({ rulesOut = 'rto' }: FileWarning, scenario: Analysis['scenario']): string {
  const { rtoMs, rpoMs = 0 } = scenario.userOptions ?? {};
  if (rulesOut === 'rpo') return `an RPO of ${rpoMs === 0 ? 0 : formatBound(rpoMs)}`;
  if (rulesOut !== 'rto') return 'that there is always one primary';
  return rtoMs === undefined ? 'that writes always come back' : `an RTO of ${formatBound(rtoMs)}`;
}

/** Whether pg_rewind has repaired the old leader each time, and no node was copied anew since the first fault. */
function wasOnlyRewound({ rejoin, facts, injections }: Analysis): boolean {
  const isAfterFault = ({ t }: { t: number }): boolean => injections.some(({ beganMs }) => t >= beganMs);
  const copies = [
    ...facts.logs.filter(({ tag }) => tag === 'basebackup-start'),
    ...facts.members.filter(({ state }) => state === 'creating replica'),
  ];
  return [rejoin, ...rejoin.later].every(({ means }) => means === 'rewind') && !copies.some(isAfterFault);
}

export function canTurnPass({ affects, addsMs, unlessRewound }: FileDoubt, analysis: Analysis): boolean {
  if (unlessRewound && wasOnlyRewound(analysis)) return false;
  if (addsMs === undefined) return affects.length > 0;
  const [worst] = analysis.routeOutages[0].records.slice(0, 1).map((record) => summarizeOutage(record));
  const outageMs = findWorstCase(worst)?.outageMs ?? findLongestDowntime(analysis)?.downMs ?? 0;
  return outageMs + addsMs > (analysis.scenario.userOptions?.rtoMs ?? Infinity);
}
