import { existsSync, readFileSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { messageOf, UsageError } from '../errors.js';
import { didYouMean } from '../nearest.js';
import { badSetting, checkedValue, isKeyword, KEYWORDS, type Environment, type LibpqParameters } from './keywords.js';
import { REPLACEMENT } from '../user-text.js';

const MAX_MIB = 4;
/** Where the libpq of Debian and that of the RPMs look for pg_service.conf. */
const SYSTEM_FOLDERS = ['/etc/postgresql-common', '/etc/sysconfig/pgsql'];

export function inHome(env: Environment, ...path: string[]): string {
  return join(env['HOME'] || homedir(), ...path);
}

/** The text of one of libpq's files. @throws UsageError with `code` */
export function readLibpqFile(path: string, code = 'CONNECTION_SETTING'): string {
  try {
    const stats = statSync(path);
    if (!stats.isFile() || stats.size > MAX_MIB * 2 ** 20) {
      throw new Error(`expected a plain file of at most ${MAX_MIB} MiB`);
    }
    return new TextDecoder().decode(readFileSync(path)).replace(/\r\n?/g, '\n');
  } catch (cause) {
    throw new UsageError(`cannot read ${path}: ${messageOf(cause)}`, { code, cause });
  }
}

/** The parameters of a service, from the user's file or else the system's. @throws UsageError `CONNECTION_SETTING` */
export function readService(name: string, env: Environment): LibpqParameters {
  const { PGSERVICEFILE: named, PGSYSCONFDIR: folder } = env;
  const ofSystem = (folder ? [folder] : SYSTEM_FOLDERS).map((one) => join(one, 'pg_service.conf'));
  const paths = [named || inHome(env, '.pg_service.conf'), ...ofSystem];
  for (const path of paths) {
    const found = path === named || existsSync(path) ? serviceIn(path, name) : null;
    if (found) return found;
  }
  throw badSetting(`expected the service [${name}] in a service file, found none`, `Looked in ${paths.join(', ')}.`);
}

function serviceIn(path: string, name: string): LibpqParameters | null {
  let found: LibpqParameters | null = null;
  for (const [index, whole] of readLibpqFile(path).split('\n').entries()) {
    const line = whole.trim();
    if (line.startsWith('[')) {
      if (found) break;
      if (line.startsWith(`[${name}]`)) found = {};
    } else if (found && line !== '' && !line.startsWith('#')) {
      const where = `${path}:${index + 1}:${whole.indexOf(line) + 1}`;
      const [, keyword = '', value = ''] = /^(\w+)=(.*)$/s.exec(line) ?? [];
      if (keyword === '') throw badSetting(`${where}: expected keyword=value, without a space before =`);
      if (keyword === 'service') throw badSetting(`${where}: a service cannot name another service`);
      if (!isKeyword(keyword))
        throw badSetting(`${where}: expected a parameter of libpq${didYouMean(keyword, KEYWORDS)}`);
      refuseGarbled(value, where);
      // Unlike in a connection string, the first one holds.
      found[keyword] ??= checkedValue(keyword, value, where);
    }
  }
  return found;
}

/** The password in the first line that matches host, port, database and user ("The Password File"). */
export function passwordInFile(path: string, wanted: readonly string[]): string | undefined {
  const stats = existsSync(path) ? statSync(path) : null;
  if (!stats?.isFile()) return undefined;
  if ((stats.mode & 0o077) !== 0) {
    process.emitWarning(`the password file is not used, since others have access to it: chmod 600 ${path}`);
    return undefined;
  }
  for (const [number, line] of readLibpqFile(path).split('\n').entries()) {
    const fields = [...line.matchAll(/((?:\\.?|[^:\\])*)(?::|$)/gs)].map(([, field = '']) => field);
    const text = (index: number) => fields[index]?.replace(/\\(.)/gs, '$1');
    if (!wanted.every((value, index) => fields[index] === '*' || text(index) === value)) continue;
    refuseGarbled(text(4) ?? '', `${path}:${number + 1}:1`);
    return text(4) || undefined;
  }
  return undefined;
}

/** Our driver sends only UTF-8, so it would send another value than libpq does. Comments may have any bytes. */
function refuseGarbled(value: string, where: string): void {
  if (value.includes(REPLACEMENT)) throw badSetting(`${where}: expected a value in UTF-8, got another encoding`);
}
