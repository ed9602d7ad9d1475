import { join } from 'node:path';
import { shownPath } from '../../../core/shown-path.js';
import { strong, type Row } from '../../../verdict/report/document/model.js';
import { joinGroups, toLines, type Screen } from '../../../verdict/report/document/terminal.js';
import { plural } from '../../../core/units.js';
import { VERDICT_LABELS } from '../../../verdict/report/format.js';
import { clip } from '../../../verdict/report/terminal/text.js';
import type { ExploreResult } from '../result.js';
import { describeCoverage, describeSubject, failureSections, headlineOf } from './page.js';

/** The summary of a search in `directory`. The verdict comes last, so that it does not scroll away. */
export function renderTerminal(
  result: ExploreResult,
  { directory, ...screen }: Screen & { directory: string },
): string {
  const { hazards, knownBugs = [], unclear, search, verdict } = result;
  const path = (name: string): string => shownPath(join(directory, name));
  const rows: Row[] = [
    ['hazards', hazards.map(({ name, runs }) => `${name} (${runs})`).join(', ')],
    ...knownBugs.map(({ text, runs }): Row => ['known bug', runs > 0 && `${plural(runs, 'run')}: ${text}`]),
    ['unclear', unclear.map(({ runs, cause }) => clip(`${plural(runs.length, 'run')}: ${cause}`, screen.width - 12))],
    ['coverage', search ? describeCoverage(search) : ''],
    ['tested', describeSubject(result)],
  ];
  const end = [
    strong(`${VERDICT_LABELS[verdict]}: ${headlineOf(result)}`, verdict),
    { code: [path('report.html'), path('report.md')] },
  ];
  return joinGroups([...failureSections(result, path), { rows }, end].map((block) => toLines(block, screen)));
}
