import { UsageError } from '../../core/errors.js';
import { SqlPieces, withAsciiComments, type Piece } from '../../scenario/file/dumps/sql-pieces.js';

const NAME = String.raw`(?:(?:"[^"\n]*")+|[\w$\x80-\xff]+)`;
/** A pattern for the start of a statement, in which a blank stands for any. */
const starting = (pattern: string): RegExp => new RegExp(`^(?:${pattern.replaceAll(' ', String.raw`\s+`)})`, 'is');
const ON = '(?:CREATE|ALTER|DROP|COMMENT ON)';

/** Statements about the server that a dump came from. They would fail here, lock the harness out, or call home. */
const LEFT_OUT = {
  owners: starting(
    String.raw`ALTER .*\sOWNER(?<!(?:,|\s(?:RENAME|COLUMN|CONSTRAINT|ATTRIBUTE))\s*OWNER) TO ${NAME}\s*;?\s*$|SET (?:SESSION AUTHORIZATION|ROLE)\b`,
  ),
  privileges: starting('(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES|SECURITY LABEL) '),
  'role settings': starting(String.raw`${ON} (?:ROLE|USER|GROUP)\s(?!\s*MAPPING\s)`),
  'database settings': starting(String.raw`${ON} DATABASE |ALTER SYSTEM |UPDATE pg_catalog\.pg_database `),
  tablespaces: starting(`${ON} TABLESPACE |SET default_tablespace = [^']`),
  subscriptions: starting(`${ON} SUBSCRIPTION `),
};
/** Servers and clients that are older than the dump do not know these. */
const TOO_NEW = starting(String.raw`SET transaction_timeout |\\(?:un)?restrict `);
const CLEANING = starting(String.raw`DROP |ALTER .*\sDROP (?:CONSTRAINT|DEFAULT)|CREATE OR REPLACE VIEW `);
const SEARCH_PATH = starting(String.raw`ALTER DATABASE ${NAME}(?= SET search_path\b)`);
const OUR_SCHEMA = starting(String.raw`CREATE SCHEMA(?= "?(?:public|patroni_chaos)"?\s*;)`);
const CONNECT = starting(
  String.raw`\\c(?:onnect)?(?: (?:-reuse-previous=\S+ )?(?:"dbname='(.*)'"|"([^"]*)"|([^\s;]*))|$)`,
);
const NAMES_ROLES = starting(
  String.raw`(?:CREATE POLICY [^(]*\sTO|CREATE SCHEMA (?:[^(]*\s)?AUTHORIZATION|CREATE USER MAPPING (?:IF NOT EXISTS )?FOR|` +
    String.raw`CREATE (?:ROLE|USER|GROUP)) (${NAME}(?:\s*,\s*${NAME})*)`,
);
const DBLINK = starting(String.raw`CREATE EXTENSION (?:IF NOT EXISTS )?"?dblink\b`);
const NO_ROLE = /^"?(?:public|user|current_user|current_role|session_user|pg_\w+)"?$/i;

const QUOTED = String.raw`(?<!\w)E'(?:\\.|''|[^'\\])*'|'[^']*'|"[^"]*"|\$(\w*)\$.*?\$\1\$|--[^\n]*|/\*.*?\*/`;
const OPTIONS = /\bOPTIONS\s*\([^)]*\)/gi;
/** Before it stands the end of the columns, or of the bounds of a partition. */
const SERVER = /(?<=\)\s*|\bDEFAULT\s+)SERVER\s+[^\s;]+/gi;
const FOREIGN_OBJECT =
  /^(CREATE|ALTER|DROP|COMMENT\s+ON|IMPORT)\s+(SERVER|USER\s+MAPPING|FOREIGN\s+(?:TABLE|SCHEMA|DATA))\b/i;

/**
 * Makes the SQL of another server fit this one, and keeps its line numbers. The first database that gets an object
 * becomes `database`, and further ones `database_2` and so on. The user that loads them owns everything.
 */
export class SqlAdapter {
  /** The kinds of statements that were left out so far. */
  readonly leftOut = new Set<string>();
  /** The databases that have objects, by their names in the files. */
  private readonly filled: string[] = [];
  private readonly created = new Set<string>();
  private current: string | null = null;
  private isDump = false;
  private hasDblink = false;
  /** Whether a dump has begun and has created nothing yet. What `--clean` drops there does not exist. */
  private isCleaning = false;

  constructor(private readonly database: string) {}

  /** @throws UsageError `DATA_INVALID` for a dump that ends among its rows, which psql would accept. */
  async *adapt(chunks: AsyncIterable<Buffer>, file: string): AsyncGenerator<Buffer> {
    const splitter = new SqlPieces();
    this.isDump = false;
    this.current = null;
    this.isCleaning = false;
    const adapted = (piece: Piece): string => {
      if (piece.kind !== 'other') return this.rewrite(withAsciiComments(piece));
      if (/^-- PostgreSQL database dump\s*$/.test(piece.text)) this.isCleaning = this.isDump = true;
      return withAsciiComments(piece);
    };
    const joined = (pieces: Piece[]): Buffer => Buffer.from(pieces.map(adapted).join(''), 'latin1');
    for await (const chunk of chunks) yield joined(splitter.push(chunk.toString('latin1')));
    const last = joined(splitter.end());
    this.requireWhole(splitter, file);
    yield last;
  }

