import { existsSync, realpathSync, statSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { execa } from 'execa';
import { EnvironmentError, UsageError } from '../../core/errors.js';
import { findProgram, lastOutputLines } from '../../core/programs.js';
import { shellQuoted } from '../../core/shell.js';
import { folderUntilExit } from '../../core/temporary-folder.js';
import type { Base } from './base.js';

const INVALID = { code: 'BASE_INVALID' };
const GIT_TIMEOUT_MS = 300_000;
/** What the servers of CI give as the commit before a branch's first push. */
const NO_COMMIT = /^0{40,}$/;
const OF_ANCESTOR = /(?:[~^]\d*)+$/;

/** Without its optional locks, git does not even refresh the user's index. */
function callGit(
  cwd: string,
  words: readonly string[],
  { index, input = '' }: { index?: string; input?: string } = {},
) {
  const env = { GIT_OPTIONAL_LOCKS: '0', ...(index !== undefined && { GIT_INDEX_FILE: index }) };
  return execa('git', ['--literal-pathspecs', ...words], { cwd, env, input, reject: false, timeout: GIT_TIMEOUT_MS });
}

async function askGit(...call: Parameters<typeof callGit>): Promise<string> {
  const ended = await callGit(...call);
  if (!ended.failed) return ended.stdout;
  throw new EnvironmentError(`git ${call[1][0]} has failed: ${lastOutputLines(ended)}`, { code: 'GIT' });
}

/** Returns the commit that a name stands for; undefined if there is none, or no repository. */
export async function findRevision(name: string, cwd: string): Promise<string | undefined> {
  const { failed, stdout } = await callGit(cwd, [
    'rev-parse',
    '--verify',
    '--quiet',
    '--end-of-options',
    `${name}^{commit}`,
  ]);
  return failed ? undefined : stdout;
}

/**
 * Puts a revision into a temporary folder, through an index of its own. It takes the whole repository, since the files
 * of a cluster can name others anywhere in it.
 * @throws UsageError `BASE_INVALID`
 */
export async function checkOutRevision(name: string, given: readonly string[]): Promise<Base> {
  const paths = given.map((path) => realpathSync(path));
  const top = await findRepository(name, paths);
  const commit = await findRevision(name, top);
  if (commit === undefined) {
    await requireNoParent(name, top);
    return { name, paths: [], candidates: [], complete: () => Promise.resolve() };
  }
  const folder = await folderUntilExit();
  const [root, index] = [join(folder, 'base'), join(folder, 'index')];
  const inside = paths.map((path) => relative(top, path) || '.');
  const list = async (...words: string[]): Promise<string[]> => (await askGit(top, words)).split('\0').filter(Boolean);
  const [edited, added, tracked] = await Promise.all([
    list('diff', '--name-only', '-z', '--no-renames', commit, '--'),
    list('ls-files', '-z', '--others', '--exclude-standard'),
    list('ls-tree', '-z', '--name-only', commit, '--', ...inside),
    askGit(top, ['read-tree', commit], { index }),
  ]);
  const checkOut = ['checkout-index', '--force', `--prefix=${root}/`];
  const known = new Set((await askGit(top, ['ls-files', '-z'], { index })).split('\0'));
  const changed = [...new Set([...edited, ...added])];
  await askGit(top, [...checkOut, '-z', '--stdin'], {
    index,
    input: changed.filter((one) => known.has(one)).join('\0'),
  });
  return {
    name,
    root,
    paths: inside.flatMap((path) => (path === '.' || tracked.includes(path) ? join(root, path) : [])),
    candidates: changed.map((path) => ({ before: join(root, path), now: join(top, path) })),
    complete: async () => {
      await askGit(top, [...checkOut, '--all'], { index });
      // A file that git ignores, such as one with passwords, belongs to both sides.
      const ignored = await list('ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory');
      for (const path of ignored.filter((one) => !one.endsWith('/') && existsSync(dirname(join(root, one)))))
        await cp(join(top, path), join(root, path), { force: false, verbatimSymlinks: true });
    },
  };
}

async function findRepository(name: string, paths: readonly string[]): Promise<string> {
  const expected = `expected --against with a folder or a git revision, got ${name}`;
  if (!findProgram('git'))
    throw new UsageError(`${expected}: there is no such folder, and git is not installed`, INVALID);
  const tops = new Set<string>();
  for (const path of paths) {
    const ended = await callGit(statSync(path).isDirectory() ? path : dirname(path), ['rev-parse', '--show-toplevel']);
    if (ended.failed)
      throw new UsageError(`${expected}: there is no such folder, and git says: ${lastOutputLines(ended)}`, INVALID);
    tops.add(realpathSync(ended.stdout));
  }
  const [top = '', other] = tops;
  if (other === undefined) return top;
  throw new UsageError(`expected the files of --config in one repository, got ${top} and ${other}`, INVALID);
}

/** Only a first commit has no base. Any other unknown name is a slip or was not fetched, and must not pass unseen. */
async function requireNoParent(name: string, top: string): Promise<void> {
  if (NO_COMMIT.test(name)) return;
  const isShallow = (await askGit(top, ['rev-parse', '--is-shallow-repository'])) === 'true';
  const start = name.replace(OF_ANCESTOR, '');
  const hasStart = start !== name && (await findRevision(start, top)) !== undefined;
  if (hasStart && !isShallow && (await findRevision(`${start}~1`, top)) === undefined) return;
  const remotes = (await askGit(top, ['remote'])).split('\n').filter(Boolean);
  const remote = remotes.find((one) => start.startsWith(`${one}/`));
  const depth = isShallow ? ' --depth=1' : '';
  const [from, what] =
    remote === undefined
      ? [remotes[0] ?? 'origin', /^[\da-f]{40,}$/.test(start) ? start : `${start}:${start}`]
      : [remote, `${start.slice(remote.length + 1)}:refs/remotes/${start}`];
  const fetch = hasStart ? 'git fetch --unshallow' : `git fetch${depth} ${shellQuoted(from)} ${shellQuoted(what)}`;
  const lacks = isShallow ? 'which this shallow clone lacks' : 'which is neither';
  throw new UsageError(`expected --against with a folder or a git revision, got ${name}, ${lacks}`, {
    ...INVALID,
    hint: isShallow
      ? `Fetch it first: \`${fetch}\`. In GitHub Actions, give actions/checkout \`fetch-depth: 0\`.`
      : remote && `Check the name, or fetch it first: \`${fetch}\`.`,
  });
}
