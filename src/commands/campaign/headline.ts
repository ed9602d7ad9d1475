import { firstLine } from '../../core/errors.js';
import { formatBound, plural } from '../../core/units.js';
import { describeRepeats } from '../../run/jobs/repeats.js';
import { capitalize, formatList, sentence } from '../../core/words.js';
import { duration } from '../../verdict/report/format.js';
import type { CampaignResult, Cell, Comparison, ComparisonOutcome, Effect } from './campaign.js';
import { listClientNames, viewClientLosses, viewClientOutages } from './client-comparison.js';
import { NO_CUT } from './comparable-rounds.js';
import { describeExtraOutages } from './extra-outages.js';
import {
  describeSpread,
  formatCounts,
  formatStatistic,
  hasFurtherOutages,
  listMedians,
  NO_LENGTH,
} from './format-measures.js';
import { findOutageLimitMs, foldLimits, type CampaignLimit } from './limits.js';
import { describeLightRounds, hasBackground } from './light-rounds.js';
import { describeBusyMisses } from './load-delay.js';
import { describeLosses } from './lost-writes.js';
import { listSamples } from './measures.js';
import { describeRoutesDown } from './route-analysis.js';
import { describeLoad, findSettledLoad } from './settled-load.js';
import { summarize } from './stats/summary.js';
import { formatLength } from '../../verdict/report/lower-bounds.js';
import { nameCheck } from '../../verdict/checks/index.js';
import { nameCell, quoteCell } from './names.js';
import { describeMedians, describeNewRisks } from './comparison-heading.js';
import { describeFailedOutage } from './failed-outage.js';
import { excludesZero } from './stats/quantile.js';
import { nameUndecided } from './undecided.js';
import { lacksCluster } from './round.js';
import { describeNoCluster } from '../../history/no-cluster.js';

/** Its cells have the reasons for which rounds are left out. */
type Result = Omit<CampaignResult, 'headline' | 'details'>;

/** What a headline has told, so that the rows below it do not repeat it. */
export interface Told {
  outage?: boolean;
  limit?: boolean;
  /** The baseline's median. */
  baseline?: boolean;
  /** The summary of the comparison with the baseline. */
  comparison?: boolean;
}

interface Headline {
  text: string | false | undefined;
  told?: Told;
}

export interface Summary extends Pick<CampaignResult, 'headline' | 'details'> {
  told: Told;
  /** Those sentences of `details` that tell of something unusual, without the count of the rounds. */
  notes: string[];
}

/** The sentence that explains the verdict, and the others that a reader needs. */
export function summarizeCampaign(result: Result): Summary {
  const { counts, analysis, cells, baselineNotSaved } = result;
  const { text: headline, told = {} }: ReturnType<typeof chooseHeadline> =
    result.retraction === undefined ? chooseHeadline(result) : { text: `Repeat this campaign. ${result.retraction}` };
  const load = findSettledLoad(result);
  const notes = [
    describeUnended(result),
    ...describeRoutesDown(analysis),
    baselineNotSaved !== undefined && `${baselineNotSaved}.`,
    describeUncompared(result),
    ...cells.flatMap(describeClients),
    ...describeFurtherOutages(result),
    ...cells.flatMap(describeExtraOutages),
    ...cells.flatMap((cell) => describeBusyMisses(cell, 'inconclusive')),
    ...cells.flatMap((cell) => describeBusyMisses(cell, 'pass')),
    load !== undefined && `${hasBackground(result) ? 'The test writes were' : 'The load was'} ${describeLoad(load)}.`,
    ...describeRepeats(cells.flatMap(({ rounds }) => rounds)),
  ].flatMap((text) => (text && text !== headline ? text : []));
  const tally = `${formatCounts(counts)}.`;
  const details = [!told.outage && describeOutage(result).text, ...notes, tally].filter(
    (text) => text && text !== headline,
  );
  const text = [headline, describeNewRisks([result])].filter(Boolean).join(' ');
  return { headline: text, told, details: details.join(' '), notes };
}

