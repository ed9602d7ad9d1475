import { shellQuoted } from './shell.js';

/** The Debian releases whose packages can make the images of a stack, oldest first. */
export const SUITES = ['bullseye', 'bookworm', 'trixie', 'forky'] as const;
export type Suite = (typeof SUITES)[number];
export const DEFAULT_SUITE: Suite = 'trixie';

/** Debian's testing, whose packages move on to new releases. The other suites keep theirs. */
export const MOVING_SUITE: Suite = 'forky';

/**
 * The PostgreSQL of each Debian release. These tables serve to plan before an image exists. What an image has is read
 * from it (infra/images/node-parts.ts), and what ran from the cluster.
 */
export const POSTGRESQL_IN: Readonly<Record<Suite, string>> = {
  bullseye: '13',
  bookworm: '15',
  trixie: '17',
  forky: '18',
};

/** The Patroni of each Debian release. */
export const PATRONI_IN: Readonly<Record<Suite, string>> = {
  bullseye: '2.0.2',
  bookworm: '3.0.2',
  trixie: '4.0.7',
  forky: '4.1.5',
};

export const HAPROXY_IN: Readonly<Record<Suite, string>> = {
  bullseye: '2.2.9',
  bookworm: '2.6.12',
  trixie: '3.0.11',
  forky: '3.2.26',
};

/** A program that may come from elsewhere than the rest of the stack: one of PROGRAMS (topology/origins.ts). */
export type Program = string;

/** Where a program comes from: the name of a suite, the number of a release, or the path of the user's binary. */
export type Origin = string;

/** Where the releases are fetched that Debian lacks. */
export const RELEASE_SOURCES = { patroni: 'PyPI', postgresql: 'conda-forge' } as const;

export function isSuite(origin: Origin | undefined): origin is Suite {
  return SUITES.some((suite) => suite === origin);
}

export function isRelease(origin: Origin): boolean {
  return /^\d+(?:\.\d+)*$/.test(origin);
}

export function isBinary(origin: Origin): boolean {
  return /[/\\]/.test(origin);
}

/** The packages that the images of a stack are made of. */
export interface Packages {
  suite: Suite;
  /** The origin of each program that does not come from `suite`. */
  versions?: Readonly<Record<Program, Origin | undefined>> | undefined;
  /** A git checkout of Patroni that replaces its package: `DIR`, or `DIR@ref`. */
  patroniSource?: string | undefined;
  /** The Patroni that the fault `patroni-upgrade` installs. The images have both. */
  patroniUpgrade?: Origin | undefined;
  /** The PostgreSQL that the fault `major-upgrade` installs, likewise. */
  postgresqlUpgrade?: Origin | undefined;
  /** Whether there is a newer image of each node, with PostgreSQL's security updates, for the fault `minor-upgrade`. */
  minorUpgrade?: boolean | undefined;
}

/** Whether a version is the wanted release, or belongs to the wanted branch: 16.4 is of 16, and not of 1. */
export function isOfRelease(version: string, wanted: string): boolean {
  return `${version}.`.startsWith(`${wanted}.`);
}

/**
 * Returns where a chosen program is expected to come from. A release that the moving suite had is chosen by its
 * number, so that it can be fetched once that suite has moved on.
 */
export function expectOrigin(program: Program, chosen: Origin): Origin {
  const packaged = { patroni: PATRONI_IN, postgresql: POSTGRESQL_IN }[program]?.[MOVING_SUITE];
  return packaged !== undefined && isOfRelease(packaged, chosen) ? MOVING_SUITE : chosen;
}

/** Returns what was chosen for a program. */
export function findChoice({ suite, versions = {} }: Packages, program: Program): Origin {
  return versions[program] ?? suite;
}

/** Returns where a program is expected to come from. */
export function findOrigin(packages: Packages, program: Program): Origin {
  return expectOrigin(program, findChoice(packages, program));
}

/** The major version of the PostgreSQL that a stack starts with. */
export function findPostgresqlMajor(packages: Packages): number {
  const origin = findOrigin(packages, 'postgresql');
  return Number.parseInt(isSuite(origin) ? POSTGRESQL_IN[origin] : origin, 10);
}

/** The Patroni that a stack starts with, unless a checkout replaces it. The newest release of a branch is "3.3.x". */
export function findPatroniRelease(packages: Packages): string {
  const origin = findOrigin(packages, 'patroni');
  if (isSuite(origin)) return PATRONI_IN[origin];
  // Letters sort after numbers, so it compares as later than each release of its branch.
  return origin.split('.').length === 2 ? `${origin}.x` : origin;
}

/** All suites that the packages come from. */
export function suitesOf({ suite, versions = {}, patroniUpgrade, postgresqlUpgrade }: Packages): Suite[] {
  const upgrades = { patroni: patroniUpgrade, postgresql: postgresqlUpgrade };
  const choices = [...Object.entries(versions), ...Object.entries(upgrades)];
  const origins = choices.map(([program, chosen]) => chosen && expectOrigin(program, chosen));
  return [...new Set([suite, ...origins.filter(isSuite)])];
}

/** Where the programs of a run came from, as run.json has it: `versions` are the measured ones there. */
export interface PackagesOfRun {
  /** The Debian suite. Absent in runs of before 0.3. */
  suite?: Suite | undefined;
  /** The suite of each program that came from another one. */
  suites?: Packages['versions'];
  /** The number or the binary that was chosen for each program that came from no suite. */
  origins?: Packages['versions'];
  /** The checkout that replaced Patroni's package: `DIR@commit`. */
  patroniSource?: string | undefined;
}

/** The packages of a scenario's `stack` as run.json has them. */
export function packagesOfRun({ suite, versions, patroniSource }: Packages): PackagesOfRun {
  const chosen = Object.entries(versions ?? {});
  const suites = chosen.filter(([, origin]) => isSuite(origin));
  const origins = chosen.filter(([, origin]) => origin !== undefined && !isSuite(origin));
  return {
    suite,
    ...(versions === undefined ? {} : { suites: Object.fromEntries(suites) }),
    ...(origins.length === 0 ? {} : { origins: Object.fromEntries(origins) }),
    ...(patroniSource === undefined ? {} : { patroniSource }),
  };
}

/** The options of the command line for the packages of a run, each with a space before it. */
export function formatPackages({ suite, suites, origins, patroniSource }: PackagesOfRun): string {
  const others = Object.entries({ ...suites, ...origins }).map(([program, from]) => `${program}=${from}`);
  return [
    suite === undefined ? '' : ` --suite ${suite}`,
    others.length === 0 ? '' : ` --versions ${shellQuoted(others.join(','))}`,
    patroniSource === undefined ? '' : ` --patroni-source ${shellQuoted(patroniSource)}`,
  ].join('');
}

/** The name of an image of ours, with these packages too. */
export function withDebianPackages(image: string, packages: readonly string[]): string {
  return image.replace(/^[^:]+/, (name) => {
    const [stage = '', ...present] = name.split('.');
    return [stage, ...new Set([...present, ...packages].sort())].join('.');
  });
}
