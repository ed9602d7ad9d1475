import { firstLine } from '../../core/errors.js';
import { formatDuration } from '../../core/units.js';
import { describeRepeats } from '../../run/jobs/repeats.js';
import { formatList } from '../../verdict/judge/checks/check.js';
import { duration, formatCount } from '../../verdict/report/format.js';
import type { CampaignResult, Cell } from './campaign.js';
import { listClientNames, viewClientLosses, viewClientOutages } from './client-comparison.js';
import { NO_CUT } from './comparable-rounds.js';
import { describeExtraOutages } from './extra-outages.js';
import { formatCounts, formatStatistic, hasFurtherOutages, listMedians, NO_LENGTH } from './format-measures.js';
import { findOutageLimitMs, foldLimits, type CampaignLimit } from './limits.js';
import { describeBusyMisses } from './load-delay.js';
import { describeLosses } from './lost-writes.js';
import { listSamples } from './measures.js';
import { describeRoutesDown } from './route-analysis.js';
import { describeLoad, findSettledLoad } from './settled-load.js';
import { summarize } from './stats/summary.js';

/** Its cells have the reasons for which rounds are left out. */
type Result = Omit<CampaignResult, 'headline' | 'details'>;

/** The one sentence that explains the verdict, and the others that a reader needs. */
export function summarizeCampaign(result: Result): Pick<CampaignResult, 'headline' | 'details'> {
  const { verdict, counts, comparison, analysis, cells, stoppedBy, baselineNotSaved } = result;
  const compared = comparison?.cells.find(({ outcome }) => outcome === comparison.outcome)?.summary;
  const neverBack = describeUnended(result);
  const [routesDown] = describeRoutesDown(analysis);
  const notSaved = baselineNotSaved !== undefined && `${baselineNotSaved}.`;
  const uncompared = describeUncompared(result);
  const [outage, clients] = [describeOutage(result), cells.flatMap(describeClients)];
  const { sentence: missed, isPredictionOnly } = describeMiss(result);
  const hasMissedOutage = foldLimits(cells).some((one) => one.check === 'write-outage' && one.verdict === 'fail');
  const regression = comparison?.outcome === 'regression' && compared;
  const ended = stoppedBy ?? cells.flatMap(({ rounds }) => rounds).find((round) => round.verdict === 'error')?.cause;
  const openMisses = cells.flatMap((cell) => describeBusyMisses(cell, 'inconclusive'));
  const leading = {
    error: [`The campaign had an error: ${firstLine(ended ?? '').replace(/\.?$/, '.')}`],
    fail: [(counts.neverBack > 0 || hasMissedOutage) && neverBack, isPredictionOnly && regression, missed, regression],
    inconclusive: [
      notSaved,
      uncompared,
      comparison?.outcome === 'inconclusive' && compared,
      describeOpenRounds(result, openMisses[0]),
    ],
    pass: [routesDown, compared, cells.length === 1 && clients[0]],
  }[verdict];
  const headline = leading.find(Boolean) || outage;
  const load = findSettledLoad(result);
  const details = [
    neverBack,
    routesDown,
    notSaved,
    uncompared,
    ...clients,
    outage,
    ...describeFurtherOutages(result),
    ...cells.flatMap(describeExtraOutages),
    ...openMisses,
    ...cells.flatMap((cell) => describeBusyMisses(cell, 'pass')),
    `${formatCounts(counts)}.`,
    load !== undefined && `The load was ${describeLoad(load)}.`,
    ...describeRepeats(cells.flatMap(({ rounds }) => rounds)),
  ];
  return { headline, details: details.filter((text) => text && text !== headline).join(' ') };
}

function describeUnended({ counts: { neverBack, unended = 0, done } }: Result): string | false {
  if (unended > neverBack)
    return `Writes did not come back by themselves in ${unended} of ${formatCount(done, 'round')}.`;
  return neverBack > 0 && `Writes never came back in ${formatCount(neverBack, 'round')}.`;
}

/** Why rounds failed. `isPredictionOnly`: they missed nothing but the outage that the settings predict. */
function describeMiss({ cells, counts }: Result): { sentence: string | false; isPredictionOnly: boolean } {
  const missed = foldLimits(cells).filter(({ verdict }) => verdict === 'fail');
  const limitMs = findOutageLimitMs(cells);
  const describe = ({ check, cell, expected, worst, rounds, of }: CampaignLimit): string => {
    const where = `in ${rounds} of ${formatCount(of, 'round')}${cell && ` with ${cell}`}`;
    const own = cells.find(({ name }) => name === cell)?.rounds.filter(({ verdict }) => verdict === 'fail') ?? [];
    const longestMs = Math.max(...own.map(({ writeOutageMs }) => writeOutageMs ?? 0));
    if (check === 'write-outage' && limitMs !== undefined && longestMs > limitMs)
      return `writes were down for up to ${duration(longestMs)}, above the limit of ${formatDuration(limitMs)} ${where}`;
    if (check === 'configuration') {
      const limits = own.flatMap(
        ({ advice }) => advice?.mistakes?.flatMap(({ mistake }) => mistake?.rulesOut ?? []) ?? [],
      );
      return `your configuration rules out ${formatList([...new Set(limits)]) || 'a pass'}`;
    }
    if (check === 'lost-writes') return `more writes were lost than allowed ${where}`;
    return `the check ${check} failed ${where} (expected ${expected}, measured ${worst})`;
  };
  const [outage, other] = [true, false].map((is) => missed.find(({ check }) => (check === 'write-outage') === is));
  const clauses = [outage, other].flatMap((limit) => (limit ? describe(limit) : []));
  const text = clauses.join(', and ') || `${counts.fail} of ${formatCount(counts.done, 'round')} failed`;
  return {
    sentence: counts.fail > 0 && `${text.charAt(0).toUpperCase()}${text.slice(1)}.`,
    isPredictionOnly: outage !== undefined && other === undefined && limitMs === undefined,
  };
}