function chooseHeadline(result: Result): Headline {
  const { verdict, counts, comparison, analysis, cells, stoppedBy, baselineNotSaved } = result;
  const plain = (text: Headline['text']): Headline => ({ text });
  const compared = (outcome: ComparisonOutcome): Headline =>
    comparison?.outcome === outcome ? describeBaseline(result, comparison) : plain(false);
  const { headline: missed, isPredictionOnly, hasMissedOutage } = describeMiss(result);
  const ended = stoppedBy ?? cells.flatMap(({ rounds }) => rounds).find((round) => round.verdict === 'error')?.cause;
  const early = describeEarlyEnd(result, ended);
  if (early !== undefined) return plain(early);
  const effects = describeEffects(result.effects);
  const open = describeOpenRounds(result);
  const leading = {
    error: [plain(`The campaign had an error: ${firstLine(ended ?? '').replace(/\.?$/, '.')}`)],
    fail: [
      plain((counts.neverBack > 0 || hasMissedOutage) && describeUnended(result)),
      isPredictionOnly ? compared('regression') : plain(false),
      // Who compares two configurations against a limit wants the gain as well.
      missed.text && effects.text ? { ...effects, text: `${missed.text} ${effects.text}` } : missed,
      compared('regression'),
    ],
    inconclusive: [
      plain(describeLightRounds(result)),
      plain(baselineNotSaved !== undefined && `${baselineNotSaved}.`),
      plain(describeUncompared(result)),
      compared('inconclusive'),
      open && effects.text ? { ...effects, text: `${open} ${effects.text}` } : plain(open),
    ],
    pass: [
      plain(describeRoutesDown(analysis)[0]),
      compared('none'),
      plain(cells.length === 1 && cells.flatMap(describeClients)[0]),
      effects,
    ],
  }[verdict];
  return leading.find(({ text }) => text) ?? describeOutage(result);
}

/** Both medians, if the outage of the only configuration has decided the comparison. */
function describeBaseline({ analysis }: Result, { cells, outcome }: Comparison): Headline {
  const cell = cells.find((one) => one.outcome === outcome);
  const measure = cell?.medians?.measure ?? cell?.measure;
  const now = cell?.medians?.after ?? analysis[0]?.distributions.find((one) => one.measure === measure);
  const shift = cell?.changes[cell.measure];
  if (
    cell?.outageOutcome !== outcome ||
    !now ||
    analysis.length > 1 ||
    cell.roundsToConfirm ||
    shift?.interval.low == null
  )
    return { text: cell?.summary, told: { comparison: true } };
  if (outcome === 'inconclusive' && shift.hasLowerBounds) return { text: cell.summary };
  const lead = { none: 'No regression', regression: 'Regression', inconclusive: 'More rounds are needed' }[outcome];
  const what = cell.measure === 'harmlessCut' ? 'the longest harmless cut was' : 'writes were down for';
  const length = `${formatStatistic(now, 'p50Ms')}${measure === 'downtime' ? ' in all' : ''}`;
  const before = cell.medians
    ? formatStatistic(cell.medians.before, 'p50Ms')
    : formatLength(cell.baselineP50Ms, cell.lowerBounds?.includes('baselineP50Ms'));
  const text = `${lead}: ${what} ${length}, ${excludesZero(shift.interval) ? 'instead of' : 'against'} ${before} in the baseline.`;
  return { text, told: { outage: true, baseline: true } };
}

/** The rows below the headline have the other effects. */
const MOST_TOLD = 2;