  private requireWhole({ isInRows }: SqlPieces, file: string): void {
    if (this.isDump && isInRows)
      throw new UsageError(`expected a whole dump, got ${file}, which ends within a COPY`, { code: 'DATA_INVALID' });
  }

  private rewrite(text: string): string {
    const lineEnds = (of = text): string => of.replace(/[^\n]+/g, '');
    const connect = CONNECT.exec(text);
    if (connect) return this.connect(connect[1] ?? connect[2] ?? connect[3] ?? '') + lineEnds();
    if (TOO_NEW.test(text) || (this.isCleaning && CLEANING.test(text))) return lineEnds();
    if (SEARCH_PATH.test(text)) return text.replace(SEARCH_PATH, (head) => `ALTER DATABASE :"DBNAME"${lineEnds(head)}`);
    const [kind] = Object.entries(LEFT_OUT).find(([, pattern]) => pattern.test(text)) ?? [];
    if (kind !== undefined) {
      this.leftOut.add(kind);
      return createRoles(text) + lineEnds();
    }
    if (/^CREATE\s/i.test(text)) {
      this.isCleaning = false;
      if (this.current !== null && !this.filled.includes(this.current)) this.filled.push(this.current);
    }
    return createRoles(text) + this.withoutOtherServers(text).replace(OUR_SCHEMA, '$& IF NOT EXISTS');
  }

  private withoutOtherServers(text: string): string {
    this.hasDblink ||= DBLINK.test(text);
    const local = this.hasDblink && /^REFRESH\s/i.test(text) ? optionalRefresh(text) : withoutForeignData(text);
    if (local !== undefined) this.leftOut.add('data of other servers');
    return local ?? text;
  }

  private connect(name: string): string {
    if (name !== '' && name !== '-') this.current = name;
    const place = this.current === null ? 0 : [...this.filled, this.current].indexOf(this.current);
    const ours = place === 0 ? this.database : `${this.database}_${place + 1}`;
    const create = place === 0 || this.created.has(ours) ? '' : `CREATE DATABASE ${ours}; `;
    this.created.add(ours);
    return `${create}\\connect ${ours}`;
  }
}

/** One line that creates the roles that a statement needs, without a login. */
function createRoles(statement: string): string {
  const names = NAMES_ROLES.exec(statement)?.[1]?.match(new RegExp(NAME, 'g')) ?? [];
  const create = (name: string): string =>
    `DO $role$BEGIN CREATE ROLE ${name} ROLE CURRENT_USER; EXCEPTION WHEN duplicate_object THEN END$role$; `;
  return names.map((name) => (NO_ROLE.test(name) ? '' : create(name))).join('');
}

/**
 * A statement about foreign data without addresses and passwords, on as many lines; undefined for any other statement.
 * A foreign table becomes an empty table, so views and scripts that use it still work.
 */
function withoutForeignData(statement: string): string | undefined {
  const [, verb, object] = FOREIGN_OBJECT.exec(statement)?.map((word) => word.toUpperCase()) ?? [];
  if (object === undefined) return undefined;
  // Without a host, libpq would connect to the twin itself.
  const bare = replaceCode(statement, OPTIONS, object === 'SERVER' ? "OPTIONS (host '/nowhere')" : '');
  if (verb === 'IMPORT' || (verb === 'ALTER' && bare !== statement)) return lineEnds(statement);
  return object.endsWith('TABLE') ? replaceCode(bare, SERVER, '').replace(/FOREIGN ?/i, '') : bare;
}

/** A REFRESH that leaves its view unpopulated if that needs another server, or a view that does. */
function optionalRefresh(statement: string): string {
  const handler = 'EXCEPTION WHEN connection_exception OR object_not_in_prerequisite_state THEN';
  return `DO $refresh$BEGIN ${statement.replace(/;?$/, ';')} ${handler} END$refresh$;`;
}

/** Replaces a pattern outside quotes and comments. */
function replaceCode(text: string, pattern: RegExp, replacement: string): string {
  const masked = text.replace(new RegExp(QUOTED, 'gis'), (part) =>
    (/^[-/]/.test(part) ? ' ' : '"').repeat(part.length),
  );
  return [...masked.matchAll(pattern)].reduceRight((result, { 0: { length }, index }) => {
    const end = index + length;
    return result.slice(0, index) + replacement + lineEnds(text.slice(index, end)) + result.slice(end);
  }, text);
}

function lineEnds(text: string): string {
  return text.replace(/[^\n]+/g, '');
}
