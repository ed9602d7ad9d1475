import { formatBound, formatDuration, plural } from '../../core/units.js';
import { formatList, sentence } from '../../core/words.js';
import type { Finding } from '../../scenario/file/configuration-record.js';
import { nameCheck } from '../../verdict/checks/index.js';
import type { CheckVerdict, Verdict } from '../../verdict/checks/result.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { formatPlaces } from '../../verdict/report/changed-configuration.js';
import type { Measurement, Row } from '../../verdict/report/document/model.js';
import type { Screen } from '../../verdict/report/document/terminal.js';
import { renderJUnit, type Case } from '../../verdict/report/junit.js';
import type { ResultContext } from '../../verdict/report/result/context.js';
import { copyable, onScreen } from '../../verdict/report/result/lines.js';
import { drawResult, formatDrawn, type DrawnResult } from '../../verdict/report/result/result.js';
import { drawDeltas } from '../campaign/report/delta-rows.js';
import type { WorstOutage } from './compare.js';
import { describeUnversioned, listSevereRisks, type ChangeResult, type JudgedFailure } from './result.js';

/** A change with the runs of its new side, in the order of its failures. A run may have been removed since. */
export interface ShownChange {
  change: ChangeResult;
  runs: readonly ({ result: RunResult; context: ResultContext } | undefined)[];
  /** The path of its page, as the reader would type it. */
  report: string;
}

export interface Part extends DrawnResult {
  verdict: Verdict;
  subject: string;
}

export function formatChange(shown: ShownChange, screen: Screen): string {
  // The verdict of several failures comes last, where it stays in sight.
  const parts = [...drawMisses(shown), drawAnswer(shown)];
  return `${parts.map((part) => formatPart(part, screen).trimEnd()).join('\n\n')}\n`;
}

const OUTCOMES: Readonly<Record<Verdict, Case['outcome']>> = {
  pass: 'passed',
  fail: 'failure',
  error: 'error',
  inconclusive: 'skipped',
  skipped: 'skipped',
};

/** A case for the verdict, and one for each of several failures. A run's failed check need not fail the change. */
export function renderChangeJUnit(shown: ShownChange): string {
  const { change } = shown;
  const several = hasOneFailure(change) ? [] : change.failures.map((_, index) => drawFailure(shown, index));
  const cases = [drawAnswer(shown), ...several].map((part): Case => {
    const body = formatPart(part, { width: 80, color: false });
    return { name: part.subject, outcome: OUTCOMES[part.verdict], message: part.headline, body };
  });
  const unrun = change.unrun.map((name): Case => ({ name, outcome: 'skipped', message: 'It has not run.', body: '' }));
  return renderJUnit([], [], { name: `against ${change.against}`, cases: [...cases, ...unrun], stamp: change });
}

function formatPart(part: Part, screen: Screen): string {
  return formatDrawn({ verdict: part.verdict, scenario: part.subject }, part, screen);
}

function hasOneFailure({ failures, unrun }: ChangeResult): boolean {
  return failures.length === 1 && unrun.length === 0;
}

/** The verdict on the change, as every form begins. */
export function drawAnswer(shown: ShownChange): Part {
  const { change, report } = shown;
  const { subject, headline, measurements, rows } = hasOneFailure(change) ? drawFailure(shown, 0) : drawSeveral(change);
  const risks = listSevereRisks(change);
  const error = change.error && sentence(`The runs ended early: ${change.error}`);
  return {
    verdict: change.verdict,
    subject,
    headline: [describeRisks(risks), headline, error].filter(Boolean).join(' '),
    measurements: [...risks.map(measureRisk), ...measurements],
    rows: [...listChangeRows(change), ...rows, ['Report', onScreen(copyable(report))]],
  };
}

/** Each of several failures that has not passed. */
export function drawMisses(shown: ShownChange): Part[] {
  const failures = hasOneFailure(shown.change) ? [] : shown.change.failures;
  return failures.flatMap(({ verdict }, index) => (verdict === 'pass' ? [] : drawFailure(shown, index)));
}

function describeRisks(risks: readonly Finding[]): string {
  const titles = [...new Set(risks.flatMap(({ title, isAccepted }) => (isAccepted ? [] : title)))];
  if (titles.length === 0) return '';
  const count = titles.length === 1 ? 'a risk' : plural(titles.length, 'risk');
  return [`The change adds ${count} that you have not accepted`, ...titles].map((text) => `${text}.`).join(' ');
}

function measureRisk({ rule, at, isAccepted }: Finding): Measurement {
  const text = `${rule}${isAccepted ? ', accepted' : formatPlaces(at)}`;
  return { name: 'new risk', verdict: isAccepted ? 'pass' : 'fail', text };
}

function drawSeveral(change: ChangeResult): Omit<Part, 'verdict'> {
  const { against, failures } = change;
  const measurements = failures.map((failure): Measurement => {
    const text = describeFigures(failure, against);
    return { name: failure.scenario, verdict: toMark(failure.verdict), text, limit: describeLimit(failure) };
  });
  return { subject: `against ${against}`, headline: summarize(change), measurements, rows: [] };
}

function summarize({ failures, unrun, against, isUntouched }: ChangeResult): string {
  if (isUntouched) return 'Nothing has changed that reaches the cluster, so no failure was run.';
  const name = (verdicts: readonly Verdict[]): string =>
    formatList(failures.flatMap(({ scenario, verdict }) => (verdicts.includes(verdict) ? scenario : [])));
  const [failed, open] = [name(['fail']), name(['inconclusive', 'skipped', 'error'])];
  const all = plural(failures.length, 'failure');
  const isCompared = failures.every(({ before }) => before);
  const passed = isCompared ? `None of ${all} is worse than on ${against}.` : `The limits hold in ${all}.`;
  const sentences = [
    failed && `The change fails ${failed}.`,
    open && `There is no verdict on ${open}.`,
    unrun.length > 0 && `${plural(unrun.length, 'scenario')} did not run.`,
  ];
  return sentences.filter(Boolean).join(' ') || passed;
}

