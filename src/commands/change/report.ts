import { formatBound, formatDuration, plural } from '../../core/units.js';
import { formatList } from '../../core/words.js';
import { nameCheck } from '../../verdict/checks/index.js';
import type { CheckVerdict, Verdict } from '../../verdict/checks/result.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { formatPlaces } from '../../verdict/report/changed-configuration.js';
import { toMarkdown } from '../../verdict/report/document/markdown.js';
import type { Measurement, Row } from '../../verdict/report/document/model.js';
import type { Screen } from '../../verdict/report/document/terminal.js';
import { VERDICT_LABELS } from '../../verdict/report/format.js';
import { renderJUnit, type Case } from '../../verdict/report/junit.js';
import type { ResultContext } from '../../verdict/report/result/context.js';
import { copyable } from '../../verdict/report/result/lines.js';
import { drawResult, formatDrawn, type DrawnResult } from '../../verdict/report/result/result.js';
import { drawDeltas } from '../campaign/report/delta-rows.js';
import type { WorstOutage } from './compare.js';
import type { ChangeResult, JudgedFailure } from './result.js';

/** A change with the runs of its new side, in the order of its failures. */
export interface ShownChange {
  change: ChangeResult;
  runs: readonly { result: RunResult; context: ResultContext }[];
  /** The same question about another failure. */
  formatCommand: (scenario: string) => string;
  /** Of several failures: the page that lists them. */
  index: string;
}

interface Part extends DrawnResult {
  verdict: Verdict;
  subject: string;
}

export function formatChange(shown: ShownChange, screen: Screen): string {
  const parts = drawChange(shown).map((part) => formatPart(part, screen).trimEnd());
  // The verdict of several failures comes last, where it stays in sight.
  return `${[...parts.slice(1), ...parts.slice(0, 1)].join('\n\n')}\n`;
}

export function renderChangeMarkdown(shown: ShownChange): string {
  const render = ({ verdict, subject, headline, measurements, rows }: Part): string =>
    toMarkdown({
      verdict: { label: `${VERDICT_LABELS[verdict]} ${subject}`, tone: verdict },
      headline,
      blocks: [{ measurements }, { rows }],
    });
  return drawChange(shown).map(render).join('\n');
}

const OUTCOMES: Readonly<Record<Verdict, Case['outcome']>> = {
  pass: 'passed',
  fail: 'failure',
  error: 'error',
  inconclusive: 'skipped',
  skipped: 'skipped',
};

/** A case for each failure. The runs' own checks are left out, since a failed one need not fail the change. */
export function renderChangeJUnit(shown: ShownChange): string {
  const { change } = shown;
  const parts =
    change.failures.length > 0 ? change.failures.map((_, index) => drawFailure(shown, index)) : drawChange(shown);
  const cases = parts.map((part): Case => {
    const body = formatPart(part, { width: 80, color: false });
    return { name: part.subject, outcome: OUTCOMES[part.verdict], message: part.headline, body };
  });
  const unrun = change.unrun.map((name): Case => ({ name, outcome: 'skipped', message: 'It has not run.', body: '' }));
  return renderJUnit([], [], { name: `against ${change.against}`, cases: [...cases, ...unrun], stamp: change });
}

function formatPart(part: Part, screen: Screen): string {
  return formatDrawn({ verdict: part.verdict, scenario: part.subject }, part, screen);
}

/** The answer first, and then each of several failures that has not passed. */
function drawChange(shown: ShownChange): Part[] {
  const { change, index } = shown;
  const { verdict, against, failures, unrun, isUntouched } = change;
  const subject = `against ${against}`;
  if (isUntouched) {
    const headline = 'Nothing has changed that reaches the cluster, so no failure was run.';
    return [{ verdict, subject, headline, measurements: [], rows: [] }];
  }
  if (failures.length === 1 && unrun.length === 0) return [drawFailure(shown, 0)];
  const measurements = failures.map((failure): Measurement => {
    const text = describeFigures(failure, against);
    return { name: failure.scenario, verdict: toMark(failure.verdict), text, limit: describeLimit(failure) };
  });
  const rows: Row[] = [...listChangeRows(shown), ['Report', failures.length > 0 && copyable(index)]];
  const missed = failures.flatMap((failure, number) =>
    failure.verdict === 'pass' ? [] : drawFailure(shown, number, true),
  );
  return [{ verdict, subject, headline: summarize(change), measurements, rows }, ...missed];
}

function summarize({ failures, unrun, against, whyNoBase }: ChangeResult): string {
  const name = (verdicts: readonly Verdict[]): string =>
    formatList(failures.flatMap(({ scenario, verdict }) => (verdicts.includes(verdict) ? scenario : [])));
  const [failed, open] = [name(['fail']), name(['inconclusive', 'skipped', 'error'])];
  const all = plural(failures.length, 'failure');
  const passed = whyNoBase === undefined ? `None of ${all} is worse than on ${against}.` : `The limits hold in ${all}.`;
  const sentences = [
    failed && `The change fails ${failed}.`,
    open && `There is no verdict on ${open}.`,
    unrun.length > 0 && `${plural(unrun.length, 'scenario')} did not run.`,
  ];
  return sentences.filter(Boolean).join(' ') || passed;
}

/** `isAmongOthers`: the changed lines stand elsewhere. */
function drawFailure(shown: ShownChange, index: number, isAmongOthers = false): Part {
  const [failure, run] = [shown.change.failures[index], shown.runs[index]];
  if (!failure || !run) throw new RangeError(`no failure ${index}`);
  const { against } = shown.change;
  const { scenario, verdict, outcome, inherited } = failure;
  const hasHeading = inherited.length === 0 && (outcome === 'unknown' || run.result.verdict !== 'pass');
  const own = drawResult(run.result, { ...run.context, lacksHeading: !hasHeading });
  const sentences = [
    outcome !== 'unknown' && `Writes are ${describeFigures(failure, against)}.`,
    outcome === 'unclear' && 'The machine was too busy to tell whether that is the change.',
    inherited.length > 0 && `It fails ${formatList(inherited.map(nameCheck))}, as it does on ${against}.`,
    hasHeading && own.headline,
  ];
  const measurements = [...measureDifference(failure, against), ...own.measurements];
  const ofBase: Row = ['Base', failure.whyNoBase && `${failure.whyNoBase} So the limits alone decide.`];
  const rows = [ofBase, ...(isAmongOthers ? [] : listChangeRows(shown)), ...own.rows];
  return { verdict, subject: scenario, headline: sentences.filter(Boolean).join(' '), measurements, rows };
}

function listChangeRows({ change, formatCommand }: ShownChange): Row[] {
  const { whyNoBase, leftOut, failures } = change;
  const measured = failures.map(({ scenario }) => scenario);
  const names = [...new Set(leftOut.map(({ name, at }) => `${name}${formatPlaces(at)}`.trim()))];
  return [
    ['Base', whyNoBase && `${whyNoBase}\nSo the limits alone decide.`.split('\n')],
    ...drawDeltas([{ ...change, name: '', formatMeasuring: formatCommand }], measured),
    ['Not tested', names.length > 0 && `The change of ${formatList(names)}, which the test cluster leaves out.`],
  ];
}

function toMark(verdict: Verdict): CheckVerdict {
  return verdict === 'pass' || verdict === 'fail' ? verdict : 'inconclusive';
}

function formatOutage({ worstMs, isEndless }: WorstOutage): string {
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
