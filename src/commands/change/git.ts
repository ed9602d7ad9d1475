import { execaSync } from 'execa';
import { EnvironmentError } from '../../core/errors.js';
import { lastOutputLines } from '../../core/programs.js';

const TIMEOUT_MS = 300_000;

interface GitOptions {
  /** An index of our own, in the place of the user's. */
  index?: string;
  /** Paths for `-z --stdin`. */
  paths?: readonly string[];
}

/** Runs git, and returns also its failure. Without its optional locks, git does not even refresh the user's index. */
export function callGit(cwd: string, words: readonly string[], { index, paths = [] }: GitOptions = {}) {
  const env = { GIT_OPTIONAL_LOCKS: '0', ...(index !== undefined && { GIT_INDEX_FILE: index }) };
  return execaSync('git', words, { cwd, env, input: paths.join('\0'), reject: false, timeout: TIMEOUT_MS });
}

/** Returns the output of git. @throws EnvironmentError `GIT` */
export function askGit(...call: Parameters<typeof callGit>): string {
  const ended = callGit(...call);
  if (!ended.failed) return ended.stdout;
  throw new EnvironmentError(`git ${call[1][0]} has failed: ${lastOutputLines(ended)}`, { code: 'GIT' });
}

/** Returns the fields of an output with `-z`. @throws as askGit */
export function listFromGit(...call: Parameters<typeof callGit>): string[] {
  return askGit(...call)
    .split('\0')
    .slice(0, -1);
}

/** Returns the commit that a name stands for; undefined if there is none, or no repository. */
export function findCommit(name: string, cwd: string): string | undefined {
  const { failed, stdout } = callGit(cwd, ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`]);
  return failed ? undefined : stdout;
}
