import { diffLines, type StructuredPatchHunk } from 'diff';
import { isAnchor } from './plain-lines.js';

/** A line of a diff. Its text ends in a newline, unless it ends a file that has none. */
interface Row {
  sign: ' ' | '-' | '+';
  text: string;
}

/** The rows of one hunk, and all rows of the file before them. */
interface Span {
  earlier: Row[];
  rows: Row[];
}

const HAPROXY_SECTION = /^\s*(global|defaults|listen|frontend|backend|healthcheck)(\s|$)/;

const isChanged = ({ sign }: Row): boolean => sign !== ' ';
const listOld = (rows: readonly Row[]): string[] => rows.flatMap(({ sign, text }) => (sign === '+' ? [] : text));
const listNew = (rows: readonly Row[]): string[] => rows.flatMap(({ sign, text }) => (sign === '-' ? [] : text));

/**
 * Returns hunks that hold every line around a change up to the first that may have a secret. The more they hold, the
 * more edits make `patch` refuse them, such as the same key added by hand.
 */
export function listHunks(before: string, after: string): StructuredPatchHunk[] {
  return listSpans(before, after).map(({ earlier, rows }) => ({
    oldStart: listOld(earlier).length + 1,
    oldLines: listOld(rows).length,
    newStart: listNew(earlier).length + 1,
    newLines: listNew(rows).length,
    lines: pinEnds(rows).flatMap(({ sign, text }) =>
      text.endsWith('\n') ? sign + text.slice(0, -1) : [sign + text, '\\ No newline at end of file'],
    ),
  }));
}

/** Whether each hunk fits only its own place, and no longer fits once it has been applied. */
export function isAnchored(before: string, after: string): boolean {
  return listSpans(before, after).every(({ earlier, rows }) => {
    const required = listOld(pinEnds(rows).slice(0, hasSpareLine(rows) ? -1 : undefined)).join('');
    const countIn = (text: string): number => `\n${text}`.split(`\n${required}`).length - 1;
    const isUnique = countIn(before) === 1 && countIn(after) === 0;
    // HAProxy's sections repeat each other's lines, and a user adds a port by copying one.
    const opensSection = ({ text }: Row): boolean => HAPROXY_SECTION.test(text);
    const hasHeading = !earlier.some(opensSection) || rows.slice(0, rows.findIndex(isChanged)).some(opensSection);
    return isUnique && hasHeading && !insertsAtEdge(rows, after.endsWith(listNew(rows).join('')));
  });
}

function listSpans(before: string, after: string): Span[] {
  const all = diffLines(before, after).flatMap(({ added, removed, value }) => {
    const sign = added ? '+' : removed ? '-' : ' ';
    return value.split(/(?<=\n)/).map((text): Row => ({ sign, text }));
  });
  const spans: Span[] = [];
  let start = 0;
  for (let end = 0; end <= all.length; end += 1) {
    const row = all[end];
    if (row && (isChanged(row) || isAnchor(row.text))) continue;
    const rows = all.slice(start, end);
    if (rows.some(isChanged)) spans.push({ earlier: all.slice(0, start), rows });
    start = end + 1;
  }
  return spans;
}

/** An insertion needs the lines on both sides: they prove its indentation, and that it has not been made yet. */
function insertsAtEdge(rows: readonly Row[], endsFile: boolean): boolean {
  return rows[0]?.sign === '+' || (!endsFile && rows.at(-1)?.sign === '+' && !endsInReplacement(rows));
}

function endsInReplacement(rows: readonly Row[]): boolean {
  return rows.findLast(({ sign }) => sign !== '+')?.sign === '-';
}

/** Whether the last line is not needed to find the place. Without such a line, `git apply` needs `--unidiff-zero`. */
function hasSpareLine(rows: readonly Row[]): boolean {
  const others = rows.slice(0, -1);
  return rows.at(-1)?.sign === ' ' && (others.at(-1)?.sign === ' ' || endsInReplacement(others));
}

/** `patch` ignores context lines at the ends of a hunk that do not fit. So the end lines are removed and added again. */
function pinEnds(rows: readonly Row[]): Row[] {
  const last = rows.length - (hasSpareLine(rows) ? 2 : 1);
  return rows.flatMap((row, index): Row[] =>
    row.sign === ' ' && (index === 0 || index === last)
      ? [
          { sign: '-', text: row.text },
          { sign: '+', text: row.text },
        ]
      : [row],
  );
}
