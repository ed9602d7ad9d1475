import { randomUUID } from 'node:crypto';
import { PassThrough } from 'node:stream';
import type { ClockOffset } from '../../core/clock.js';
import { EnvironmentError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import { MARK } from '../../docker/exec.js';
import { killMarked, type CommandOptions, type CommandResult, type Remote } from '../remote.js';
import { connectionTo, type SshConnection, type SshTarget } from './connection.js';

/**
 * All that the login shell and sudo get. The command comes as the first line of the input, so no shell but `sh` reads
 * a user's text, and no password shows in sudo's log or the list of processes.
 */
export const READ_COMMAND = `sh -c 'IFS= read -r line && eval "$(printf %b "$line")"'`;
/** What comes before it is from the user's login scripts. Without it, the command did not start. */
const STARTED = 'patroni-chaos-started\n';
/** The exit code of ssh itself. */
const LOST = 255;
const KEPT_CHARACTERS = 4 * 1024 * 1024;
const CLOCK_ROUNDS = 8;

let listener: ((host: string, argv: readonly string[]) => void) | undefined;

/** Has every command of this process told before it runs, for a dry run. */
export function onCommand(told: NonNullable<typeof listener>): void {
  listener = told;
}

/** A host by the user's own `ssh`. Commands run as root, through `sudo -n` unless the login is root's. */
export function sshRemote(target: SshTarget): Remote {
  const connection = connectionTo(target);
  const remote: Remote = {
    exec: async (argv, { mark = randomUUID(), ...options } = {}) => {
      listener?.(target.id, argv);
      let result: CommandResult | undefined;
      try {
        const environment = { ...options.environment, [MARK]: mark };
        result = await run(connection, commandLine(argv, { ...options, environment }), options);
        return result;
      } finally {
        const isCutShort = result?.exitCode === null || (result === undefined && options.signal?.aborted === true);
        if (isCutShort && !argv.some((word) => word.startsWith(`${MARK}=`))) {
          await killMarked(remote, mark).catch(() => undefined);
        }
      }
    },
    state: () =>
      connection.login().then(
        ({ bootId }) => ({ is: 'up', bootId }),
        () => ({ is: 'unknown' }),
      ),
    logs: () => Promise.reject(new Error(`${target.id} has no single log: each of its programs has its own`)),
    clock: () => measureClock(remote),
  };
  return remote;
}

/** The line that `READ_COMMAND` reads. */
export function commandLine(argv: readonly string[], { user = 'root', environment = {} }: CommandOptions): string {
  const variables = Object.entries(environment).map(([name, value]) => `export ${shellQuoted(`${name}=${value}`)}`);
  const command = [...(user === 'root' ? [] : ['runuser', '-u', user, '--']), ...argv].map(shellQuoted).join(' ');
  const script = [
    'cd /',
    'export PATH="$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin"',
    ...variables,
    `printf %s ${shellQuoted(STARTED)}`,
    `(exec ${command})`,
    `code=$?; [ $code != ${LOST} ] || code=${LOST - 1}; exit $code`,
  ].join('\n');
  return `${script.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`;
}

async function run(connection: SshConnection, line: string, options: CommandOptions): Promise<CommandResult> {
  const { timeoutMs, signal, stdin, onOutput } = options;
  const { isRoot } = await connection.login();
  signal?.throwIfAborted();
  const ssh = connection.spawn(isRoot ? READ_COMMAND : `sudo -n ${READ_COMMAND}`);
  const outputs = { stdout: '', stderr: '' };
  const add = (from: keyof typeof outputs, text: string): void => {
    outputs[from] += text;
    if (outputs[from].length > 2 * KEPT_CHARACTERS) outputs[from] = outputs[from].slice(-KEPT_CHARACTERS);
    if (text !== '') onOutput?.(text, from);
  };
  const start = { before: '', isSeen: false };
  ssh.stdout.setEncoding('utf8').on('data', (text: string) => {
    if (start.isSeen) add('stdout', text);
    else if ((start.isSeen = (start.before += text).includes(STARTED)))
      add('stdout', start.before.slice(start.before.indexOf(STARTED) + STARTED.length));
  });
  ssh.stderr.setEncoding('utf8').on('data', (text: string) => add('stderr', text));
  ssh.stdin.on('error', () => undefined).write(line);
  if (stdin) stdin.pipe(ssh.stdin);
  else ssh.stdin.end();
  const over = new AbortController();
  const deadline = timeoutMs === undefined ? undefined : AbortSignal.timeout(Math.ceil(timeoutMs));
  try {
    const exitCode = await new Promise<number | null>((resolve, reject) => {
      ssh.once('error', reject).once('close', (code) => resolve(code ?? LOST));
      deadline?.addEventListener('abort', () => resolve(null), { signal: over.signal });
      signal?.addEventListener('abort', () => reject(signal.reason as Error), { signal: over.signal });
      stdin?.on('error', reject);
    });
    if (exitCode === LOST) throw connection.unreachable(outputs.stderr || 'the connection was lost');
    if (exitCode !== null && !start.isSeen) throw connection.withoutRoot(outputs.stderr);
    return { exitCode, ...outputs };
  } finally {
    over.abort();
    ssh.kill();
    // The master holds the other ends of these pipes for as long as the command runs.
    for (const pipe of [ssh.stdin, ssh.stdout, ssh.stderr, stdin]) pipe?.destroy();
  }
}

/** The best of several round trips within one session, as NTP takes it. */
async function measureClock(remote: Remote): Promise<ClockOffset> {
  const now = (): number => performance.timeOrigin + performance.now();
  const stdin = new PassThrough();
  const rounds: ClockOffset[] = [];
  let sentMs = now();
  const onOutput = (text: string, from: string): void => {
    if (from !== 'stdout') return;
    const unc = (now() - sentMs) / 2;
    rounds.push({ offset: Number(text) * 1000 - (sentMs + unc), unc });
    sentMs = now();
    if (rounds.length < CLOCK_ROUNDS) stdin.write('\n');
    else stdin.end();
  };
  const script = 'date +%s.%N; while read -r line; do date +%s.%N; done';
  const { stderr } = await remote.exec(['sh', '-c', script], { stdin, onOutput, timeoutMs: timeout('answer') });
  const [best] = rounds.filter(({ offset }) => Number.isFinite(offset)).sort((a, b) => a.unc - b.unc);
  if (!best) throw new EnvironmentError(`cannot read the clock of a host: ${stderr}`, { code: 'HOST_CLOCK' });
  return best;
}
