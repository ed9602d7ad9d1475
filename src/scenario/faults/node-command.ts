import { PassThrough } from 'node:stream';
import { timeout } from '../../core/timeouts.js';
import { CANCELLED_WAIT } from '../../history/log-tag.js';
import { killMarked, type CommandOptions, type CommandResult, type Remote } from '../../infra/remote/remote.js';
import { FIND_SOCKET } from './find-socket.js';
import { maskPrinted } from '../../cluster/components/patroni/mask-message.js';

/** A superuser of PostgreSQL. */
export interface SqlLogin {
  user: string;
  password: string;
  database: string;
}

/** A user's program or SQL, as plain data for the journal. */
export type NodeCommand =
  | { argv: string[]; user: string }
  | { sql: string; login: SqlLogin; role?: string | undefined };

interface NodeCommandOptions extends Pick<CommandOptions, 'timeoutMs' | 'signal'> {
  /** For `endNodeCommand`. */
  mark: string;
  /** Called when psql has its session. */
  onConnected?: () => void;
  /** Called if the SQL leaves a transaction open, which is rolled back when this resolves. */
  holdTransaction?: () => Promise<void>;
}

const CONNECTED = 'patroni-chaos: connected\n';
const HOLDING = 'patroni-chaos: holding\n';

/**
 * Reads $0 bytes of SQL. psql takes it as a file of its own: each statement is then sent by itself, as ALTER SYSTEM
 * needs, and an open quote cannot swallow our lines.
 */
const PSQL = `sql=$(head -c "$0")
${FIND_SOCKET}
exec psql -XAtqw -v ON_ERROR_STOP=1 -v VERBOSITY=verbose -v chaos_role="$1" \\
  -f <(printf '%s\\n' "$2") -f <(printf '%s\\n' "$sql") -f <(printf '%s\\n' "$3")`;
const HOLD = `SELECT now() <> statement_timestamp() AS chaos_open \\gset
\\if :chaos_open
\\! echo >&2 ${HOLDING}\\! cat
ROLLBACK;
\\endif`;

/** Runs it inside a node. @throws as `exec` */
export async function runNodeCommand(
  remote: Remote,
  command: NodeCommand,
  { onConnected, holdTransaction, ...options }: NodeCommandOptions,
): Promise<CommandResult> {
  if ('argv' in command) return remote.exec(command.argv, { ...options, user: command.user });
  const { sql, login, role = '' } = command;
  const before = `\\! echo >&2 ${CONNECTED}${role === '' ? '' : 'SET SESSION AUTHORIZATION :"chaos_role";'}`;
  const argv = ['bash', '-c', PSQL, String(Buffer.byteLength(sql)), role, before, holdTransaction ? HOLD : ''];
  const stdin = new PassThrough();
  if (holdTransaction) stdin.write(sql);
  else stdin.end(sql);
  const environment = {
    PGUSER: login.user,
    PGPASSWORD: login.password,
    PGDATABASE: login.database,
    PGAPPNAME: sessionName(options.mark),
    PGCLIENTENCODING: 'UTF8',
  };
  const onOutput = (text: string): void => {
    if (text.includes(CONNECTED)) onConnected?.();
    if (text.includes(HOLDING)) void holdTransaction?.().then(() => stdin.end());
  };
  const result = await remote.exec(argv, {
    ...options,
    user: 'postgres',
    environment,
    stdin,
    onOutput,
  });
  const stderr = result.stderr
    .replace(CONNECTED, '')
    .replace(HOLDING, '')
    .replaceAll(/^psql:\/dev\/fd\/\d+:\d+: |^LOCATION: .*\n| *\^$/gm, '');
  return { ...result, stderr };
}

/** Ends what still runs of it. A backend does not notice that its psql is gone before its statement is over. */
export async function endNodeCommand(remote: Remote, command: NodeCommand, mark: string): Promise<void> {
  await killMarked(remote, mark, 'argv' in command ? command.user : 'postgres');
  if ('argv' in command) return;
  const sql = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = '${sessionName(mark)}'`;
  const options = { mark: `end-${mark}`, timeoutMs: timeout('answer') };
  await runNodeCommand(remote, { sql, login: command.login }, options);
}

function sessionName(mark: string): string {
  return `patroni-chaos step ${mark}`;
}

/** How a command ended, in one masked line: "exit code 1: no such file". */
export function describeResult(command: NodeCommand, { exitCode, stdout, stderr }: CommandResult): string {
  const failure = 'sql' in command ? 'error' : `exit code ${exitCode}`;
  const status = exitCode === 0 ? 'ok' : exitCode === null ? 'timeout' : failure;
  const printed = exitCode === 0 ? stdout.trim() || stderr : stderr.trim() || stdout;
  const said = maskPrinted(printed).trim().replaceAll(/\s+/g, ' ');
  const excerpt = said.length > 300 ? `${said.slice(0, 100)} … ${said.slice(-200)}` : said;
  // The judge counts this warning, so no output may push it out.
  const warning = CANCELLED_WAIT.test(excerpt) ? undefined : CANCELLED_WAIT.exec(stderr)?.[0];
  return `${status}${excerpt === '' ? '' : `: ${excerpt}`}${warning ? `; WARNING: ${warning}` : ''}`;
}
