import type { RunResult } from '../../explain/run-result.js';
import { MOST_EXCERPT_LINES } from '../decisions.js';
import { listDataRows } from './data-rows.js';

/** How much of its quotes, fixes and notes a result shows. The report has the rest. */
export interface Room {
  excerptLines: number;
  hasAllFixes: boolean;
  /** The state of an outage has its minor rows too. */
  hasWholeState: boolean;
  notes: number;
  /** Also the measurements that no limit applies to, and the long form of a weakness that was seen. */
  hasAllRows: boolean;
  /** The sum of a worst case is always shown, so the room is chosen without it. */
  lacksSum?: true;
}

export const FULL_ROOM: Room = {
  excerptLines: MOST_EXCERPT_LINES,
  hasAllFixes: true,
  hasWholeState: true,
  notes: 4,
  hasAllRows: true,
};

/** What a terminal's result should fit into: a pass, one that lost writes or has a long heading, one with a cause, and each further cause. */
const MOST_LINES = { pass: 12, longPass: 14, first: 25, further: 10 };

const LEAN_ROOM: Room = { ...FULL_ROOM, hasWholeState: false };

/** From the fullest to the shortest. Minor rows give way first, then weaker quotes, later fixes, and all quotes but the best. */
const ROOMS: readonly Room[] = [
  FULL_ROOM,
  ...[MOST_EXCERPT_LINES, 6, 4].map((excerptLines) => ({ ...LEAN_ROOM, excerptLines })),
  ...[MOST_EXCERPT_LINES, 6, 4, 0].map((excerptLines) => ({ ...LEAN_ROOM, excerptLines, hasAllFixes: false })),
];

/** In a pass, the later notes give way first. */
const ROOMS_OF_PASS: readonly Room[] = [
  ...[FULL_ROOM.notes, 3, 2, 1].map((notes) => ({ ...FULL_ROOM, notes })),
  { ...FULL_ROOM, notes: 1, hasAllRows: false },
];

/** For a result that is too long in any room. To drop the line that may decide would gain it nothing. */
const OVERLONG_ROOM: Room = { ...LEAN_ROOM, hasAllFixes: false };

/** Draws a result as fully as its lines allow. */
export function fitResult(result: RunResult, draw: (room: Room) => string): string {
  const { causes = [], verdict } = result;
  const dataLines = listDataRows(result).length;
  const [rooms, mostLines] =
    verdict === 'pass'
      ? [ROOMS_OF_PASS, MOST_LINES.pass]
      : [ROOMS, MOST_LINES.first + MOST_LINES.further * Math.max(0, causes.length - 1)];
  const findRoom = (lines: number): Room | undefined =>
    rooms.find(
      (room) =>
        draw({ ...room, lacksSum: true })
          .trimEnd()
          .split('\n').length <=
        lines + dataLines,
    );
  return draw(findRoom(mostLines) ?? (verdict === 'pass' ? findRoom(MOST_LINES.longPass) : undefined) ?? OVERLONG_ROOM);
}