/** From what to what each other value leads. The differences that were found come first. */
function describeEffects(all: readonly Effect[]): Headline {
  if (all.length > MOST_TOLD && all.every(({ isDifferent }) => isDifferent === false))
    return { text: 'No difference between the configurations was found.' };
  const effects = all.toSorted((a, b) => Number(b.isDifferent) - Number(a.isDifferent)).slice(0, MOST_TOLD);
  const alike = Map.groupBy(
    effects,
    ({ setting, isDifferent, medians }) => `${setting} ${isDifferent} ${medians.measure}`,
  );
  const text = [...alike.values()].map(describeMedians).join(' ');
  return { text: all.every(({ isDifferent }) => isDifferent !== null) && text, told: { outage: true } };
}

/** The heading of a campaign whose cluster did not form, or in which no round came to its fault. */
function describeEarlyEnd({ cells }: Result, error: string | null | undefined): string | undefined {
  const unformed = cells.find((cell) => lacksCluster({ cells: [cell] }));
  if (unformed) {
    const { endedEarly, verdict } = unformed.rounds.at(-1) ?? {};
    const which = cells.length > 1 ? `with ${quoteCell(unformed)}, ` : '';
    return sentence(which + describeNoCluster(endedEarly === 'no-route', verdict === 'fail'));
  }
  const rounds = cells.flatMap((cell) => cell.rounds);
  if (rounds.length === 0 || rounds.some(({ endedEarly }) => !endedEarly)) return undefined;
  const why = firstLine(error ?? rounds.at(-1)?.cause ?? '').replace(/\.?$/, '.');
  return `The campaign ended before its first fault: ${why}`;
}

function describeUnended({ counts: { neverBack, unended = 0, done } }: Result): string | false {
  if (unended > neverBack) return `Writes did not come back by themselves in ${unended} of ${plural(done, 'round')}.`;
  return neverBack > 0 && `Writes never came back in ${plural(neverBack, 'round')}.`;
}

/** Why rounds failed. `isPredictionOnly`: they missed nothing but the outage that the settings predict. */
function describeMiss(result: Result): { headline: Headline; isPredictionOnly: boolean; hasMissedOutage: boolean } {
  const { cells, counts } = result;
  const missed = foldLimits(cells).filter(({ verdict }) => verdict === 'fail');
  const limitMs = findOutageLimitMs(cells);
  const describe = ({ check, cell, rounds, of, worst, expected }: CampaignLimit): string => {
    const where = `in ${rounds} of ${plural(of, 'round')}${cell && ` with ${quoteCell({ name: cell })}`}`;
    const figures = `(${worst}${expected === worst ? '' : `; expected ${expected}`})`;
    if (check === 'write-outage') {
      const failed = limitMs !== undefined && describeFailedOutage(cells.filter(({ name }) => name === cell));
      return failed
        ? `writes were down for too long ${where}: ${failed}, against a limit of ${formatBound(limitMs)}`
        : `the write outage was not as expected ${where} (${worst})`;
    }
    if (check === 'configuration') {
      const own = cells.find(({ name }) => name === cell)?.rounds ?? [];
      const limits = own.flatMap(
        ({ advice }) => advice?.mistakes?.flatMap(({ mistake }) => mistake?.rulesOut ?? []) ?? [],
      );
      return `your configuration rules out ${formatList(limits) || 'a pass'}`;
    }
    if (check === 'lost-writes') return `more writes were lost than allowed ${where} ${figures}`;
    return `the check ${nameCheck(check)} failed ${where} ${figures}`;
  };
  const [outage, other] = [true, false].map((is) => missed.find(({ check }) => (check === 'write-outage') === is));
  const kinds = {
    hasMissedOutage: outage !== undefined,
    isPredictionOnly: !!outage && !other && limitMs === undefined,
  };
  if (counts.fail === 0) return { ...kinds, headline: { text: false } };
  const toSentence = (text: string): string => `${capitalize(text)}.`;
  const measured = describeOutage(result);
  // As in a run's result, the outage beside its limit says it all. What the files rule out is its cause.
  if (outage && measured.told?.limit) {
    const more = other && other.check !== 'configuration' ? ` ${toSentence(describe(other))}` : '';
    return { ...kinds, headline: { ...measured, text: `${measured.text}${more}` } };
  }
  const clauses = [outage, other].flatMap((limit) => (limit ? describe(limit) : []));
  const text = clauses.join(', and ') || `${counts.fail} of ${plural(counts.done, 'round')} failed`;
  return { ...kinds, headline: { text: toSentence(text) } };
}

