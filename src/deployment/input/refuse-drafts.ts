import { UsageError } from '../../core/errors.js';
import { RefusalWithLookahead } from '../lookahead.js';
import { PROGRAM_KINDS } from '../registry.js';
import { importStack, type Sources } from '../sources/import-stack.js';
import { ANSWERS_FILE } from './answers.js';

/**
 * Returns the refusal of a placeholder with one step for all templates and examples that stand in for deployed files,
 * since each would be the next question. Undefined if the error is not about a placeholder in one of them.
 */
export async function refuseDrafts(
  error: unknown,
  sources: Sources,
  answersFile = ANSWERS_FILE,
): Promise<UsageError | undefined> {
  if (!(error instanceof UsageError) || !error.advises.includes('--env-file')) return undefined;
  const isDraft = (path: string): boolean => sources.differences?.some(({ file }) => file === path) ?? false;
  const programs = PROGRAM_KINDS.map(({ name }) => ({
    name,
    drafts: (sources.found?.[name] ?? []).flat().filter(isDraft),
  })).filter(({ drafts }) => drafts.length > 0);
  for (const without of programs.flatMap(({ drafts }) => drafts)) {
    if (!(await canImport(omitFile(sources, without)))) continue;
    const hint = [
      'Your hosts run with other files than these templates or examples:',
      ...programs.flatMap(({ drafts }) => drafts.map((path) => `  ${path}`)),
      `Copy those files from each host, and name the copies in ${answersFile}. One copy serves for equal files:`,
      ...programs.map(({ name }) => `  --${name}: [FILE, FILE]`),
    ].join('\n');
    return new RefusalWithLookahead(error.message, { code: error.code, hint, cause: error }, [{ without }]);
  }
  return undefined;
}

/** Returns the sources without a file that was found in a folder. */
export function omitFile(sources: Sources, path: string): Sources {
  const found = Object.entries(sources.found ?? {}).map(
    ([program, launches]) => [program, launches.filter((files) => ![files].flat().includes(path))] as const,
  );
  return { ...sources, found: Object.fromEntries(found) };
}

async function canImport(sources: Sources): Promise<boolean> {
  try {
    await importStack(sources);
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}
