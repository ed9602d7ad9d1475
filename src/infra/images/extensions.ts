import { nearest, oneOf } from '../../core/nearest.js';
import { EXTENSION_TABLE } from './extension-table.js';
import { MOVING_SUITE, POSTGRESQL_IN, SUITES, type Suite } from '../../core/packages.js';

interface Extension {
  /** Without `postgresql-N-`; null for an extension that every node has. */
  debianPackage: string | null;
  suites: readonly Suite[];
}

const suitesWith = (versions?: readonly number[]): Suite[] =>
  SUITES.filter((suite) => versions?.includes(Number(POSTGRESQL_IN[suite])) ?? true);

const EXTENSIONS = new Map<string, Extension>(
  EXTENSION_TABLE.flatMap(([debianPackage, names, versions]) =>
    names.split(/\s+/).map((name) => [name, { debianPackage, suites: suitesWith(versions) }] as const),
  ),
);

/** Extensions of other packages that CREATE EXTENSION … CASCADE would look for. */
const REQUIRES = new Map<string, readonly string[]>([
  ['documentdb', ['pg_cron', 'postgis', 'rum', 'vector']],
  ['h3_postgis', ['postgis']],
  ['londiste', ['pgq_node']],
  ['mobilitydb', ['postgis']],
  ['pg_stat_kcache', ['pg_stat_statements']],
  ['pgauditlogtofile', ['pgaudit']],
  ['pgfaceting', ['roaringbitmap']],
  ['pglogical_ticker', ['pglogical']],
  ['pgq_node', ['pgq']],
  ['pgrouting', ['postgis']],
  ['pgsentinel', ['pg_stat_statements']],
  ['pointcloud_postgis', ['postgis']],
]);

/** Extensions that work only from shared_preload_libraries, with the libraries for it. */
const PRELOADED = new Map<string, readonly string[]>([
  ...`credcheck pg_cron pg_failover_slots pg_qualstats pg_rewrite pg_show_plans pg_squeeze pg_stat_kcache pg_stat_log
    pg_stat_plans pg_stat_statements pg_textsearch pg_wait_sampling pgaudit pgauditlogtofile pgautofailover pglogical
    pgnodemx pgsentinel set_user timescaledb`
    .split(/\s+/)
    .map((name) => [name, [name]] as const),
  ['documentdb', ['pg_documentdb_core', 'pg_documentdb']],
  ['mobilitydb', ['postgis-3']],
]);

/** A package that the table may not know, by its full name. */
const PACKAGE_NAME = /^postgresql-(\d+)-([a-z0-9]+(?:-[a-z0-9]+)*)$/;

function extensionNamed(name: string): Extension | undefined {
  const [, version, debianPackage] = PACKAGE_NAME.exec(name) ?? [];
  return debianPackage === undefined ? EXTENSIONS.get(name) : { debianPackage, suites: suitesWith([Number(version)]) };
}

export function isPackageName(name: string): boolean {
  return PACKAGE_NAME.test(name);
}

/** The name that CREATE EXTENSION takes, for one as people say it: `vector` for pgvector, `postgis` for PostGIS. */
export function extensionName(said: string): string {
  const name = said.toLowerCase();
  if (EXTENSIONS.has(name)) return name;
  const provided = [...EXTENSIONS].filter(([, { debianPackage }]) => debianPackage === name.replaceAll('_', '-'));
  return (provided.length === 1 ? provided[0]?.[0] : undefined) ?? name;
}

/** The releases that have an extension; none for an unknown name. */
export function suitesOfExtension(name: string): readonly Suite[] {
  return extensionNamed(name)?.suites ?? [];
}

/** Whether that major version of PostgreSQL brings the extension itself. A newer one than the table's counts as its last. */
export function isContrib(name: string, major: number): boolean {
  const known = Math.min(major, Number(POSTGRESQL_IN[MOVING_SUITE]));
  return EXTENSION_TABLE.some(
    ([debianPackage, names, versions]) =>
      debianPackage === null && names.split(/\s+/).includes(name) && (versions?.includes(known) ?? true),
  );
}

/** The extensions that a name may be a typo of: "postgis or pgtap", or nothing. */
export function similarExtensions(name: string): string {
  return oneOf(nearest(name, [...EXTENSIONS.keys()]));
}

/** "only --suite trixie or forky has it", for an extension that some release has. */
export function describeSuitesOf(name: string): string {
  return `only --suite ${oneOf(suitesOfExtension(name))} has it`;
}

/** These extensions, each after those that it needs. */
function withRequired(names: readonly string[]): string[] {
  return [...new Set(names.flatMap((name) => [...withRequired(REQUIRES.get(name) ?? []), name]))];
}

/** The packages to install for these extensions, without `postgresql-N-`. */
export function packagesOfExtensions(names: readonly string[]): string[] {
  return [...new Set(withRequired(names).flatMap((name) => extensionNamed(name)?.debianPackage ?? []))];
}

/** What these extensions need in shared_preload_libraries, in order. */
export function librariesOfExtensions(names: readonly string[]): string[] {
  return withRequired(names).flatMap((name) => PRELOADED.get(name) ?? []);
}
