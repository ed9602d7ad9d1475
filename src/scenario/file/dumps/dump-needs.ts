import { UsageError } from '../../../core/errors.js';
import { parseSize } from '../../../core/size.js';
import {
  isPackageName,
  librariesOfExtensions,
  packagesOfExtensions,
  suitesOfExtension,
} from '../../../infra/images/extensions.js';
import { isBuiltInLocale, isPackagedLocale } from '../../../infra/images/locales.js';
import {
  findOrigin,
  findPostgresqlMajor,
  isSuite,
  DEFAULT_SUITE,
  POSTGRESQL_IN,
  SUITES,
  type Packages,
  type Suite,
} from '../../../core/packages.js';
import { packagesOf, type WrittenPackages } from '../../../cluster/topology/packages.js';
import type { WrittenPassThrough } from '../../../cluster/topology/pass-through-settings.js';
import { extensionProblem } from '../../../cluster/topology/versions.js';
import { dataIssues } from '../data-files.js';
import type { DataKeys } from '../data.js';
import type { DumpScan, Need } from './scan-dump.js';

type Stack = DataKeys & WrittenPackages & WrittenPassThrough;

/** What the files of a stack need. */
interface DumpNeeds {
  extensions: string[];
  locales: string[];
  /** All that cannot be installed, a line each, and what to do; null if there is nothing. */
  message: string | null;
  /** A line for each dump of a newer server. Most of those load. */
  warnings: string[];
  /** Whether another release of Debian is all that is missing. */
  isOfVersions: boolean;
}

/**
 * The stack with the extensions, libraries and locales that its files need.
 * @param checksVersions False where a run that needs another release is skipped later, and not refused.
 * @throws UsageError `DATA_INVALID` with everything that cannot be installed.
 */
