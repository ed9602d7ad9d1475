import type { ProgramKind } from '../../../deployment/program-kind.js';
import { isPgbouncerFile } from './detect.js';

export const PGBOUNCER_KIND: ProgramKind = {
  name: 'pgbouncer',
  detect: isPgbouncerFile,
  // OLD PATH
  collect: () => Promise.resolve([]),
  translate: ({ pgbouncer }) => pgbouncer.twin,
};
