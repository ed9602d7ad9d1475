import type { ProgramKind } from '../../program-kind.js';
import { isPgbouncerFile } from './detect.js';
import { collectPgbouncer } from './source.js';
import { translatePgbouncer } from './translate.js';

export const PGBOUNCER_KIND: ProgramKind = {
  name: 'pgbouncer',
  detect: isPgbouncerFile,
  collect: collectPgbouncer,
  translate: translatePgbouncer,
};
