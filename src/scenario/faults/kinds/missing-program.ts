import { z } from 'zod';
import { defineFault } from '../define-fault.js';
import { FILE_FAULT, fileFaultTraits } from '../file-fault.js';
import { PROGRAMS, setAside } from '../set-aside.js';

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
  prepare: (nodes, { program }, context) => nodes.map((node) => setAside(node, program, context)),
});
