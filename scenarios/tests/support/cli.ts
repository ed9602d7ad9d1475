import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../../src/core/paths.js';

/** Directory for the runs of the tests. CI keeps it. */
export const REPORTS = join(packageRoot(), 'reports', 'ci');
/** Apart from the runs that other tests interrupt or break. */
export const CATALOGUE_REPORTS = join(REPORTS, 'catalogue');
const MAIN = join(packageRoot(), 'dist', 'cli', 'main.js');

/** Starts the compiled command line as a user would, without a terminal. COLUMNS keeps each message on one line. */
export function startCli(args: readonly string[], environment: Record<string, string> = {}, cwd = packageRoot()) {
  return execa('node', [MAIN, ...args], {
    reject: false,
    cwd,
    env: { NO_COLOR: '1', COLUMNS: '10000', ...environment },
  });
}

/** The stdout of a command. @throws Error with all its output, unless it ends with 0. */
export async function succeed(args: readonly string[], environment?: Record<string, string>): Promise<string> {
  const { exitCode, stdout, stderr } = await startCli(args, environment);
  if (exitCode !== 0) throw new Error(`${args.join(' ')} ended with ${exitCode}:\n${stderr}\n${stdout}`);
  return stdout;
}

/** As `succeed`, with `--json`. */
export async function succeedWithJson<T>(args: readonly string[], environment?: Record<string, string>): Promise<T> {
  return JSON.parse(await succeed([...args, '--json'], environment)) as T;
}

/** Removes the stacks and labs that the test file has left running. */
export async function down(): Promise<void> {
  await succeed(['down']);
}

/** Resolves when the process has written that on stderr, or has ended. */
export function said(process: ReturnType<typeof startCli>, sign: RegExp): Promise<void> {
  return new Promise((resolve) => {
    process.stderr.on('data', (text: Buffer) => sign.test(text.toString()) && resolve());
    void process.then(() => resolve());
  });
}

/** The newest run or campaign with that seed among those in a directory. */
export function newestOfSeed(directory: string, seed: number): string {
  const names = readdirSync(directory).filter((name) => name.endsWith(`-${seed}`));
  return join(directory, names.sort().at(-1) ?? 'none');
}

export function latestDirectory(name: string): string {
  return join(CATALOGUE_REPORTS, name.split('/').at(-1) ?? name, 'latest');
}

/** Names of the scenarios in a JUnit file, in its order. */
export function suitesIn(junit: string): string[] {
  return [...readFileSync(junit, 'utf8').matchAll(/<testsuite name="([^"]+)"/g)].map(([, name = '']) => name);
}
