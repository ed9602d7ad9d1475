import type { RunResult } from '../../explain/run-result.js';
import { MOST_EXCERPT_LINES } from '../decisions.js';

/** How much of its quotes and fixes a result shows. The report has the rest. */
export interface Room {
  excerptLines: number;
  hasAllFixes: boolean;
}

export const FULL_ROOM: Room = { excerptLines: MOST_EXCERPT_LINES, hasAllFixes: true };

/** What a terminal's result should fit into: with one cause, and with each further one. */
const MOST_LINES = { first: 25, further: 10 };

/** From the fullest to the shortest. Weaker quotes give way first, then the later fixes, then all quotes but the best. */
const ROOMS: readonly Room[] = [
  ...[MOST_EXCERPT_LINES, 6, 4].map((excerptLines) => ({ excerptLines, hasAllFixes: true })),
  ...[MOST_EXCERPT_LINES, 6, 4, 0].map((excerptLines) => ({ excerptLines, hasAllFixes: false })),
];

/** For a result that is too long in any room. To drop the line that may decide would gain it nothing. */
const OVERLONG_ROOM: Room = { excerptLines: MOST_EXCERPT_LINES, hasAllFixes: false };

/** Draws a result as fully as its lines allow. */
export function fitResult({ causes = [] }: RunResult, draw: (room: Room) => string): string {
  const mostLines = MOST_LINES.first + MOST_LINES.further * Math.max(0, causes.length - 1);
  const fitting = ROOMS.find((room) => draw(room).trimEnd().split('\n').length <= mostLines);
  return draw(fitting ?? OVERLONG_ROOM);
}
