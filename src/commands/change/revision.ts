import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { UsageError } from '../../core/errors.js';
import { findProgram, lastOutputLines } from '../../core/programs.js';
import { shellQuoted } from '../../core/shell.js';
import { folderUntilExit } from '../../core/temporary-folder.js';
import { INVALID_BASE, openFolder, type Base } from './base.js';
import { Checkout } from './checkout.js';
import { askGit, callGit, findCommit } from './git.js';
import { followLinks, isWithin } from './paths.js';

/** What the servers of CI give as the commit before a branch's first push. */
const NO_COMMIT = /^0{40,}$/;
const OF_ANCESTOR = /(?:[~^]\d*)+$/;
const FULL_CLONE = 'In GitHub Actions, give actions/checkout `fetch-depth: 0`.';
/** Git keeps only whether the owner may execute a file. */
const MODE_OF_GIT = 0o100;

/** Finds what `--against` names. `paths` are those of `--config`, and exist. @throws UsageError `BASE_INVALID` */
export async function findBase(name: string, paths: readonly string[]): Promise<Base> {
  if (!existsSync(name)) return openRevision(name, paths);
  if (findCommit(name, '.') === undefined) return openFolder(name, paths);
  throw new UsageError(`--against: ${name} is both a git revision and a path`, {
    ...INVALID_BASE,
    hint: `Write ./${name} for the path, or ${name}~0 for the revision.`,
  });
}

async function openRevision(name: string, given: readonly string[]): Promise<Base> {
  const top = findRepository(name, given);
  const tip = findCommit(name, top);
  if (tip === undefined) {
    requireNoParent(name, top);
    return { name, paths: [], places: [], modeMask: MODE_OF_GIT };
  }
  const commit = findMergeBase(name, tip, top);
  const checkout = new Checkout(await folderUntilExit(), top, commit);
  const { root } = checkout;
  const pairs = given.map((path) => ({ now: resolve(path), before: join(root, locateInRepository(path, top)) }));
  for (const { before } of pairs) checkout.fetch(before, 'walk');
  const isOutside = (path: string): boolean =>
    !isWithin(path, top) || checkout.missingSubmodules.some((folder) => isWithin(path, folder));
  return {
    name,
    root,
    paths: pairs.map(({ before }) => before),
    places: [{ now: top, before: root }, ...pairs, { now: sep, before: sep }],
    modeMask: MODE_OF_GIT,
    ...(commit !== tip && { mergeBase: commit }),
    fetch: (path, access) => checkout.fetch(path, access),
    lend: ({ now, before }) => checkout.copyInto(now, before),
    listUntracked: (paths) => {
      const outside = paths.filter((path) => isOutside(followLinks(path)));
      return [...outside, ...listIgnored(paths.filter((path) => !outside.includes(path)))];
    },
  };
}

/** Follows the links that lead into the repository, but none of its own: the base may have other ones. */
function locateInRepository(path: string, top: string): string {
  const [absolute, parent] = [resolve(path), dirname(resolve(path))];
  const isParentInside = parent !== absolute && isWithin(realpathSync(parent), top);
  return isParentInside
    ? join(locateInRepository(parent, top), basename(absolute))
    : relative(top, realpathSync(absolute));
}

/** Git is asked in each file's own folder, since that may be in a submodule, or behind a link. */
function listIgnored(paths: readonly string[]): string[] {
  const listForms = (path: string): string[] => [join(followLinks(dirname(path)), basename(path)), followLinks(path)];
  const ignored = new Set<string>();
  for (const [folder, files] of Map.groupBy(new Set(paths.flatMap(listForms)), dirname)) {
    // It ends with 1 if it ignores none. `./` keeps a name that begins with a colon from being read as magic.
    const names = files.map((file) => `./${basename(file)}`);
    const { stdout } = callGit(folder, ['check-ignore', '-z', '--stdin'], { paths: names });
    for (const name of stdout.split('\0').filter(Boolean)) ignored.add(join(folder, name));
  }
  return paths.filter((path) => listForms(path).some((form) => ignored.has(form)));
}