function describeOpenRounds({ counts: { asked, done, inconclusive }, state }: Result, miss?: string): string | false {
  if (state === 'running') return false;
  if (done < asked || state === 'interrupted')
    return `The campaign stopped early, after ${done} of ${formatCount(asked, 'round')}.`;
  if (miss !== undefined) return miss;
  return inconclusive > 0 && `${inconclusive} of ${formatCount(asked, 'round')} could not be decided.`;
}

function describeUncompared({ analysis, effects }: Result): string | false {
  if (effects.every(({ isDifferent }) => isDifferent !== null)) return false;
  const empty = analysis.filter(({ counts }) => counts.counted === 0).map(({ cell }) => cell);
  const isSome = empty.length > 0 && empty.length < analysis.length;
  if (effects.some(({ changes, measure, isDifferent }) => isDifferent === null && changes[measure]?.hasLowerBounds))
    return `The comparison has no answer: ${NO_LENGTH}.`;
  const why = isSome ? `no round of ${formatList(empty)} counts` : 'it needs more rounds';
  return `The comparison has no answer: ${why}.`;
}

/** The service or driver with the longest outage, and any that lost writes. The table of clients has all. */
function describeClients(cell: Cell): string[] {
  const clients = listClientNames({ cells: [cell] }).map((name) => {
    const outages = summarize(listSamples(viewClientOutages(cell, name), 'writeOutage'));
    const lossy = viewClientLosses(cell, name);
    const lost = lossy.rounds.some(({ lostWrites }) => lostWrites > 0)
      ? `, and lost writes (${describeLosses(lossy)})`
      : '';
    const stuck = cell.rounds.filter((round) =>
      round.clients?.some((one) => one.name === name && one.state !== 'recovered' && one.state !== 'unknown'),
    ).length;
    const medianMs = stuck > 0 ? Number.MAX_VALUE : (outages?.p50Ms ?? -1);
    const outage =
      stuck > 0
        ? `did not recover in ${stuck} of ${formatCount(cell.rounds.length, 'round')}`
        : `was down for ${formatStatistic(outages, 'p50Ms')} in the median and ${formatStatistic(outages, 'maxMs')} ${outages?.lowerBounds ? 'in the worst round' : 'at most'}`;
    return { medianMs, lost, text: `${cell.name ? `With ${cell.name}, the` : 'The'} client ${name} ${outage}${lost}.` };
  });
  return clients
    .filter(({ medianMs }) => medianMs >= 0)
    .sort((a, b) => b.medianMs - a.medianMs)
    .filter(({ lost }, index) => index === 0 || lost !== '')
    .map(({ text }) => text);
}

function describeFurtherOutages({ analysis }: Result): string[] {
  if (!hasFurtherOutages(analysis)) return [];
  const medians = listMedians(analysis, 'downtime');
  const ends = new Set([Math.min(...medians), Math.max(...medians)].map((ms) => duration(ms)));
  return [`Rounds had further outages: ${[...ends].join(' to ')} in all.`];
}

/** The median of the only cell, or the range of the medians. Cells are ranked only if a setting made a difference. */
function describeOutage({ analysis, effects, cells, verdict }: Result): string {
  const outages = analysis.flatMap(({ cell, distributions }) => {
    const outage = distributions.find(({ measure }) => measure === 'writeOutage' || measure === 'harmlessCut');
    return outage ? [{ cell, outage }] : [];
  });
  const ordered = outages.toSorted((a, b) => a.outage.p50Ms - b.outage.p50Ms);
  const [best, worst] = [ordered[0], ordered.at(-1)];
  if (!best || !worst) {
    const lacksCuts = cells.some(({ rounds }) => rounds.some(({ leftOut }) => leftOut === NO_CUT));
    return `No round measured a ${lacksCuts ? 'harmless cut' : 'write outage'}.`;
  }
  const { measure, minMs, maxMs, n, lowerBounds } = best.outage;
  const isCut = measure === 'harmlessCut';
  if (ordered.length === analysis.length && ordered.every(({ outage }) => outage.maxMs === 0))
    return isCut ? 'No cut was harmless.' : 'Writes were never down.';
  const what = isCut ? 'The longest harmless cut was' : 'Writes were down for';
  if (analysis.length === 1) {
    const limitMs = findOutageLimitMs(cells);
    const isWithin = verdict === 'pass' && !lowerBounds && limitMs !== undefined && maxMs <= limitMs;
    const extreme = isCut
      ? `at least ${duration(minMs)}`
      : lowerBounds
        ? `at least ${duration(maxMs)} in the worst`
        : `at most ${duration(maxMs)}`;
    const spread = n > 1 ? ` in the median of ${n} rounds, and ${extreme}` : '';
    return `${what} ${formatStatistic(best.outage, 'p50Ms')}${spread}${isWithin ? `, within the limit of ${formatDuration(limitMs)}` : ''}.`;
  }
  const describe = ({ cell, outage }: typeof best) => `${formatStatistic(outage, 'p50Ms')} with ${cell}`;
  if (best === worst) return `${what} ${describe(best)}, in the median.`;
  if (effects.some(({ isDifferent }) => isDifferent))
    return `${what} ${describe(best)} and ${describe(worst)}, in the median.`;
  const medians = [...new Set([best, worst].map(({ outage }) => formatStatistic(outage, 'p50Ms')))].join(' to ');
  const isCompared = effects.length > 0 && effects.every(({ isDifferent }) => isDifferent === false);
  return `${what} ${medians} in the median${isCompared ? ', and no difference between the settings was found' : ''}.`;
}
