import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { PassThrough } from 'node:stream';
import pRetry from 'p-retry';
import type { ClockOffset } from '../../core/clock.js';
import { EnvironmentError } from '../../core/errors.js';
import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import { MARK } from '../docker/exec.js';
import { killMarked, type CommandOptions, type CommandResult, type Remote } from './remote.js';
import { describeFailure } from '../../core/command-failure.js';

/** A program of this machine that leads to a shell on a node: ssh or kubectl. */
export interface Shell {
  name: string;
  /** Starts `READ_COMMAND` there. */
  spawn(): Promise<ChildProcessWithoutNullStreams>;
  /** Takes out what the program adds to the command's standard error. */
  ownError?: RegExp;
  /**
   * The command's exit code, from that of the program. Once the command has started, `stderr` has its output too.
   * @throws if it did not start, or its end was not seen.
   */
  exitCodeOf(code: number | null, stderr: string, hasStarted: boolean): number;
}

/**
 * All that the login shell and sudo get. The command comes as the first line of the input, so no shell but `sh` reads
 * a user's text, and no password shows in sudo's log or the list of processes.
 */
export const READ_COMMAND = `sh -c 'IFS= read -r line && eval "$(printf %b "$line")"'`;
/** What comes before it is from the user's login scripts. Without it, the command did not start. */
const STARTED = 'patroni-chaos-started\n';
/** The exit code of ssh itself. */
export const LOST = 255;
const KEPT_CHARACTERS = 4 * 1024 * 1024;
const CLOCK_ROUNDS = 8;
const SESSION_POLL_MS = 50;

/** The node has too many of our sessions open. The command has not started, so it is safe to send it again. */
export class NoFreeSession extends EnvironmentError {}

let listener: ((host: string, argv: readonly string[]) => void) | undefined;

/** Has every command of this process told before it runs, for a dry run. */
export function onCommand(told: NonNullable<typeof listener>): void {
  listener = told;
}

export function tellCommand(host: string, argv: readonly string[]): void {
  listener?.(host, argv);
}

/** The commands and the clock of a node that a shell leads to. */
export function throughShell(shell: Shell): Pick<Remote, 'name' | 'exec' | 'clock'> {
  const remote: Pick<Remote, 'name' | 'exec' | 'clock'> = {
    name: shell.name,
    exec: async (argv, { mark = randomUUID(), ...options } = {}) => {
      tellCommand(shell.name, argv);
      let result: CommandResult | undefined;
      try {
        const environment = { ...options.environment, [MARK]: mark };
        result = await runInFreeSession(shell, commandLine(argv, { ...options, environment }), options);
        return result;
      } finally {
        const isCutShort = result?.exitCode === null || (result === undefined && options.signal?.aborted === true);
        if (isCutShort && !argv.some((word) => word.startsWith(`${MARK}=`))) {
          await killMarked(remote, mark).catch(() => undefined);
        }
      }
    },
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

/** Waits for a free session, unless the command has an input, which the first attempt has used up. */
function runInFreeSession(shell: Shell, line: string, options: CommandOptions): Promise<CommandResult> {
  if (options.stdin) return run(shell, line, options);
  return pRetry(() => run(shell, line, options), {
    shouldRetry: ({ error }) => error instanceof NoFreeSession,
    retries: Infinity,
    factor: 1,
    minTimeout: SESSION_POLL_MS,
    maxRetryTime: timeout('answer'),
  });
}

async function run(shell: Shell, line: string, options: CommandOptions): Promise<CommandResult> {
  const { timeoutMs, signal, stdin, onOutput } = options;
  signal?.throwIfAborted();
  const client = await shell.spawn();
  const outputs = { stdout: '', stderr: '' };
  const add = (from: keyof typeof outputs, text: string): void => {
    outputs[from] += text;
    if (outputs[from].length > 2 * KEPT_CHARACTERS) outputs[from] = outputs[from].slice(-KEPT_CHARACTERS);
    if (text !== '') onOutput?.(text, from);
  };
  const start = { before: '', isSeen: false };
  client.stdout.setEncoding('utf8').on('data', (text: string) => {
    if (start.isSeen) add('stdout', text);
    else if ((start.isSeen = (start.before += text).includes(STARTED)))
      add('stdout', start.before.slice(start.before.indexOf(STARTED) + STARTED.length));
  });
  client.stderr.setEncoding('utf8').on('data', (text: string) => add('stderr', text.replace(shell.ownError ?? '', '')));
  client.stdin.on('error', () => undefined).write(line);
  if (stdin) stdin.pipe(client.stdin);
  else client.stdin.end();
  const over = new AbortController();
  const deadline = timeoutMs === undefined ? undefined : AbortSignal.timeout(Math.ceil(timeoutMs));
  try {
    const ended = await new Promise<{ code: number | null } | null>((resolve, reject) => {
      signal?.throwIfAborted();
      client.once('error', reject).once('close', (code) => resolve({ code }));
      deadline?.addEventListener('abort', () => resolve(null), { signal: over.signal });
      signal?.addEventListener('abort', () => reject(signal.reason as Error), { signal: over.signal });
      stdin?.on('error', reject);
    });
    return { exitCode: ended && shell.exitCodeOf(ended.code, outputs.stderr, start.isSeen), ...outputs };
  } finally {
    over.abort();
    client.kill();
    // ssh's master holds the other ends of these pipes for as long as the command runs.
    for (const pipe of [client.stdin, client.stdout, client.stderr, stdin]) pipe?.destroy();
  }
}

/** The best of several round trips within one session, as NTP takes it. */
async function measureClock(remote: Pick<Remote, 'name' | 'exec'>): Promise<ClockOffset> {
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
  const result = await remote.exec(['sh', '-c', script], { stdin, onOutput, timeoutMs: timeout('answer') });
  const [best] = rounds.filter(({ offset }) => Number.isFinite(offset)).sort((a, b) => a.unc - b.unc);
  if (best) return best;
  const why = result.exitCode === 0 ? '`date` prints no time' : describeFailure(result, [script]);
  throw new EnvironmentError(`cannot read the clock of ${remote.name}: ${why}`, { code: 'HOST_CLOCK' });
}
