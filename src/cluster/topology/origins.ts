import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { z } from 'zod';
import { oneOf } from '../../core/nearest.js';
import type { Path } from '../../core/yaml/source.js';
import { BINARY_PROGRAMS, listBinaries } from '../../infra/images/binaries.js';
import {
  HAPROXY_IN,
  isBinary,
  isOfRelease,
  isSuite,
  MOVING_SUITE,
  PATRONI_IN,
  POSTGRESQL_IN,
  SUITES,
  type Origin,
  type Packages,
  type Suite,
} from '../../core/packages.js';
import { DCS_MODELS, DCS_NAMES } from '../components/dcs-models.js';

const IN_EVERY_SUITE: readonly string[] = [
  'patroni',
  'postgresql',
  'haproxy',
  ...DCS_NAMES.filter((name) => DCS_MODELS[name].isInEverySuite),
];

/** The programs that may come from elsewhere than the rest of the stack. */
export const PROGRAMS: readonly string[] = [...new Set([...IN_EVERY_SUITE, ...BINARY_PROGRAMS])];

const PACKAGED: Readonly<Record<string, Readonly<Record<Suite, string>>>> = {
  patroni: PATRONI_IN,
  postgresql: POSTGRESQL_IN,
  haproxy: HAPROXY_IN,
};

/** The releases that are fetched where Debian lacks them. Only the registry knows which of them exist. */
const FETCHED: Readonly<Record<string, { pattern: RegExp; text: string }>> = {
  patroni: {
    pattern: /^(?:2\.[1-9]|(?:[3-9]|[1-9]\d)\.\d+)(?:\.\d+)?$/,
    text: 'a release of Patroni from 2.1 on, such as 3.3 or 3.3.5',
  },
  postgresql: {
    pattern: /^(?:1[3-9]|[2-9]\d)(?:\.\d+)?$/,
    text: 'a release of PostgreSQL from 13 on, such as 16 or 16.4',
  },
};

/** Reads what a user has chosen for a program; undefined if it cannot come from there. */
export function parseOrigin(program: string, text: string): Origin | undefined {
  if (isSuite(text)) return IN_EVERY_SUITE.includes(program) ? text : undefined;
  if (isBinary(text)) return BINARY_PROGRAMS.includes(program) ? text : undefined;
  const release = text.replace(/^v/, '');
  const suite = findSuite(program, release);
  // A number must not turn into whatever the moving suite has later.
  const isStable = suite !== undefined && suite !== MOVING_SUITE;
  return !isStable && FETCHED[program]?.pattern.test(release) ? release : suite;
}

/** The only suite that has such a version of the program. */
function findSuite(program: string, version: string): Suite | undefined {
  // Only PostgreSQL names a branch by one number. Patroni 3 would be 3.0.2 from bookworm, although 3.3 exists.
  if (program !== 'postgresql' && !version.includes('.')) return undefined;
  const packaged = PACKAGED[program];
  const found = SUITES.filter((suite) => packaged && isOfRelease(packaged[suite], version));
  return found.length === 1 ? found[0] : undefined;
}

/** What `parseOrigin` takes for a program, as the object of "expected". */
export function describeOrigins(program: string): string {
  const packaged = PACKAGED[program];
  const suites = oneOf(SUITES.map((suite) => (packaged ? `${suite} (${packaged[suite]})` : suite)));
  const choices = [
    FETCHED[program]?.text,
    BINARY_PROGRAMS.includes(program) && `the path of your own binary, such as ./${program}`,
    IN_EVERY_SUITE.includes(program) && `the package of Debian ${suites}`,
  ];
  return choices.filter(Boolean).join(', or ');
}

/** Whether a value at this path of a file is a version. As a number of YAML, 16.10 would be 16.1. */
export function isVersionPath(path: Path): boolean {
  return /^(?:stack\.)?(?:versions\.[^.]+|\w+Upgrade)$/.test(path.join('.'));
}

export function defineOriginSchema(program: string): z.ZodType<Origin, string | number> {
  const error = `expected ${describeOrigins(program)}`;
  return z.union([z.string(), z.number()], { error }).transform((written, context) => {
    // Only a program can pass such a number: a file's are read as text.
    if (typeof written === 'number' && !Number.isInteger(written))
      context.addIssue({
        code: 'custom',
        message: 'expected a version in quotes, since 16.10 and 16.1 are one number',
      });
    const origin = parseOrigin(program, String(written));
    if (origin === undefined) context.addIssue({ code: 'custom', message: error });
    return origin ?? z.NEVER;
  });
}

/** Makes the paths of binaries absolute. `folder` is that of the file which names them. */
export function resolveBinaries<T extends Pick<Packages, 'versions'>>(stack: T, folder: string): T {
  const paths = listBinaries(stack).map(
    ({ program, path }) => [program, resolve(folder, path.replace(/^~(?=\/)/, homedir))] as const,
  );
  return paths.length === 0 ? stack : { ...stack, versions: { ...stack.versions, ...Object.fromEntries(paths) } };
}

/** The `versions` of a stack after a command has chosen some. The other programs stay as they are. */
export function mergeVersions(
  own: Pick<Packages, 'versions'>,
  chosen: Pick<Packages, 'versions'>,
): Pick<Packages, 'versions'> {
  return chosen.versions ? { versions: { ...own.versions, ...resolveBinaries(chosen, '.').versions } } : {};
}
