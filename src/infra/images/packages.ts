import { shellQuoted } from '../../core/shell.js';
import type { ImageTarget } from './build-context.js';
import { stageOf } from './extra-packages.js';

/** The Debian releases whose packages can make the images of a stack, oldest first. */
export const SUITES = ['bullseye', 'bookworm', 'trixie', 'forky'] as const;
export type Suite = (typeof SUITES)[number];
export const DEFAULT_SUITE: Suite = 'trixie';

/** The PostgreSQL of each Debian release. */
export const POSTGRESQL_IN: Readonly<Record<Suite, string>> = {
  bullseye: '13',
  bookworm: '15',
  trixie: '17',
  forky: '18',
};

export const HAPROXY_IN: Readonly<Record<Suite, string>> = {
  bullseye: '2.2.9',
  bookworm: '2.6.12',
  trixie: '3.0.11',
  forky: '3.2.26',
};

/** A program that may come from another suite than the rest of the stack: one of PROGRAMS (topology/packages.ts). */
type Program = string;

/** The packages that the images of a stack are made of. */
export interface Packages {
  suite: Suite;
  /** The suite of each program that does not come from `suite`. */
  versions?: Readonly<Record<Program, Suite | undefined>> | undefined;
  /** A git checkout of Patroni that replaces its package: `DIR`, or `DIR@ref`. */
  patroniSource?: string | undefined;
  /** The suite of the Patroni that the fault `patroni-upgrade` installs. The images have both. */
  patroniUpgrade?: Suite | undefined;
  /** The suite of the PostgreSQL that the fault `major-upgrade` installs, likewise. */
  postgresqlUpgrade?: Suite | undefined;
  /** Whether there is a newer image of each node, with PostgreSQL's security updates, for the fault `minor-upgrade`. */
  minorUpgrade?: boolean | undefined;
}

/** The program that decides from which suite an image is built, where the image does not have that program's name. */
const PROGRAM_OF: Readonly<Record<ImageTarget, Program>> = {
  'haproxy-keepalived': 'haproxy',
  subscriber: 'postgresql',
};

/** Whether an image has Patroni in it. PostgreSQL decides the suite of such an image: Patroni is only Python. */
export function hasPatroni(target: ImageTarget): boolean {
  return stageOf(target) === 'patroni' || target.startsWith('patroni-');
}

/** The suite that an image of the stack is built from. */
export function suiteOfImage(packages: Packages, target: ImageTarget): Suite {
  // Old programs run on a newer Debian, but not the other way round.
  if (hasPatroni(target)) return packages.postgresqlUpgrade ?? suiteOf(packages, 'postgresql');
  return suiteOf(packages, PROGRAM_OF[stageOf(target)] ?? stageOf(target));
}

/** The suite that a program comes from. */
export function suiteOf({ suite, versions = {} }: Packages, program: Program): Suite {
  return versions[program] ?? suite;
}

/** All suites that the packages come from. */
export function suitesOf({ suite, versions = {}, patroniUpgrade, postgresqlUpgrade }: Packages): Suite[] {
  const all = [suite, ...Object.values(versions), patroniUpgrade, postgresqlUpgrade];
  return [...new Set(all.filter((from) => from !== undefined))];
}

/** Where the programs of a run came from, as run.json has it: `versions` are the measured ones there. */
export interface PackagesOfRun {
  /** The Debian suite. Absent in runs of before 0.3. */
  suite?: Suite | undefined;
  /** The suite of each program that came from another one. */
  suites?: Packages['versions'];
  /** The checkout that replaced Patroni's package: `DIR@commit`. */
  patroniSource?: string | undefined;
}

/** The packages of a scenario's `stack` as run.json has them. */
export function packagesOfRun({ suite, versions, patroniSource }: Packages): PackagesOfRun {
  return {
    suite,
    ...(versions === undefined ? {} : { suites: versions }),
    ...(patroniSource === undefined ? {} : { patroniSource }),
  };
}

/** The options of the command line for the packages of a run, each with a space before it. */
export function formatPackages({ suite, suites = {}, patroniSource }: PackagesOfRun): string {
  const others = Object.entries(suites).map(([program, from]) => `${program}=${from}`);
  return [
    suite === undefined ? '' : ` --suite ${suite}`,
    others.length === 0 ? '' : ` --versions ${others.join(',')}`,
    patroniSource === undefined ? '' : ` --patroni-source ${shellQuoted(patroniSource)}`,
  ].join('');
}