function findRepository(name: string, paths: readonly string[]): string {
  const expected = `expected --against with a folder or a git revision, got ${name}`;
  if (!findProgram('git'))
    throw new UsageError(`${expected}: there is no such folder, and git is not installed`, INVALID_BASE);
  const tops = new Set<string>();
  for (const path of paths.map((one) => realpathSync(one))) {
    const ended = callGit(statSync(path).isDirectory() ? path : dirname(path), ['rev-parse', '--show-toplevel']);
    if (ended.failed)
      throw new UsageError(
        `${expected}: there is no such folder, and git says: ${lastOutputLines(ended)}`,
        INVALID_BASE,
      );
    tops.add(leaveSubmodules(realpathSync(ended.stdout)));
  }
  const [top = '', other] = tops;
  if (other === undefined) return top;
  throw new UsageError(`expected the files of --config in one repository, got ${top} and ${other}`, INVALID_BASE);
}

/** A revision is one of the repository in which the command runs, and that says which commit a submodule has. */
function leaveSubmodules(top: string): string {
  const outer = isWithin(process.cwd(), top) ? '' : askGit(top, ['rev-parse', '--show-superproject-working-tree']);
  return outer === '' ? top : leaveSubmodules(realpathSync(outer));
}

/** What the revision has gained since the branch left it is no part of the change. */
function findMergeBase(name: string, tip: string, top: string): string {
  const { failed, stdout } = callGit(top, ['merge-base', tip, 'HEAD']);
  if (!failed) return stdout;
  // A shallow clone hides the parents of HEAD from merge-base, but the commit still names them.
  const [header = ''] = callGit(top, ['cat-file', 'commit', 'HEAD']).stdout.split('\n\n');
  if (header.split('\n').includes(`parent ${tip}`)) return tip;
  const isCut = isShallow(top);
  const where = isCut ? ' in this shallow clone' : '';
  throw new UsageError(`expected --against with a revision that shares a commit with HEAD${where}, got ${name}`, {
    ...INVALID_BASE,
    hint: isCut
      ? `Fetch the history first: \`git fetch --unshallow\`. ${FULL_CLONE}`
      : 'To compare with other files, put them into a folder, and give that to --against.',
  });
}

function isShallow(top: string): boolean {
  return askGit(top, ['rev-parse', '--is-shallow-repository']) === 'true';
}

/** Only a first commit has no base. Any other unknown name is a slip or was not fetched, and must not pass unseen. */
function requireNoParent(name: string, top: string): void {
  if (NO_COMMIT.test(name)) return;
  const isCut = isShallow(top);
  const start = name.replace(OF_ANCESTOR, '');
  const hasStart = start !== name && findCommit(start, top) !== undefined;
  if (hasStart && !isCut && findCommit(`${start}~1`, top) === undefined) return;
  const remotes = askGit(top, ['remote']).split('\n').filter(Boolean);
  const remote = remotes.find((one) => start.startsWith(`${one}/`));
  const depth = isCut ? ' --unshallow' : '';
  const [from, what] =
    remote === undefined
      ? [remotes[0] ?? 'origin', /^[\da-f]{40,}$/.test(start) ? start : `${start}:${start}`]
      : [remote, `${start.slice(remote.length + 1)}:refs/remotes/${start}`];
  const fetch = hasStart ? 'git fetch --unshallow' : `git fetch${depth} ${shellQuoted(from)} ${shellQuoted(what)}`;
  const lacks = isCut ? 'which this shallow clone lacks' : 'which is neither';
  throw new UsageError(`expected --against with a folder or a git revision, got ${name}, ${lacks}`, {
    ...INVALID_BASE,
    hint: isCut
      ? `Fetch it first: \`${fetch}\`. ${FULL_CLONE}`
      : remote && `Check the name, or fetch it first: \`${fetch}\`.`,
  });
}
