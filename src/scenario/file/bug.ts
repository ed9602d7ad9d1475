import { z } from 'zod';
import { SUITES } from '../../core/packages.js';
import { KNOWN_BUGS } from '../../cluster/components/known-bugs/table.js';

/** Tag of the scenarios that reproduce a published bug. They are no part of the catalogue. */
export const TRACK_RECORD = 'track-record';

export const PATRONI_RELEASE = /^\d+\.\d+\.\d+$/;

const NO_RELEASE = `expected a Debian release (${SUITES.join(', ')}) or a release of Patroni, such as 4.1.6`;
const release = z.union([z.enum(SUITES), z.string().regex(PATRONI_RELEASE, NO_RELEASE)], { error: NO_RELEASE });

/** A published bug that a scenario reproduces: it fails on one release and passes on another. */
const writtenBug = z.strictObject({
  numbers: z
    .array(z.int().positive())
    .describe("Numbers of the report and of the change that fixed it, in Patroni's repository."),
  presentIn: release.describe('A release of Debian or of Patroni that has the bug: bookworm, 4.1.5.'),
  absentIn: release.describe('One that has not: trixie, 4.1.6.'),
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
