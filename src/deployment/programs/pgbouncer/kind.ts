import type { ProgramKind, Sample } from '../../program-kind.js';
import { collectPgbouncer } from './source.js';
import { translatePgbouncer } from './translate.js';
import { INI, hasForm } from '../../file-forms.js';

const PGBOUNCER_SECTION = /^[ \t]*(\[(pgbouncer|databases)\]|%include\s)/im;
const PGBOUNCER_LINE = /^[ \t]*((listen_(port|addr)|pool_mode|auth_\w+|max_client_conn)\s*=|%include\s)/im;

export const PGBOUNCER_KIND: ProgramKind = {
  name: 'pgbouncer',
  detect: isPgbouncerFile,
  collect: collectPgbouncer,
  translate: translatePgbouncer,
};

function isPgbouncerFile({ name, text }: Sample): boolean {
  const hasSettings = PGBOUNCER_SECTION.test(text) && PGBOUNCER_LINE.test(text);
  const hasEntries = /^\[pgbouncer\]/m.test(text) && /^\S+\s*=\s*(host|dbname)=/m.test(text);
  return (hasSettings || hasEntries) && hasForm(INI, name, text);
}