function describeOpenRounds({ counts: { asked, done, inconclusive }, state }: Result): string | false {
  if (state === 'running') return false;
  if (done < asked || state === 'interrupted')
    return `The campaign stopped early, after ${done} of ${plural(asked, 'round')}.`;
  return inconclusive > 0 && `${inconclusive} of ${plural(asked, 'round')} could not be decided.`;
}

function describeUncompared({ analysis, effects, cells }: Result): string | false {
  const noAnswer = effects.find((effect) => effect.noAnswer)?.noAnswer;
  if (!noAnswer) return false;
  const empty = cells.filter((_, index) => analysis[index]?.counts.counted === 0).map(nameCell);
  const isSome = empty.length > 0 && empty.length < analysis.length;
  const why = {
    unended: `: ${NO_LENGTH}`,
    'undecided-round': `, because ${nameUndecided(cells)} could not be decided`,
    'too-few-rounds': isSome ? `: no round of ${formatList(empty)} counts` : ': it needs more rounds',
  };
  return `The comparison has no answer${why[noAnswer]}.`;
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
        ? `did not recover in ${stuck} of ${plural(cell.rounds.length, 'round')}`
        : `was down for ${formatStatistic(outages, 'p50Ms')} in the median and ${formatStatistic(outages, 'maxMs')} ${outages?.lowerBounds ? 'in the worst round' : 'at most'}`;
    return {
      medianMs,
      lost,
      text: `${cell.name ? `With ${nameCell(cell)}, the` : 'The'} client ${name} ${outage}${lost}.`,
    };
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

/** The median and the range of the only configuration beside its limit, or the median of each. */
function describeOutage({ analysis, cells, userOptions }: Result): Headline {
  const outages = analysis.flatMap(({ cell, distributions }) => {
    const outage = distributions.find(({ measure }) => measure === 'writeOutage' || measure === 'harmlessCut');
    return outage ? [{ cell, outage }] : [];
  });
  const [first] = outages;
  if (!first) {
    const lacksCuts = cells.some(({ rounds }) => rounds.some(({ leftOut }) => leftOut === NO_CUT));
    return { text: `No round measured a ${lacksCuts ? 'harmless cut' : 'write outage'}.` };
  }
  const isCut = first.outage.measure === 'harmlessCut';
  if (outages.length === analysis.length && outages.every(({ outage }) => outage.maxMs === 0))
    return { text: isCut ? 'No cut was harmless.' : 'Writes were never down.', told: { outage: true } };
  const what = isCut ? 'The longest harmless cut was' : 'Writes were down for';
  if (analysis.length > 1) {
    const each = outages.map(
      ({ cell, outage }) => `${formatStatistic(outage, 'p50Ms')} with ${quoteCell({ name: cell })}`,
    );
    return { text: `${what} ${formatList(each)}, in the median.` };
  }
  const limitMs = isCut ? undefined : findOutageLimitMs(cells);
  const whose = limitMs === userOptions?.rtoMs ? 'Your' : "The scenario's";
  const limit = limitMs === undefined ? '' : ` ${whose} limit is ${formatBound(limitMs)}.`;
  // The range has the figure that failed, unless that is a worst case or a sum.
  const failed = limitMs !== undefined && first.outage.maxMs <= limitMs && describeFailedOutage(cells);
  const spread = `${describeSpread(first.outage)}${failed ? `, and ${failed}` : ''}`;
  return { text: `${what} ${spread}.${limit}`, told: { outage: true, limit: limit !== '' } };
}