export async function withDumpNeeds<T extends Stack>(stack: T, checksVersions = true): Promise<T> {
  const found = await dumpNeedsOf(stack);
  if (found.message !== null && (checksVersions || !found.isOfVersions))
    throw new UsageError(found.message, { code: 'DATA_INVALID' });
  const own = stack.postgresql?.['shared_preload_libraries'];
  const preloaded: string[] = String(own ?? '').match(/[^\s,"']+/g) ?? [];
  const ofLibraries = preloaded.map((library) => library.replace(/^\$libdir\/|_bgw$|-\d+$/g, '')).filter(hasPackage);
  const extensions = [...new Set([...(stack.extensions ?? []), ...ofLibraries, ...found.extensions])];
  const locales = [...new Set([...(stack.locales ?? []), ...found.locales])];
  // The stack's own list replaces that of the add-on.
  const missing = own === undefined ? [] : librariesOfExtensions(extensions).filter((one) => !preloaded.includes(one));
  const shared_preload_libraries = [...preloaded, ...missing].join(',');
  return {
    ...stack,
    ...(extensions.length > 0 && { extensions }),
    ...(locales.length > 0 && { locales }),
    ...(missing.length > 0 && { postgresql: { ...stack.postgresql, shared_preload_libraries } }),
  };
}

/** Reads the files of `data`. Those that are not there are left to `dataIssues`. @throws as scanDump */
export async function dumpNeedsOf(stack: Stack): Promise<DumpNeeds> {
  const files = dataIssues(stack).length > 0 ? [] : (stack.data || []).filter((source) => parseSize(source) === null);
  const scans = await Promise.all(files.map(async (file) => (await import('./scan-dump.js')).scanDump(file)));
  const isOwn = ({ unlessDefined = '' }: Need): boolean => scans.some(({ defines }) => defines.has(unlessDefined));
  // A package that the table does not know may bring any extension.
  const isNamed = ({ kind, name }: Need): boolean =>
    kind === 'extension' && suitesOfExtension(name).length === 0 && (stack.extensions ?? []).some(isPackageName);
  const needs = scans.flatMap((scan) => scan.needs).filter((need) => !isOwn(need) && !isNamed(need));
  const packages = packagesOf(stack) ?? { suite: DEFAULT_SUITE };
  const met = (kind: Need['kind']): string[] =>
    needs.filter((need) => need.kind === kind && problemOf(need, packages) === null).map(({ name }) => name);
  const required = needs.filter(({ isOptional }) => !isOptional);
  const unmet = required.filter((need) => problemOf(need, packages) !== null);
  const wrongBytes = scans.flatMap(encodingProblem);
  const lines = [...unmet.map((need) => `${need.at}: ${problemOf(need, packages)}`), ...wrongBytes];
  const advice = unmet.some((need) => isOfVersion(need, packages)) ? suiteAdvice(required, scans, packages) : [];
  return {
    extensions: met('extension').filter(hasPackage),
    locales: met('locale'),
    message: lines.length === 0 ? null : [...lines, ...advice].join('\n'),
    warnings: scans.flatMap(({ source }) => {
      const newer = describeNewerDump(source, packages);
      return source && newer !== null ? [`${source.at}: warning: ${newer}`] : [];
    }),
    isOfVersions: wrongBytes.length === 0 && unmet.every((need) => isOfVersion(need, packages)),
  };
}

function hasPackage(extension: string): boolean {
  return suitesOfExtension(extension).length > 0 && packagesOfExtensions([extension]).length > 0;
}

function suitesFor({ kind, name, since = 0 }: Need): readonly Suite[] {
  return kind === 'extension'
    ? suitesOfExtension(name)
    : SUITES.filter((suite) => Number(POSTGRESQL_IN[suite]) >= since);
}

function isOfVersion(need: Need, packages: Packages): boolean {
  const origin = findOrigin(packages, 'postgresql');
  if (suitesFor(need).length === 0 || need.kind === 'locale') return false;
  return isSuite(origin) ? !suitesFor(need).includes(origin) : problemOf(need, packages) !== null;
}

function problemOf(need: Need, packages: Packages): string | null {
  const { kind, name, since } = need;
  if (kind === 'locale') {
    if (isPackagedLocale(name) || isBuiltInLocale(name)) return null;
    return `expected a locale of Linux, got ${name}: write one such as en_US.utf8 in its place`;
  }
  if (kind === 'extension') {
    if (suitesOfExtension(name).length > 0) return extensionProblem(name, packages);
    const remedy = `remove it and what uses it, or dump with --exclude-extension=${name} (pg_dump 17)`;
    return `expected an extension that Debian packages, got ${name}: ${remedy}`;
  }
  const major = findPostgresqlMajor(packages);
  if (major >= (since ?? 0)) return null;
  const needed = since === Infinity ? 'a newer one than Debian has: dump it as plain SQL' : `PostgreSQL ${since}`;
  return `expected what PostgreSQL ${major} can load, got ${name}, which needs ${needed}`;
}

function encodingProblem({ foreignByte }: DumpScan): string[] {
  if (!foreignByte) return [];
  const remedy = "name the file's encoding in its first line: SET client_encoding = 'LATIN1';";
  return [`${foreignByte.at}: expected UTF-8, got ${foreignByte.shown}: ${remedy}`];
}

/** The release that has everything: the oldest such one that is not older than the dumps' own servers. */
function suiteAdvice(needs: readonly Need[], scans: readonly DumpScan[], packages: Packages): string[] {
  const possible = needs.map(suitesFor).filter((suites) => suites.length > 0);
  const fitting = SUITES.filter((suite) => possible.every((suites) => suites.includes(suite)));
  const newest = Math.max(...scans.map(({ source }) => source?.version ?? 0));
  const suite = fitting.find((one) => Number(POSTGRESQL_IN[one]) >= newest) ?? fitting.at(-1);
  return [suite ? describeSuite(suite, packages) : 'No release of Debian has all that the data needs.'];
}

/** What to say about a dump whose header names a newer server than the stack's; otherwise null. */
export function describeNewerDump(source: DumpScan['source'], packages: Packages): string | null {
  const running = findPostgresqlMajor(packages);
  if (!source || source.version <= running) return null;
  const suite = SUITES.find((one) => Number(POSTGRESQL_IN[one]) >= source.version);
  const fact = `The dump is of PostgreSQL ${source.version}, and the stack has ${running}.`;
  return suite ? `${fact} ${describeSuite(suite, packages)}` : fact;
}

/** How a stack gets the PostgreSQL of that release. */
export function describeSuite(suite: Suite, { versions }: Packages): string {
  const alone = `--versions postgresql=${suite}`;
  const how = versions?.['postgresql'] ? alone : `--suite ${suite}, or ${alone} to keep the other programs`;
  return `For PostgreSQL ${POSTGRESQL_IN[suite]}, use ${how}.`;
}
