import { Readable } from 'node:stream';
import { EnvironmentError, UsageError } from '../../core/errors.js';
import type { CommandOptions, CommandResult } from '../../infra/docker/exec.js';
import {
  findOrigin,
  isRelease,
  findPostgresqlMajor,
  POSTGRESQL_IN,
  SUITES,
  type Packages,
} from '../../core/packages.js';
import { describeNewerDump, describeSuite } from '../../scenario/file/dumps/dump-needs.js';
import { scanDump, type DumpScan } from '../../scenario/file/dumps/scan-dump.js';
import type { SqlAdapter } from './adapt-sql.js';
import type { DumpFile } from '../../scenario/file/dumps/dump-file.js';
import { oneOf } from '../../core/nearest.js';

/** Runs a client program against the leader. */
export type RunClient = (command: readonly string[], options?: CommandOptions) => Promise<CommandResult>;

interface RestoreContext {
  run: RunClient;
  adapter: SqlAdapter;
  packages: Packages;
  /** Called with what is going on: "40 % read". */
  onStage: (stage: string) => void;
}

const PSQL = ['psql', '--no-psqlrc', '--quiet', '--set=ON_ERROR_STOP=1', '--output=/dev/null', '--file=-'];
const streamOf = (chunks: AsyncIterable<Buffer>): Readable => Readable.from(chunks, { objectMode: false });

/** Loads a file into the application's database. @throws UsageError `DATA_INVALID` with the place of its first error. */
export async function restore(dump: DumpFile, { run, adapter, packages, onStage }: RestoreContext): Promise<void> {
  const content = dump.read((share) => onStage(`${Math.floor(share * 100)} % read`));
  const psql = async (sql: AsyncIterable<Buffer>): Promise<void> =>
    requireLoaded(await run(PSQL, { stdin: streamOf(adapter.adapt(sql, dump.name)) }), dump, packages);
  if (dump.format === 'sql') return psql(content);

  const shell = async (script: string, options: CommandOptions = {}): Promise<void> =>
    requireLoaded(await run(['bash', '-o', 'pipefail', '-c', script], options), dump, packages);
  // The schema takes the way of an SQL file, so that the same rules hold for it. Base64 keeps its encoding.
  const schema = async (section: string): Promise<void> => {
    let encoded = '';
    await shell(`pg_restore --section=${section} --file=- dump | base64`, {
      onOutput: (text, from) => void (encoded += from === 'stdout' ? text : ''),
    });
    await psql(Readable.from([Buffer.from(encoded, 'base64')]));
  };
  const save = dump.format === 'directory' ? 'mkdir dump && tar -x --no-same-owner -C dump' : 'cat > dump';
  await shell(save, { stdin: streamOf(content) });
  await schema('pre-data');
  onStage('rows');
  await shell('pg_restore --section=data --no-owner --no-acl --exit-on-error --dbname="$PGDATABASE" dump');
  onStage('indexes and constraints');
  await schema('post-data');
  await shell('chmod -R u+w dump && rm -r dump');
}

const HINTS: readonly [RegExp, string][] = [
  [
    /extension .* is not available|extension control file|could not access file/,
    'Name the extension with --extension.',
  ],
  [/preload/, 'Name the library in the stack: postgresql: { shared_preload_libraries: NAME }.'],
  [
    /collation .* does not exist|could not create locale|"lc_\w+"/,
    'Name the locale with --locale. The database is in UTF-8.',
  ],
  [/No such file or directory/, 'A file cannot read other files. Give them as a list, in order.'],
  [/invalid byte sequence/, "Name the file's encoding in its first line: SET client_encoding = 'LATIN1';"],
];
const SERVER_TROUBLE = /No space left on device|connection to server|server closed the connection/;
/** What a server says about SQL that only a newer one knows. */
const UNKNOWN_SQL =
  /syntax error|unrecognized|unsupported|not supported|(?:function|type|operator|procedure) .*does not exist|\bpg_\w+.* does not exist/;

async function requireLoaded({ exitCode, stderr }: CommandResult, dump: DumpFile, packages: Packages): Promise<void> {
  if (exitCode === 0) return;
  const { name, format } = dump;
  const error = stderr.slice(Math.max(0, stderr.search(/^.*\b(?:error|fatal):/im))).slice(0, 2000);
  const [, line, text = ''] = /^(?:psql:<stdin>:(\d+): )?(.*)/s.exec(error.trim()) ?? [];
  const message = `${name}${format === 'sql' && line !== undefined ? `:${line}` : ''}: ${text}`;
  if (SERVER_TROUBLE.test(text)) throw new EnvironmentError(message, { code: 'DATA_FAILED' });
  const [, hint = versionHint(text, await scanDump(dump.path), packages)] =
    HINTS.find(([pattern]) => pattern.test(text)) ?? [];
  throw new UsageError(hint === null ? message : `${message}\n${hint}`, { code: 'DATA_INVALID' });
}

/** What to try if the version of the server may have caused an error; otherwise null. */
export function versionHint(error: string, { source }: Pick<DumpScan, 'source'>, packages: Packages): string | null {
  if (isRelease(findOrigin(packages, 'postgresql')) && /\b(?:icu|lz4)\b/i.test(error)) {
    const others = oneOf(Object.values(POSTGRESQL_IN));
    return `Some builds of conda-forge lack ICU and lz4. --versions postgresql=${others} takes Debian's.`;
  }
  const newerDump = describeNewerDump(source, packages);
  if (newerDump !== null) return newerDump;
  // A header can be older than what was added to the file by hand.
  const [running, newest = packages.suite] = [String(findPostgresqlMajor(packages)), SUITES.at(-1)];
  if (running === POSTGRESQL_IN[newest] || !UNKNOWN_SQL.test(error)) return null;
  const cause = `The stack has PostgreSQL ${running}; the statement may need a newer one.`;
  return `${cause} ${describeSuite(newest, packages)}`;
}
