import { InvalidArgumentError, Option } from 'commander';
import { oneOf } from '../../core/nearest.js';
import { SUITES, type Packages } from '../../core/packages.js';
import { describeOrigins, parseOrigin, PROGRAMS, resolveBinaries } from '../../cluster/topology/origins.js';
import { parseRunning } from '../../deployment/input/parse-facts.js';

/** The options of a stack for the packages that it is made of; scenarios have the same keys in `stack`. */
export const SUITE_OPTION = new Option('--suite <name>', 'the Debian release of all programs').choices(SUITES);
export const VERSIONS_OPTION = new Option(
  '--versions <program=version,...>',
  'other versions, or your own binary: postgresql=16,patroni=3.3.5,etcd=./etcd',
).argParser(parseVersions);
export const PATRONI_SOURCE_OPTION = new Option(
  '--patroni-source <dir[@ref]>',
  'a git checkout of Patroni instead of its package',
);

/** Parses `patroni=4.1,etcd=./etcd`. @throws InvalidArgumentError, which commander turns into exit code 64. */
export function parseVersions(text: string, before: Packages['versions'] = {}): NonNullable<Packages['versions']> {
  const pairs = text.split(',').map((pair) => {
    const [, program = '', written = ''] = /^([^=]+)=(.+)$/.exec(pair.trim()) ?? [];
    if (!PROGRAMS.includes(program))
      throw new InvalidArgumentError(
        `Expected ${oneOf(PROGRAMS)}, with a version, a Debian release or a binary: patroni=forky,postgresql=15.`,
      );
    const origin = parseOrigin(program, written);
    if (origin === undefined) throw new InvalidArgumentError(`Expected ${describeOrigins(program)}.`);
    return [program, origin] as const;
  });
  return resolveBinaries({ versions: { ...before, ...Object.fromEntries(pairs) } }, '.').versions;
}

export const RUNNING_OPTION = new Option(
  '--running <program=version,...>',
  'your releases of patroni, postgresql, haproxy, pgbouncer, etcd, vip-manager',
).argParser(parseRunning);
