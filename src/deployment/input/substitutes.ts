import type { Substitutes } from '../../cluster/source/source.js';
import { extensionProblem } from '../../cluster/topology/versions.js';
import { BIN_DIR_VERSION } from '../../cluster/topology/changes.js';
import { ChaosError } from '../../core/errors.js';
import { RELEASE_SOURCES, findOrigin, isRelease, type Packages } from '../../core/packages.js';
import { withDataChoices } from '../../scenario/file/data-files.js';
import { withDumpNeeds } from '../../scenario/file/dumps/dump-needs.js';
import type { Chosen } from '../../scenario/file/load.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { parseOrigin } from '../../cluster/topology/origins.js';

type Stack = Scenario['stack'];
type Program = keyof Substitutes;

/** Provides the releases that these packages name. @throws as fetchRelease */
export type Provide = (packages: Packages) => Promise<void>;

/**
 * Finds which of the user's releases their twin cannot have. `chosen` are the command's options. Without `provide`,
 * each release is taken to be available.
 */
export async function findSubstitutes(stack: Stack, chosen: Chosen, provide?: Provide): Promise<Substitutes> {
  const substitutes: Substitutes = {};
  for (const program of ['patroni', 'postgresql'] as const) {
    const origin = findOrigin(stack, program);
    const option = chosen.versions?.[program] ?? chosen.suite;
    const isFromBinDir = program === 'postgresql' && stack.changes?.some(({ name }) => name === BIN_DIR_VERSION);
    if (isFromBinDir && option !== undefined && option !== origin)
      substitutes[program] = { why: 'an option chooses the version', release: option };
    if (option !== undefined || (program === 'patroni' && chosen.patroniSource)) continue;
    const needsDownload = isFromBinDir ? origin !== stack.suite : isRelease(origin);
    if (!needsDownload) continue;
    const lacking = program === 'postgresql' ? await findLackingFeature(stack, chosen) : undefined;
    const build = isRelease(origin) ? "Debian's build" : 'another build';
    const found = lacking
      ? { why: `the twin needs ${build} for ${lacking}` }
      : provide && (await tryRelease(program, stack, provide));
    if (found) substitutes[program] = found;
  }
  return substitutes;
}

/** An extension, or a compression that some builds of conda-forge lack. PostgreSQL would not start with it. */
async function findLackingFeature(stack: Stack, chosen: Chosen): Promise<string | undefined> {
  const { extensions = [] } = await withDumpNeeds({ ...withDataChoices(stack, chosen), versions: undefined }, false);
  const extension = extensions.find((name) => extensionProblem(name, stack) !== null);
  if (extension !== undefined || !isRelease(findOrigin(stack, 'postgresql'))) return extension;
  return /\b(?:lz4|zstd)\b/i.exec(JSON.stringify([stack.postgresql, stack.patroni, stack.layout]))?.[0];
}

/** Undefined if the release can be had. */
async function tryRelease(program: Program, packages: Packages, provide: Provide): Promise<Substitutes[Program]> {
  const findFailure = async (release: string): Promise<ChaosError | undefined> => {
    try {
      await provide({ suite: packages.suite, versions: { [program]: release } });
      return undefined;
    } catch (error) {
      if (error instanceof ChaosError) return error;
      throw error;
    }
  };
  const release = findOrigin(packages, program);
  const failure = await findFailure(release);
  if (!failure) return undefined;
  if (failure.code !== 'VERSION_REFUSED') return { why: 'it could not be fetched' };
  const why = `${RELEASE_SOURCES[program]} does not have it`;
  const branch = release.replace(/\.\d+$/, '');
  return parseOrigin(program, branch) === branch && !(await findFailure(branch)) ? { why, release: branch } : { why };
}
