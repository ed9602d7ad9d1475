import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';
import { UsageError, EnvironmentError } from '../../core/errors.js';
import { lastOutputLines } from '../../core/programs.js';
import { readUserText } from '../../core/user-text.js';
import type { Engine } from './engine.js';
import { parseAnswer } from '../../core/json.js';
import { extractReason } from '../../core/command-failure.js';

/** The user's own compose file, as Compose itself reads it: with its variables, its .env file and its includes. */
export interface ComposeFile {
  /** Absolute. */
  path: string;
  /** The name that its project has without `-p` or COMPOSE_PROJECT_NAME. */
  project: string;
  /** The services that `up` would start. */
  services: Readonly<Record<string, { labels: Readonly<Record<string, string>> }>>;
}

const ERROR_OF_UP = /^(error|failed to|dependency failed|service |network |external volume ).*/gim;

const labels = z.record(z.string(), z.coerce.string()).nullish();
const configSchema = z.object({
  name: z.string(),
  services: z.record(z.string(), z.object({ labels })).nullish(),
});

/**
 * Reads the file with `docker compose config`.
 * @throws UsageError `COMPOSE_FILE` with Compose's words, EnvironmentError `COMPOSE_MISSING`.
 */
export async function readComposeFile(file: string, engine: Pick<Engine, 'environment'>): Promise<ComposeFile> {
  // Compose's own message for a file that is not there names another file.
  await readUserText(file, 'a compose file');
  const path = resolve(file);
  const text = await compose(path, ['config', '--format', 'json'], engine).catch((cause: unknown) => {
    throw refused(path, cause);
  });
  const { name, services } = configSchema.parse(parseAnswer(text, 'Docker Compose'));
  const entries = Object.entries(services ?? {}).map(([service, own]) => [service, { labels: own.labels ?? {} }]);
  return { path, project: name, services: Object.fromEntries(entries) as ComposeFile['services'] };
}

/**
 * Starts a project, as its owner would. Images of ours that it names have the tag `imageTag`.
 * @throws EnvironmentError `COMPOSE_UP` with Compose's words.
 */
export async function startProject(
  { path, project }: ComposeFile,
  { environment }: Pick<Engine, 'environment'>,
  { signal, imageTag }: { signal: AbortSignal; imageTag: string },
): Promise<void> {
  const own = { environment: { ...environment, PATRONI_CHAOS_TAG: imageTag } };
  try {
    await compose(path, ['--project-name', project, 'up', '--detach', '--no-recreate'], own, signal);
  } catch (cause) {
    signal.throwIfAborted();
    // Builds and hooks print there too.
    const words = lastOutputLines(cause, Infinity);
    const reason = maskComposeError(words.match(ERROR_OF_UP)?.at(-1) ?? extractReason(words));
    throw new EnvironmentError(`docker compose up failed${reason && `: ${reason}`}`, {
      code: 'COMPOSE_UP',
      hint: `Start it yourself, and try again: ${commandFor(path)} up -d`,
    });
  }
}

/** The names that Compose looks for, in its order (compose-go, cli/options.go). */
export const DEFAULT_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

/**
 * The file with the override beside it, if Compose would read both in their folder: with `--file` it reads no other.
 * @param path Absolute.
 */
export function withOverride(path: string): string[] {
  const beside = (names: readonly string[]) => names.map((name) => join(dirname(path), name)).find(existsSync);
  const override = beside(DEFAULT_FILES) === path ? beside(OVERRIDES) : undefined;
  return override === undefined ? [path] : [path, override];
}

/** The beginning of a command for the user that reads the same files. */
function commandFor(path: string): string {
  return `docker compose -f ${withOverride(path).join(' -f ')}`;
}

async function compose(
  path: string,
  args: readonly string[],
  { environment }: Pick<Engine, 'environment'>,
  cancelSignal?: AbortSignal,
): Promise<string> {
  const options = { env: environment, stdin: 'ignore' as const, ...(cancelSignal ? { cancelSignal } : {}) };
  const files = withOverride(path).flatMap((file) => ['--file', file]);
  return (await execa('docker', ['compose', ...files, ...args], options)).stdout;
}

/** Compose's error without the values that it refuses, which it quotes or prints on a further line. */
export function maskComposeError(stderr: string): string {
  const reason = stderr.split('\n').find((line) => !/^(time=|WARN|$)/.test(line)) ?? '';
  return reason.replace(/"(?![\w.-]*").*/, '…');
}

/** What `docker compose` says without the plugin. */
export const LACKS_COMPOSE = /is not a docker command|unknown (?:command|shorthand flag|flag: --project-name)/;

export function describeMissingCompose(): EnvironmentError {
  const hint = 'Run "patroni-chaos setup", or install Docker Compose v2: "docker compose version" must answer.';
  return new EnvironmentError('Docker Compose v2 is missing', { code: 'COMPOSE_MISSING', hint });
}

/** The error has no cause, since that would have the output: the project with all its variables. */
function refused(path: string, failure: unknown): Error {
  const words = lastOutputLines(failure, Infinity);
  if (words.includes('ENOENT') || LACKS_COMPOSE.test(words)) return describeMissingCompose();
  return new UsageError(`${path} is not a compose file that Docker Compose accepts: ${maskComposeError(words)}`, {
    code: 'COMPOSE_FILE',
    hint: `${commandFor(path)} config shows the same. Does it need variables, or a .env file beside it?`,
  });
}
