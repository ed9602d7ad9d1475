import { z } from 'zod';
import { SUITES } from '../../core/packages.js';
import { KNOWN_BUGS } from '../../cluster/components/known-bugs/table.js';

/** Tag of the scenarios that reproduce a published bug. They are no part of the catalogue. */
export const TRACK_RECORD = 'track-record';

/** A published bug that a scenario reproduces: it fails on one Debian release and passes on another. */
const writtenBug = z.strictObject({
  numbers: z
    .array(z.int().positive())
    .describe("Numbers of the report and of the change that fixed it, in Patroni's repository."),
  presentIn: z.enum(SUITES).describe('A Debian release that has the bug: bookworm.'),
  absentIn: z.enum(SUITES).describe('One that has not: trixie.'),
  fails: z
    .array(z.string())
    .min(1)
    .describe('The checks that the bug can turn red. A run that fails in others only does not reproduce it.'),
});

const RECORDED = new Map(
  KNOWN_BUGS.flatMap(({ id, upstream, record, fails }) =>
    record ? [[id, { numbers: upstream.filter(Number.isInteger), fails, ...record }] as const] : [],
  ),
);

export const bugSchema = z
  .union([z.enum([...RECORDED.keys()]).transform((id) => writtenBug.parse(RECORDED.get(id))), writtenBug], {
    error: 'expected the name of a known bug, or numbers, presentIn, absentIn and fails',
  })
  .describe('The published bug that this scenario reproduces: its name in the table of known bugs, or its data.');
