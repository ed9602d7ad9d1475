import { isDeepStrictEqual } from 'node:util';
import type { Launch } from '../../cluster/source/source.js';
import { isHarmless } from '../../cluster/topology/changes.js';
import { UsageError } from '../../core/errors.js';
import type { Project } from './folder/deployment-tool.js';
import { importWithDefaults } from './import-stack.js';

type Deployed = Project['deployed'];

/**
 * Returns the programs that behave differently in two readings of one cluster. It compares their twins, which have
 * neither the paths, nor the secrets, nor the sizes of the user's files.
 */
export async function findDifferingPrograms(one: Deployed, other: Deployed): Promise<Launch['program'][]> {
  const [first, second] = [await describeTwin(one), await describeTwin(other)];
  const programs = new Set([...one.launches, ...other.launches].map(({ program }) => program));
  return [...programs].filter((program) => !isDeepStrictEqual(first(program), second(program)));
}

/** Returns each program's part of a twin. What belongs to no other program counts as Patroni's. */
async function describeTwin(deployed: Deployed): Promise<(program: Launch['program']) => unknown> {
  try {
    const { programs = [], changes = [], haproxy, ...rest } = (await importWithDefaults({ deployed })).stack;
    const doubts = new Set(changes.flatMap((one) => (isHarmless(one) ? [] : (one.name ?? one.was))));
    const listLines = (text = ''): string[] =>
      text.split('\n').flatMap((line) => line.replace(/^\s*[#;].*/, '').trim() || []);
    return (program) =>
      program === 'patroni'
        ? [rest, doubts]
        : programs.flatMap((one) => (one.program === program ? { ...one, file: listLines(one.file ?? haproxy) } : []));
  } catch (error) {
    if (error instanceof UsageError) return () => error.message;
    throw error;
  }
}
