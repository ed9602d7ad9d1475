import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { FILE_FAULT, fileFaultTraits } from '../families.js';

/** PostgreSQL programs that a fault can set aside. */
const PROGRAMS = ['pg_rewind', 'pg_basebackup', 'postgres'] as const;
export type ProgramName = (typeof PROGRAMS)[number];

export const missingProgram = defineFault({
  name: 'missing-program',
  description:
    "Keeps one of PostgreSQL's programs from starting, as after a broken upgrade. Processes of that " +
    'program that are already running are not affected.',
  parameters: z.strictObject({ program: z.enum(PROGRAMS) }),
  ...FILE_FAULT,
  needs: [],
  variants: [{ with: { program: 'postgres' } }, { with: { program: 'pg_rewind' } }],
  traits: ({ program }) => fileFaultTraits(program),
});
