import { posix } from 'node:path';
import { EnvironmentError } from './errors.js';

/**
 * The errors of commands. A command on a user's machine prints files and environments, in any encoding, and users pass
 * errors on. So an error quotes none of the output, except for the lines that our scripts mark as their own.
 */

/** Begins a line on stderr that a script of ours has written for the user. */
export const OWN_LINE = 'patroni-chaos: ';
const SHOW_STDERR = 'PATRONI_CHAOS_SHOW_STDERR';

/** What the system says of a failure. An error has these words from here, and not the line that they were in. */
const SYSTEM_ERRORS = [
  ...['permission denied', 'operation not permitted', 'access denied', 'no such file or directory', 'no such process'],
  ...['no space left on device', 'read-only file system', 'input/output error', 'cannot allocate memory'],
  ...['connection refused', 'connection reset', 'no route to host', 'timed out', 'certificate verify failed'],
  ...['not supported', 'is masked', 'failed to connect to bus', 'cannot connect to the Docker daemon'],
  ...['a password is required', 'not in the sudoers file', 'not allowed to execute', 'must have a tty'],
];

/** On a user's machine, both outputs can hold secrets: only this file puts them into words. */
export interface CommandResult {
  /** Null: it was killed at its deadline. */
  exitCode: number | null;
  stdout: string;
  stderr: string;
}

/** What an error may say of a command. */
export interface Disclosure {
  /** What the command is for: "the listing of its processes". By default its program, since arguments can be secrets. */
  title?: string | undefined;
  /** Neither its arguments nor its output can hold anything of the user's, so an error quotes both. */
  isPublic?: boolean | undefined;
}

export interface Command extends Disclosure {
  argv: readonly string[];
  /** The host, pod or container. */
  place: string;
  timeoutMs?: number | undefined;
}

/** A command has failed (`COMMAND_FAILED`), or has not ended in time (`COMMAND_TIMEOUT`). */
export class CommandError extends EnvironmentError {
  constructor({ argv, place, timeoutMs = 0, isPublic, title }: Command, { exitCode, stdout, stderr }: CommandResult) {
    const what = title ?? (isPublic ? argv.join(' ') : nameProgram(argv));
    const how =
      exitCode === null
        ? `${place} did not answer within ${timeoutMs / 1000} s, during ${what}`
        : `on ${place}, ${what} failed (exit code ${exitCode})`;
    const said = isPublic ? (stdout + stderr).trim() : extractReason(stderr, argv);
    const hint =
      exitCode === null
        ? 'Try again. If the machine is just slow, PATRONI_CHAOS_TIMEOUT_FACTOR=3 triples every timeout.'
        : `Its output is left out, since it can hold secrets. With ${SHOW_STDERR}=1, errors and reports quote its stderr.`;
    super(said === '' ? how : `${how}: ${said}`, {
      code: exitCode === null ? 'COMMAND_TIMEOUT' : 'COMMAND_FAILED',
      hint: exitCode !== null && isPublic ? undefined : hint,
    });
  }
}

/** Why a command has not succeeded, for a caller that names the command and the host itself. */
export function describeFailure({ exitCode, stderr }: CommandResult, argv: readonly string[] = []): string {
  return exitCode === null ? 'no answer in time' : extractReason(stderr, argv) || `exit code ${exitCode}`;
}

/** What may be quoted of a command's stderr; empty if nothing. */
export function extractReason(stderr: string, argv: readonly string[] = []): string {
  const lines = stderr.trim().split('\n');
  if (process.env[SHOW_STDERR] === '1') return lines.slice(-5).join('; ').replaceAll(OWN_LINE, '');
  const own = lines.find((line) => line.startsWith(OWN_LINE) && line !== OWN_LINE)?.slice(OWN_LINE.length);
  const missing = /([\w.-]+): (?:command )?not found$/m.exec(stderr)?.[1];
  const isInCommand = missing !== undefined && argv.some((word) => word.split(/[^\w.-]+/).includes(missing));
  const ofSystem = SYSTEM_ERRORS.find((words) => stderr.toLowerCase().includes(words.toLowerCase()));
  return [own, isInCommand ? `${missing} is not installed` : ofSystem].filter(Boolean).join(': ');
}

/** Ends a script with a message that an error may quote. The shell expands `message` as in double quotes. */
export function failWith(message: string): string {
  return `{ echo "${OWN_LINE}${message}" >&2; exit 1; }`;
}

function nameProgram([path = '']: readonly string[]): string {
  const name = posix.basename(path);
  return name === 'sh' || name === 'bash' ? 'a script' : name;
}
