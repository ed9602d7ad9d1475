import { isSince } from '../components/patroni/versions.js';
import { NotPossibleError, UsageError } from '../../core/errors.js';
import { isContrib, describeSuitesOf, packagesOfExtensions, suitesOfExtension } from '../../infra/images/extensions.js';
import {
  expectOrigin,
  isSuite,
  findOrigin,
  findPostgresqlMajor,
  DEFAULT_SUITE,
  POSTGRESQL_IN,
  type Packages,
} from '../../core/packages.js';
import { SETTING_ROWS, type SettingName } from '../components/settings-table.js';
import type { SettingOverrides, StackSettings } from '../components/settings.js';
import { usesSetting, type Topology } from './topology.js';
import { hasSites } from '../components/sites.js';
import { patroniVersionOf } from './packages.js';
import { oneOf } from '../../core/nearest.js';

/** "4.0.7" and "17.6". */
type ProgramVersions = Record<'patroni' | 'postgresql', string>;

/** A setting that the versions of a stack do not have, or an upgrade that would not be one. */
interface VersionProblem {
  name: SettingName | 'topology' | 'extensions' | 'minorUpgrade' | 'versions' | (typeof UPGRADES)[number][0];
  message: string;
  /** The key of `versions` that is at fault. */
  program?: string;
  /** No scenario could run with this choice, so it is refused also where a run would be skipped. */
  isFatal?: boolean;
}

/** The keys of `stack` that name a release to upgrade to, and the program that is upgraded. */
const UPGRADES = [
  ['patroniUpgrade', 'patroni'],
  ['postgresqlUpgrade', 'postgresql'],
] as const;

const LABELS = { patroni: 'Patroni', postgresql: 'PostgreSQL' } as const;

function unknownTo(running: ProgramVersions, settings: SettingOverrides, topology: Topology): VersionProblem[] {
  return SETTING_ROWS.flatMap(([name, { nativeName, requires }]) => {
    const needed = (usesSetting(topology, name) && requires?.(settings[name])) || {};
    const value = `${nativeName}: ${String(settings[name])}`;
    return (['patroni', 'postgresql'] as const).flatMap((program) => {
      const [since, got] = [needed[program], running[program]];
      if (since === undefined || isSince(got, since)) return [];
      return [{ name, message: `expected ${LABELS[program]} ${since} or later for ${value}, got ${got}` }];
    });
  });
}

/**
 * What the versions of a stack cannot do: settings that they do not have, and upgrades to no newer release. The version
 * of a checkout is known only when it runs.
 */
export function versionProblems({ settings, topology }: Stack): VersionProblem[] {
  const packages: Packages = settings.packages ?? { suite: DEFAULT_SUITE };
  const { patroni, postgresql } = findVersions(packages);
  return [
    ...findBadPairs(packages),
    ...unknownTo({ patroni, postgresql }, settings, topology),
    ...noUpgrades(packages),
    ...findNoNewerMinor(packages),
    ...noSites(patroni, topology),
    ...noExtensions(packages, topology),
  ];
}

function findVersions(packages: Packages): ProgramVersions {
  return { patroni: patroniVersionOf(packages), postgresql: String(findPostgresqlMajor(packages)) };
}

/** The first Patroni for each PostgreSQL that an older one cannot run. */
const FIRST_PATRONI = [{ postgresql: '14', patroni: '2.1' }] as const;

/** Why that Patroni cannot run that PostgreSQL; null if it can. */
export function findPairProblem({ patroni, postgresql }: ProgramVersions): string | null {
  const first = FIRST_PATRONI.find((row) => isSince(postgresql, row.postgresql) && !isSince(patroni, row.patroni));
  if (!first) return null;
  const older = `postgresql=${Number(first.postgresql) - 1}`;
  return `expected Patroni ${first.patroni} or later for PostgreSQL ${postgresql}, got ${patroni}: it runs with ${older}`;
}

