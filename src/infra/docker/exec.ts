import { randomUUID } from 'node:crypto';
import { PassThrough, type Duplex, type Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type Docker from 'dockerode';
import { timeout } from '../../core/timeouts.js';
import { sleep } from '../../core/wait.js';
import { CommandError, type Command, type CommandResult, type Disclosure } from '../../core/command-failure.js';

export type { CommandResult };

/** A result keeps this many characters, the last, of each output. */
const KEPT_CHARACTERS = 4 * 1024 * 1024;
/** The environment variable that holds the mark of a command. */
export const MARK = 'PATRONI_CHAOS_COMMAND';
/** Kills the processes that have $0 in their environment, and their groups. */
const KILL_MARKED = `for file in $(grep -lsF -- "$0" /proc/[0-9]*/environ); do
  pid=\${file#/proc/}; pid=\${pid%/environ}; kill -9 "-$pid" "$pid" 2>/dev/null
done; true`;

export interface CommandOptions {
  /** root by default. */
  user?: string | undefined;
  /** Added to the container's own. */
  environment?: Readonly<Record<string, string>>;
  timeoutMs?: number | undefined;
  signal?: AbortSignal | undefined;
  /** Read as fast as the command takes it, and destroyed when the command ends. */
  stdin?: Readable;
  /** Called with each piece of output, which need not be a whole line. */
  onOutput?: (text: string, from: 'stdout' | 'stderr') => void;
  /** A unique word by which `killCommand` finds the command, also from another process. */
  mark?: string;
}

/**
 * Runs a command in a running container. At the deadline or the signal it is killed there, with its children.
 * @throws the reason of the signal, the error of `stdin`, or that of the engine.
 */
export async function runCommand(
  docker: Docker,
  containerId: string,
  command: readonly string[],
  { mark = randomUUID(), ...options }: CommandOptions = {},
): Promise<CommandResult> {
  const environment = { ...options.environment, [MARK]: mark };
  let result: CommandResult | undefined;
  try {
    result = await attach(docker.getContainer(containerId), command, { ...options, environment });
    return result;
  } finally {
    // A container that is down or frozen refuses.
    if ((result?.exitCode ?? null) === null) await killCommand(docker, containerId, mark, options.user).catch(() => {});
  }
}

/**
 * Kills a command of `runCommand`, for which the engine has no call. `user` is the command's: in a container, root may
 * not read the environment of others.
 */
async function killCommand(docker: Docker, containerId: string, mark: string, user?: string): Promise<void> {
  await attach(docker.getContainer(containerId), killMarkedCommand(mark), { user, timeoutMs: timeout('answer') });
}

/** The command that kills the one with that mark. */
export function killMarkedCommand(mark: string): string[] {
  return ['sh', '-c', KILL_MARKED, `${MARK}=${mark}`];
}

/**
 * As `runCommand`, for a command that has to succeed; returns both outputs as one.
 * @throws CommandError when the command fails or misses its deadline.
 */
export async function execute(
  docker: Docker,
  containerId: string,
  argv: readonly string[],
  { title, isPublic, ...options }: Omit<CommandOptions, 'onOutput'> & Disclosure = {},
): Promise<string> {
  const command = { argv, place: nameContainer(containerId), title, isPublic, timeoutMs: options.timeoutMs };
  return collectOutput(command, (onOutput) => runCommand(docker, containerId, argv, { ...options, onOutput }));
}

/** A container as errors name it. `docker ps` shows as much of an id. */
export function nameContainer(idOrName: string): string {
  return `the container ${idOrName.replace(/^([\da-f]{12})[\da-f]{52}$/, '$1')}`;
}

/** Both outputs of the command that `run` runs. @throws as `execute` */
export async function collectOutput(
  command: Command,
  run: (onOutput: (text: string) => void) => Promise<CommandResult>,
): Promise<string> {
  let output = '';
  const result = await run((text) => void (output += text));
  if (result.exitCode === 0) return output;
  throw new CommandError(command, result);
}

/** Starts a command and follows it until its end, the deadline or the signal. */
async function attach(
  container: Docker.Container,
  command: readonly string[],
  { user = 'root', environment = {}, timeoutMs, signal, stdin, onOutput }: CommandOptions,
): Promise<CommandResult> {
  const outputs = { stdout: '', stderr: '' };
  const sink = (from: keyof typeof outputs): PassThrough =>
    new PassThrough({ encoding: 'utf8' }).on('data', (text: string) => {
      outputs[from] += text;
      if (outputs[from].length > 2 * KEPT_CHARACTERS) outputs[from] = outputs[from].slice(-KEPT_CHARACTERS);
      onOutput?.(text, from);
    });
  const over = new AbortController();
  let stream: Duplex | undefined;
  const follow = async (): Promise<number> => {
    signal?.throwIfAborted();
    const exec = await container.exec({
      Cmd: [...command],
      User: user,
      Env: Object.entries(environment).map(([name, value]) => `${name}=${value}`),
      AttachStdin: stdin !== undefined,
      AttachStdout: true,
      AttachStderr: true,
    });
    over.signal.throwIfAborted();
    stream = await exec.start(stdin ? { hijack: true, stdin: true } : {});
    if (over.signal.aborted) stream.destroy();
    (container.modem as Docker['modem']).demuxStream(stream, sink('stdout'), sink('stderr'));
    stdin?.pipe(stream);
    await finished(stream, { writable: false }).catch((error: unknown) => {
      // A command that ends before it has read its input breaks the pipe.
      if (!stdin) throw error;
    });
    for (;;) {
      const { ExitCode } = await exec.inspect();
      if (ExitCode !== null) return ExitCode;
      await sleep(50, over.signal);
    }
  };
  const cutShort = new Promise<null>((resolve, reject) => {
    if (timeoutMs !== undefined) sleep(timeoutMs, over.signal).then(() => resolve(null), reject);
    signal?.addEventListener('abort', () => reject(signal.reason as Error), { signal: over.signal });
    stdin?.on('error', reject);
  });
  try {
    return { exitCode: await Promise.race([follow(), cutShort]), ...outputs };
  } finally {
    over.abort();
    stream?.destroy();
    stdin?.destroy();
  }
}
