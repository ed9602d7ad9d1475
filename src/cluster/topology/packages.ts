import { z } from 'zod';
import { findPatroniRelease, DEFAULT_SUITE, SUITES, type Packages, type Suite } from '../../core/packages.js';
import { nameMembers, type NamedStack } from './member-names.js';
import { passThroughOf } from './pass-through-settings.js';
import type { OtherSettings } from '../components/settings.js';
import { defineOriginSchema, PROGRAMS } from './origins.js';

const suite = z.enum(SUITES);

/** The keys of a scenario's `stack` that say which packages it is made of. */
export const packagesShape = {
  suite: suite
    .default(DEFAULT_SUITE)
    .describe('The Debian release that the programs come from; it decides all versions.'),
  versions: z
    .strictObject(Object.fromEntries(PROGRAMS.map((name) => [name, defineOriginSchema(name).optional()])))
    .optional()
    .describe(
      'Programs that do not come from `suite`: { postgresql: 16, patroni: 3.3.5, haproxy: forky, etcd: ./etcd }.',
    ),
  patroniSource: z
    .string()
    .optional()
    .describe('A git checkout of Patroni in the place of its package: ../patroni, or ../patroni@v4.1.0.'),
  patroniUpgrade: defineOriginSchema('patroni')
    .optional()
    .describe('The Patroni that the fault `patroni-upgrade` installs: 4.0.6, or a Debian release.'),
  postgresqlUpgrade: defineOriginSchema('postgresql')
    .optional()
    .describe(
      'The PostgreSQL that the faults `major-upgrade` and `blue-green-upgrade` install: 16, or a Debian release.',
    ),
  minorUpgrade: z
    .boolean()
    .optional()
    .describe(
      'A newer image of each node, with the newest minor release of its PostgreSQL, for the fault `minor-upgrade`.',
    ),
};

/** What a scenario or a command line writes about packages. */
export interface WrittenPackages extends Omit<Packages, 'suite'> {
  suite?: Suite | undefined;
}

/** The packages of a stack; undefined for those that set-up provides. */
export function packagesOf({ suite = DEFAULT_SUITE, versions = {}, ...written }: WrittenPackages) {
  const { patroniSource, patroniUpgrade, postgresqlUpgrade, minorUpgrade } = written;
  const others = Object.entries(versions).filter(([, from]) => from !== suite);
  const added = {
    ...(patroniSource === undefined ? {} : { patroniSource }),
    ...(patroniUpgrade === undefined ? {} : { patroniUpgrade }),
    ...(postgresqlUpgrade === undefined ? {} : { postgresqlUpgrade }),
    ...(minorUpgrade ? { minorUpgrade } : {}),
  };
  if (suite === DEFAULT_SUITE && others.length === 0 && Object.keys(added).length === 0) return undefined;
  const packages: Packages = { suite, versions: Object.fromEntries(others), ...added };
  return packages;
}

/** Later than any version that a setting needs. */
const LATEST = '999';

/** The Patroni of these packages. A checkout counts as the latest. */
export function patroniVersionOf(packages: Packages = { suite: DEFAULT_SUITE }): string {
  return packages.patroniSource === undefined ? findPatroniRelease(packages) : LATEST;
}

/** The settings of a stack that are not in the settings table. */
export function otherSettings(stack: NamedStack & WrittenPackages): OtherSettings {
  const [passThrough, packages] = [passThroughOf(nameMembers(stack)), packagesOf(stack)];
  return { ...(passThrough ? { passThrough } : {}), ...(packages ? { packages } : {}) };
}