function drawFailure({ change, runs }: ShownChange, index: number): Part {
  const [failure, run] = [change.failures[index], runs[index]];
  if (!failure) throw new RangeError(`no failure ${index}`);
  const { against } = change;
  const { scenario, verdict, outcome, inherited, added, isCutShort } = failure;
  const hasHeading = inherited.length + added.length === 0 && (outcome === 'unknown' || run?.result.verdict !== 'pass');
  const own = run && drawResult(run.result, { ...run.context, report: undefined, lacksHeading: !hasHeading });
  const sentences = [
    ...added.slice(0, 1).map((reason) => sentence(`This fails only with the change: ${reason}`)),
    (outcome !== 'unknown' || !own) && `Writes are ${describeFigures(failure, against)}.`,
    outcome === 'unclear' && 'The machine was too busy to tell whether that is the change.',
    inherited.length > 0 && `It fails ${formatList(inherited.map(nameCheck))}, as it does on ${against}.`,
    hasHeading && own?.headline,
    isCutShort && `The run on ${against} was not finished.`,
  ];
  const measurements = [...measureDifference(failure, against), ...(own?.measurements ?? [])];
  const rows: Row[] = [
    ['New failure', added.length > 1 && added.map((reason) => sentence(reason))],
    ['Base', failure.whyNoBase && `${failure.whyNoBase} So the two sides were not compared.`],
    ...(own?.rows ?? []),
  ];
  return { verdict, subject: scenario, headline: sentences.filter(Boolean).join(' '), measurements, rows };
}

function listChangeRows(change: ChangeResult): Row[] {
  const { against, mergeBase, whyNoBase, unversioned, leftOut, failures, commands, answersFile } = change;
  const measured = failures.flatMap(({ scenario, now }) => (now ? scenario : []));
  const names = [...new Set(leftOut.map(({ name, at }) => `${name}${formatPlaces(at)}`.trim()))];
  const open = new Set(listSevereRisks(change).flatMap(({ rule, isAccepted }) => (isAccepted ? [] : rule)));
  const answers = [...open].map((rule) => `${rule}: <your reason>`).join('\n');
  const ofBase = [
    mergeBase && `The commit ${mergeBase.slice(0, 10)}, at which the change left ${against}.`,
    whyNoBase
      ? [whyNoBase, 'So your limits alone judge the runs.']
      : unversioned.length > 0 && `${describeUnversioned(unversioned, against)} So no run was skipped.`,
  ];
  return [
    ['Base', ofBase],
    ...drawDeltas([{ ...change, name: '', formatMeasuring: (scenario) => commands[scenario] ?? '' }], measured),
    ['To accept', open.size > 0 && [`Add this to ${answersFile}:`, copyable(answers)]],
    ['Not tested', names.length > 0 && `The change of ${formatList(names)}, which the test cluster leaves out.`],
  ];
}

function toMark(verdict: Verdict): CheckVerdict {
  return verdict === 'pass' || verdict === 'fail' ? verdict : 'inconclusive';
}

export function formatOutage({ worstMs, isEndless }: WorstOutage): string {
  return isEndless ? 'until someone acts' : worstMs === 0 ? 'no time' : formatDuration(worstMs);
}

/** "down for 37.7 s at worst, instead of 28.8 s on origin/main" */
function describeFigures({ before, now, outcome }: JudgedFailure, against: string): string {
  if (!now) return 'not measured';
  const own = now.isEndless
    ? `down ${formatOutage(now)}`
    : now.worstMs === 0
      ? 'never down'
      : `down for ${formatOutage(now)} at worst`;
  if (!before) return `${own}, with no figure of ${against}`;
  if (formatOutage(before) === formatOutage(now)) return `${own}, as on ${against}`;
  const isSame = outcome === 'same' || outcome === 'unclear';
  const words = before.isEndless ? (isSame ? 'and' : 'instead of') : isSame ? 'and for' : 'instead of';
  return `${own}, ${words} ${formatOutage(before)} on ${against}`;
}

function describeLimit({ allowedMs, outcome }: JudgedFailure): string | undefined {
  return allowedMs !== undefined && (outcome === 'slower' || outcome === 'unclear')
    ? formatLimit(allowedMs)
    : undefined;
}

function formatLimit(allowedMs: number): string {
  return `limit ${formatBound(Math.round(allowedMs / 100) * 100)} longer`;
}

function measureDifference({ before, now, outcome, allowedMs = 0 }: JudgedFailure, against: string): Measurement[] {
  if (!before || !now) return [];
  const name = `against ${against}`;
  const verdict = outcome === 'slower' ? 'fail' : outcome === 'unclear' ? 'inconclusive' : 'pass';
  if (before.isEndless || now.isEndless)
    return [
      {
        name,
        verdict,
        text: !now.isEndless ? 'now it ends' : before.isEndless ? 'ends on neither side' : 'no longer ends',
      },
    ];
  const ms = now.worstMs - before.worstMs;
  const text = ms === 0 ? 'the same' : `${formatDuration(Math.abs(ms))} ${ms > 0 ? 'longer' : 'shorter'}`;
  return [{ name, verdict, text, limit: formatLimit(allowedMs) }];
}
