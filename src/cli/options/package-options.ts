import { InvalidArgumentError, Option } from 'commander';
import { oneOf } from '../../core/nearest.js';
import {
  DEFAULT_SUITE,
  HAPROXY_IN,
  POSTGRESQL_IN,
  SUITES,
  type Packages,
  type Suite,
} from '../../infra/images/packages.js';
import { PROGRAMS } from '../../cluster/topology/packages.js';
import type { Running } from '../../cluster/components/known-bugs/bug.js';
import { isSince, PATRONI_IN } from '../../cluster/components/patroni/versions.js';

/** The options of a stack for the packages that it is made of; scenarios have the same keys in `stack`. */
export const SUITE_OPTION = new Option('--suite <name>', 'the Debian release of all programs').choices(SUITES);
export const VERSIONS_OPTION = new Option(
  '--versions <program=suite,...>',
  'programs from another Debian release, by its name or their version: patroni=forky,postgresql=15',
).argParser(parseVersions);
export const PATRONI_SOURCE_OPTION = new Option(
  '--patroni-source <dir[@ref]>',
  'a git checkout of Patroni instead of its package',
);

const BUILT_IN: Readonly<Record<string, Readonly<Record<Suite, string>>>> = {
  patroni: PATRONI_IN,
  postgresql: POSTGRESQL_IN,
  haproxy: HAPROXY_IN,
};

/** The Debian release of that name, or with that version of the program. @throws InvalidArgumentError */
function findSuite(program: string, wanted: string): Suite {
  const versions = BUILT_IN[program];
  const [suite, second] = SUITES.filter(
    (one) => one === wanted || (versions && `${versions[one]}.`.startsWith(`${wanted}.`)),
  );
  if (suite !== undefined && second === undefined) return suite;
  if (!versions)
    throw new InvalidArgumentError(
      `Expected the Debian release of ${program}: ${oneOf(SUITES)}. docs/stacks.md lists their versions.`,
    );
  const choices = oneOf(SUITES.map((one) => `${versions[one]} (${one})`));
  const next = SUITES.find((one) => isSince(versions[one], wanted)) ?? DEFAULT_SUITE;
  const source = program === 'patroni' ? ' --patroni-source DIR@TAG runs any other.' : '';
  throw new InvalidArgumentError(
    `Expected a built-in version of ${program}: ${choices}. Try \`--versions ${program}=${versions[next]}\`.${source}`,
  );
}

/** Parses `patroni=4.1,etcd=bookworm`. @throws InvalidArgumentError, which commander turns into exit code 64. */
export function parseVersions(text: string, before: Packages['versions'] = {}): NonNullable<Packages['versions']> {
  const pairs = text.split(',').map((pair) => {
    const [program = '', suite = '', ...more] = pair.trim().split('=');
    const isKnown = PROGRAMS.includes(program) && suite !== '' && more.length === 0;
    if (isKnown) return [program, findSuite(program, suite)];
    throw new InvalidArgumentError(
      `Expected ${oneOf(PROGRAMS)}, with a version or a Debian release: patroni=forky,postgresql=15.`,
    );
  });
  return { ...before, ...(Object.fromEntries(pairs) as NonNullable<Packages['versions']>) };
}

export const RUNNING_OPTION = new Option(
  '--running <program=version,...>',
  'your releases of patroni, postgresql, haproxy, pgbouncer, etcd, vip-manager',
).argParser(parseRunning);

/** A package's revision may follow. A bug comes and goes with a patch release, so "3.0" is not enough. */
const RUNNING =
  /^(?:(haproxy|pgbouncer|patroni|etcd|vip-manager)=v?(\d+\.\d+\.\d+)|(postgresql)=([1-9]\d)(?:\.\d+)?)(?:[-+~][\w.+~-]+)?$/;

/** Adds to what earlier uses of the option have said. @throws InvalidArgumentError */
export function parseRunning(text: string, before: Running = {}): Running {
  return text.split(',').reduce((all, pair) => {
    const [program, version] = RUNNING.exec(pair.trim().toLowerCase())?.slice(1).filter(Boolean) ?? [];
    if (program === undefined)
      throw new InvalidArgumentError(
        'Expected full versions of these programs: haproxy=3.0.11,patroni=4.0.7,postgresql=17,etcd=3.5.16,vip-manager=4.0.0,pgbouncer=1.24.1.',
      );
    if (program in all) throw new InvalidArgumentError(`Expected one version of ${program}, got two.`);
    return { ...all, [program]: version };
  }, before);
}
