import { join } from 'node:path';
import { shownPath } from '../../core/shown-path.js';
import { formatCount, VERDICT_LABELS } from '../../report/format.js';
import { clip, colorsFor, labelled, oneLine, paragraph } from '../../report/terminal/text.js';
import type { ExploreResult, Failure } from '../result.js';
import { describeCoverage, describeRate, describeRuns, describeSubject, headlineOf } from './words.js';

/** The summary of a search in `directory`. The verdict comes last, so that it does not scroll away. */
export function renderTerminal(
  result: ExploreResult,
  { width, color, directory }: { width: number; color: boolean; directory: string },
): string {
  const { failures, hazards, unclear, search, verdict } = result;
  const c = colorsFor(color);
  const row = (label: string, text: string): string[] => labelled(label, oneLine(text), width, c.dim);
  const path = (name: string): string => shownPath(join(directory, name));
  const ofFailure = (failure: Failure, index: number): string[] => {
    const { check, cause, shrunk, runs } = failure;
    const first = runs.find(({ isKept }) => isKept) ?? runs[0];
    return [
      c.bold(`${index + 1}. ${check}, in ${describeRuns(failure)}`),
      ...paragraph(oneLine(cause), width, 2),
      ...(failure.suspects ?? []).flatMap((text) => row('possibly', text)),
      ...row('steps', shrunk?.steps ?? first?.title ?? ''),
      // A wrapped command or path could not be copied.
      ...(shrunk
        ? [...row('rate', describeRate(shrunk)), `  ${shrunk.command}`, `  ${path(shrunk.page)}`]
        : first?.isKept
          ? [`  ${path(`runs/${first.name}/report.html`)}`]
          : []),
      '',
    ];
  };
  const paint = verdict === 'pass' ? c.green : verdict === 'fail' ? c.red : c.yellow;
  const lines = [
    ...failures.flatMap(ofFailure),
    ...(hazards.length > 0 ? row('hazards', hazards.map(({ name, runs }) => `${name} (${runs})`).join(', ')) : []),
    ...(result.knownBugs ?? []).flatMap(({ text, runs }) =>
      runs > 0 ? row('known bug', `${formatCount(runs, 'run')}: ${text}`) : [],
    ),
    ...unclear.flatMap(({ runs, cause }, index) =>
      row(index === 0 ? 'unclear' : '', clip(`${formatCount(runs.length, 'run')}: ${oneLine(cause)}`, width - 16)),
    ),
    ...(search ? row('coverage', describeCoverage(search)) : []),
    ...row('tested', describeSubject(result)),
    '',
    `${c.bold(paint(VERDICT_LABELS[verdict]))}: ${headlineOf(result)}`,
    path('report.md'),
  ];
  return `${lines.join('\n')}\n`;
}