function findBadPairs(packages: Packages): VersionProblem[] {
  const postgresql = expectOrigin('postgresql', packages.postgresqlUpgrade ?? findOrigin(packages, 'postgresql'));
  // Stack files may mix Debian's packages as they like.
  if (isSuite(postgresql) && isSuite(findOrigin(packages, 'patroni'))) return [];
  const message = findPairProblem(findVersions({ ...packages, versions: { ...packages.versions, postgresql } }));
  return message === null ? [] : [{ name: 'versions', program: 'patroni', message, isFatal: true }];
}

function findNoNewerMinor(packages: Packages): VersionProblem[] {
  const origin = findOrigin(packages, 'postgresql');
  if (!packages.minorUpgrade || isSuite(origin) || origin.includes('.')) return [];
  const message = `expected a minor release for minorUpgrade to start from, such as ${origin}.2, got the newest ${origin}`;
  return [{ name: 'minorUpgrade', message }];
}

function noExtensions(packages: Packages, { extensions = [] }: Topology): VersionProblem[] {
  const messages = extensions.flatMap((name) => extensionProblem(name, packages) ?? []);
  const isFatal = !isSuite(findOrigin(packages, 'postgresql'));
  return messages.map((message) => ({ name: 'extensions', message, isFatal }));
}

/** Why a stack of these packages cannot have an extension that some release has; null if it can. */
export function extensionProblem(name: string, packages: Packages): string | null {
  const origin = findOrigin(packages, 'postgresql');
  if (!isSuite(origin)) {
    if (isContrib(name, findPostgresqlMajor(packages))) return null;
    const others = oneOf(suitesOfExtension(name).map((one) => POSTGRESQL_IN[one]));
    return `expected an extension that PostgreSQL ${origin} brings itself, got ${name}: --versions postgresql=${others} has it`;
  }
  if (!suitesOfExtension(name).includes(origin))
    return `expected an extension of ${origin} (PostgreSQL ${POSTGRESQL_IN[origin]}), got ${name}: ${describeSuitesOf(name)}`;
  // Such an image has the packages of the newer PostgreSQL only.
  if (packages.postgresqlUpgrade === undefined || packagesOfExtensions([name]).length === 0) return null;
  return `expected only PostgreSQL's own extensions in a stack with postgresqlUpgrade, got ${name}`;
}

function noSites(patroni: string, { services }: Topology): VersionProblem[] {
  if (!hasSites(services) || isSince(patroni, '2.1.3')) return [];
  const message = `expected Patroni 2.1.3 or later for a standby cluster that follows several hosts, got ${patroni}`;
  return [{ name: 'topology', message }];
}

/** `--suite` and `matrix` replace the release that a scenario upgrades from, and not the one that it upgrades to. */
function noUpgrades(packages: Packages): VersionProblem[] {
  return UPGRADES.flatMap(([name, program]) => {
    const [from, to] = [findOrigin(packages, program), packages[name]];
    const isCheckout = program === 'patroni' && packages.patroniSource !== undefined;
    if (to === undefined || isCheckout) return [];
    const [before, after] = [findVersions(packages), findVersions({ ...packages, versions: { [program]: to } })];
    if (!isSince(before[program], after[program])) return [];
    return [{ name, message: `expected a later release than ${from} for ${name}, got ${to}` }];
  });
}

interface Stack {
  settings: StackSettings;
  topology: Topology;
}

/** Before a run comes up, so that it is skipped and measures nothing else than it says. @throws NotPossibleError */
export function requireVersions(stack: Stack): void {
  const problems = versionProblems(stack);
  if (problems.length > 0) throw new NotPossibleError(problems.map(({ message }) => message).join('; '));
}

/**
 * Refuses settings that the running versions do not have.
 * @throws UsageError `SETTINGS_NOT_IN_FORCE`
 */
export function refuseUnknownSettings(
  settings: SettingOverrides,
  { versions, topology }: { versions: ProgramVersions; topology: Topology },
): void {
  const unknown = unknownTo(versions, settings, topology);
  if (unknown.length === 0) return;
  throw new UsageError(unknown.map(({ message }) => message).join('\n'), {
    code: 'SETTINGS_NOT_IN_FORCE',
    hint: 'Use another value, or later versions: --suite trixie.',
  });
}
