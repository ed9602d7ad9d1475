import type { FixAdvice } from '../../../scenario/file/files-say.js';
import type { RunResult } from '../../explain/run-result.js';
import { isAboutApplication, omitNotes } from '../application.js';
import { describeFaultTimes } from '../clock.js';
import type { Block, Measurement, Row } from '../document/model.js';
import { joinGroups, toLines, type Screen } from '../document/terminal.js';
import { isFoundBug, omitUnproven, VERDICT_LABELS } from '../format.js';
import { painter } from '../terminal/checks.js';
import { colorsFor, oneLine, wrap } from '../terminal/text.js';
import { listCauseRows, listDoubtRows, listFixes, listLogRows } from './causes.js';
import type { ResultContext } from './context.js';
import { listDataRows, nameTestLoad } from './data-rows.js';
import { announceQuestions, listNextSteps, listQuestionRows } from './fixes.js';
import { hasOnlyCause, writeHeadline } from '../../explain/heading/heading.js';
import { command, copyable, label, linkManual, onScreen } from './lines.js';
import { compareVerdicts, listMeasurements, listProven } from './measurements.js';
import { drawRemarks, listRemarks } from './remarks.js';
import { listSiteRows } from './site-rows.js';
import { fitResult, FULL_ROOM } from './room.js';

/** The result of a run, as a terminal, a failed test, JUnit and the top of the report show it. */
export interface DrawnResult {
  headline: string;
  measurements: readonly Measurement[];
  /** The labelled lines. */
  rows: readonly Row[];
}

/** `isMeasured`: the run got far enough for its figures to mean something. */
export function drawResult(judged: RunResult, context: ResultContext, isMeasured = !hasOnlyCause(judged)): DrawnResult {
  const relevant = isAboutApplication(judged) ? omitNotes(judged) : judged;
  const result = isMeasured ? relevant : omitUnproven(relevant);
  const { questions = [] } = result;
  const fixes = listAllFixes(result);
  const { hint, report, room = FULL_ROOM } = context;
  const heading = context.lacksHeading ? { text: '' } : writeHeadline(result, true);
  const measurements = isMeasured ? listMeasurements(result, heading, context.isOnPage) : listProven(result);
  const remarks = listRemarks(result).filter(
    (remark) => !context.isShared?.(remark) && !measurements.some(({ text }) => text.includes(remark.text)),
  );
  const rows: Row[] = [
    label('Planted', isFoundBug(result) && 'This scenario has a bug on purpose, so its failure is the wanted result.'),
    ...(isMeasured ? listDoubtRows(result) : []),
    label('Clock', context.isOnPage && describeFaultTimes(result)),
    ...listCauseRows(result, room),
    ...listLogRows(result),
    ...questions.flatMap(listQuestionRows),
    ...listNextSteps(fixes, questions, context),
    announceQuestions(result.laterQuestions ?? []),
    [
      'Hint',
      hint?.split('\n').map((line) => (line.startsWith(' ') ? copyable(line.trim()) : linkManual(line, context))),
    ],
    ['Inspect', room.hasInspect && onScreen(suggestInspection(result, context))],
    ...drawRemarks(remarks, context),
    ['Report', report !== undefined && copyable(report)],
  ];
  const shown = measurements
    .filter(({ name, verdict }) => room.hasAllRows || verdict !== undefined || name === 'write outage')
    .map((row) => (result.data?.background ? nameTestLoad(row) : row))
    .map((row) => (room.lacksSum ? { ...row, terms: [] } : row));
  const all = [...shown, ...(isMeasured ? [...listSiteRows(result), ...listDataRows(result)] : [])];
  return {
    headline: writeHeadline(judged, isMeasured).text,
    measurements: all.toSorted(compareVerdicts),
    rows,
  };
}

/** The result as text. Only a path or a line to copy can be wider than the screen. */
export function formatResult(result: RunResult, context: ResultContext, screen: Screen, isMeasured?: boolean): string {
  if (context.isWhole && result.verdict === 'pass') return formatInRoom(result, context, screen, isMeasured);
  return fitResult(result, (room) => formatInRoom(result, { ...context, room }, screen, isMeasured));
}

function formatInRoom(result: RunResult, context: ResultContext, screen: Screen, isMeasured?: boolean): string {
  return formatDrawn(result, drawResult(result, context, isMeasured), screen);
}

/** `scenario` is what the verdict is about. */
export function formatDrawn(
  { verdict, scenario }: Pick<RunResult, 'verdict' | 'scenario'>,
  { headline, measurements, rows }: DrawnResult,
  screen: Screen,
): string {
  const c = colorsFor(screen.color);
  const word = VERDICT_LABELS[verdict];
  const [first = '', ...more] = wrap(`${word} ${oneLine(scenario)}: ${headline}`, screen.width);
  const head = [c.bold(painter(verdict, c)(word)) + first.slice(word.length), ...more];
  return joinGroups([
    head,
    ...[{ measurements }, { rows }].map((group) => toLines(group, { ...screen, unbroken: [] })),
  ]);
}

/** The fixes of all causes. */
function listAllFixes(result: RunResult): FixAdvice[] {
  return result.causes?.flatMap((cause) => listFixes(cause, result)) ?? [];
}

/** After a failure that the files do not explain, the same run can keep its cluster. The user's own one stays anyway. */
function suggestInspection(result: RunResult, { reproduce, retry }: ResultContext): Block {
  const { verdict, projectOptions, needsAttach, noCluster, testErrors, isApplicationTest } = result;
  const canKeep = projectOptions === undefined && !needsAttach && !noCluster && !testErrors && !isApplicationTest;
  return (
    verdict === 'fail' && canKeep && retry === undefined && reproduce !== undefined && command(`${reproduce} --keep`)
  );
}
