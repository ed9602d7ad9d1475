import type { RunResult } from '../../explain/run-result.js';
import { listDataRows } from './data-rows.js';

/** How much of its advice and notes a result shows. The report has the rest. No room lacks the state or a quote. */
export interface Room {
  hasAllFixes: boolean;
  /** The command that keeps the cluster for a look. */
  hasInspect: boolean;
  /** The state also has the rows that only follow from its others. */
  hasWholeState: boolean;
  notes: number;
  /** Also the measurements that no limit applies to, and the long form of a weakness that was seen. */
  hasAllRows: boolean;
  /** The sum of a worst case is always shown, so the room is chosen without it. */
  lacksSum?: true;
}

export const FULL_ROOM: Room = { hasAllFixes: true, hasInspect: true, hasWholeState: true, notes: 4, hasAllRows: true };

/** What a terminal's result should fit into: a pass, one that lost writes or has a long heading, one with a cause, and each further cause. */
const MOST_LINES = { pass: 12, longPass: 14, first: 25, further: 10 };

const LEAN_ROOM: Room = { ...FULL_ROOM, hasWholeState: false };
const LEAST_ROOM: Room = { ...LEAN_ROOM, hasAllFixes: false };
const ROOMS: readonly Room[] = [FULL_ROOM, LEAN_ROOM, LEAST_ROOM, { ...LEAST_ROOM, hasInspect: false }];

/** In a pass, the later notes give way first. */
const ROOMS_OF_PASS: readonly Room[] = [
  ...[FULL_ROOM.notes, 3, 2, 1].map((notes) => ({ ...FULL_ROOM, notes })),
  { ...FULL_ROOM, notes: 1, hasAllRows: false },
];

/** Draws a result as fully as its lines allow. One that is too long in any room keeps its evidence all the same. */
export function fitResult(result: RunResult, draw: (room: Room) => string): string {
  const { causes = [], verdict, state } = result;
  const isCleanPass = verdict === 'pass' && !state;
  const dataLines = listDataRows(result).length;
  const findRoom = (rooms: readonly Room[], lines: number): Room | undefined =>
    rooms.find(
      (room) =>
        draw({ ...room, lacksSum: true })
          .trimEnd()
          .split('\n').length <=
        lines + dataLines,
    );
  const room = isCleanPass
    ? (findRoom(ROOMS_OF_PASS, MOST_LINES.pass) ?? findRoom(ROOMS_OF_PASS, MOST_LINES.longPass))
    : findRoom(ROOMS, MOST_LINES.first + MOST_LINES.further * Math.max(0, causes.length - 1));
  return draw(room ?? LEAST_ROOM);
}
