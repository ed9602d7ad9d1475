import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EnvironmentError, messageOf, UsageError } from '../../core/errors.js';
import { stateDirectory } from '../../core/paths.js';
import type { Engine } from '../docker/engine.js';
import { describeError } from '../docker/engine-errors.js';
import { MIRROR_VARIABLE } from './mirror.js';

export const NETWORK_TROUBLE =
  /failed to fetch|could not resolve|temporary failure|connection (?:timed out|failed|reset)|hash sum mismatch/i;
/** Lines that name a cause, the most telling kind first. apt ends with errors that only follow from an earlier one. */
const CAUSES = [/failed to fetch/i, NETWORK_TROUBLE, /^E: (?!Sub-process)/, /\b(?:error|fatal)\b/i];
const EXIT_CODE = /(?:non-zero code:|exit status) (\d+)/;
const LONGEST_CAUSE = 300;

/** The failures that have been reported, by engine. Each fault and each run that needs an image tries to build it. */
const reported = new WeakMap<Engine, Set<string>>();

/**
 * The error of a failed build, as one line; its output goes to a file. Only the first error of the same failure has the
 * cause and the hint. `what` is the name of the image, or of the stage.
 */
export function buildFailure(
  engine: Engine,
  what: string,
  output: readonly string[],
  cause: unknown,
): EnvironmentError {
  const said = describeError(cause);
  const why = causeIn(output, said);
  const log = saveLog(what, [...output, said]);
  const earlier = reported.get(engine) ?? new Set();
  const key = `${what} ${why}`;
  const code = 'IMAGE_BUILD_FAILED';
  if (earlier.has(key)) return new EnvironmentError(`building ${what} failed as before (${log})`, { code, cause });
  reported.set(engine, earlier.add(key));
  const hint =
    '`patroni-chaos setup` provides the base image. The build installs Debian packages: containers must reach the ' +
    `mirror of the base image, through a proxy if there is one. ${MIRROR_VARIABLE} names another mirror.`;
  return new EnvironmentError(`building ${what} failed: ${why} (${log})`, { code, hint, cause });
}

/** The error of a build in which a script of compose/images/versions has refused the user's choice; otherwise null. */
export function findRefusal(output: readonly string[], cause: unknown): UsageError | null {
  if (EXIT_CODE.exec(describeError(cause))?.[1] !== '64') return null;
  return new UsageError(listLastStep(output).at(-1) ?? describeError(cause), { code: 'VERSION_REFUSED', cause });
}

/** What the last command of a build has printed. */
function listLastStep(output: readonly string[]): string[] {
  const ofStep = output.slice(output.findLastIndex((line) => /^(?:\[\d+\/\d+\] )?Step \d+/i.test(line)) + 1);
  return ofStep.filter((line) => !/^(?: ---> |Removing intermediate container)/.test(line));
}

/** The engine says only that a command has failed, and quotes all of it. The reason is in that command's output. */
function causeIn(output: readonly string[], said: string): string {
  const exitCode = EXIT_CODE.exec(said)?.[1];
  if (exitCode === undefined) return said.replace(/\s+/g, ' ');
  const lines = listLastStep(output);
  const telling = CAUSES.map((pattern) => lines.find((line) => pattern.test(line))).find(Boolean) ?? lines.at(-1);
  return telling?.trim().slice(0, LONGEST_CAUSE) ?? `a command ended with exit code ${exitCode}`;
}

/** Returns where the log is, or why it is not. Each image keeps only its last one. */
function saveLog(what: string, lines: readonly string[]): string {
  const folder = join(stateDirectory(), 'build-logs');
  const path = join(folder, `${what.replace(/[^\w.-]+/g, '-')}.log`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(path, `${lines.join('\n')}\n`, { mode: 0o600 });
    return `full log: ${path}`;
  } catch (error) {
    return `its log could not be saved: ${messageOf(error)}`;
  }
}
