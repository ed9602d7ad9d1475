import { constants, copyFileSync, existsSync, lstatSync, mkdirSync, readlinkSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import type { Access } from '../../core/file-access.js';
import { askGit, findCommit, listFromGit } from './git.js';
import { isWithin } from './paths.js';

/** The repository, or one of its submodules. */
interface Repository {
  workTree: string;
  /** Its place in the checkout. */
  root: string;
  commit: string;
  index: string;
}

interface Entry {
  kind: 'file' | 'link' | 'folder' | 'submodule';
  object: string;
  repository: Repository;
}

const KINDS: Readonly<Record<string, Entry['kind']>> = { '120000': 'link', '040000': 'folder', '160000': 'submodule' };
/** As in Linux. */
const MOST_LINKS = 40;

/** A commit in a temporary folder, which gets each file only when a reader asks for it. */
export class Checkout {
  /** It has the name of the work tree, since Compose names a project after its folder. */
  readonly root: string;
  /** The work trees of the submodules whose commit is not on this machine. */
  readonly missingSubmodules: string[] = [];
  private readonly entries = new Map<string, Entry>();
  private readonly children = new Map<string, string[]>();
  private readonly placed = new Set<string>();

  constructor(
    private readonly folder: string,
    workTree: string,
    commit: string,
  ) {
    this.root = join(folder, 'tree', basename(workTree));
    this.open(workTree, this.root, commit);
  }

  /** Puts in place what that access needs. @throws EnvironmentError `GIT` */
  fetch(path: string, access: Access): void {
    const real = this.follow(path);
    if (real === undefined || (access !== 'list' && access !== 'walk')) return;
    const below = this.listBelow(real, access === 'walk');
    this.place(below);
    for (const link of below.filter((one) => this.entries.get(one)?.kind === 'link')) this.follow(link);
  }

  /** Adds a file that the commit lacks, unless the commit's links lead its place out of this folder. */
  copyInto(from: string, to: string): void {
    const real = this.follow(to);
    if (real === undefined) return;
    mkdirSync(dirname(real), { recursive: true });
    copyFileSync(from, real);
  }

  private open(workTree: string, root: string, commit: string): void {
    const repository = { workTree, root, commit, index: join(this.folder, `index-${this.entries.size}`) };
    // A Compose project may read only the files of its repository, which it knows by this folder.
    mkdirSync(join(root, '.git'), { recursive: true });
    askGit(workTree, ['read-tree', commit], repository);
    for (const line of listFromGit(workTree, ['ls-tree', '-r', '-t', '-z', commit])) {
      const [mode = '', , object = ''] = line.split(/\s/, 3);
      const path = join(root, line.slice(line.indexOf('\t') + 1));
      this.entries.set(path, { kind: KINDS[mode] ?? 'file', object, repository });
      this.children.getOrInsert(dirname(path), []).push(path);
    }
  }

  /** Places all on the way to a path, and returns where the commit's own links lead. Undefined if that is elsewhere. */
  private follow(path: string): string | undefined {
    const names = relative(this.root, path).split(sep);
    let [reached, links] = [this.root, 0];
    for (let name = names.shift(); name !== undefined; name = names.shift()) {
      const next = join(reached, name);
      if (!isWithin(next, this.root)) return undefined;
      this.place([next]);
      if (this.entries.get(next)?.kind !== 'link') {
        reached = next;
        continue;
      }
      const target = readlinkSync(next);
      links += 1;
      if (isAbsolute(target) || links > MOST_LINKS) return undefined;
      names.unshift(...target.split('/'));
    }
    return reached;
  }

  private listBelow(folder: string, isDeep: boolean): string[] {
    // The entries of a submodule are known only once it is placed.
    if (this.entries.get(folder)?.kind === 'submodule') this.place([folder]);
    const own = this.children.get(folder) ?? [];
    return isDeep ? own.flatMap((path) => [path, ...this.listBelow(path, true)]) : own;
  }

  private place(paths: readonly string[]): void {
    const files = new Map<Repository, string[]>();
    for (const path of paths) {
      const entry = this.entries.get(path);
      if (!entry || this.placed.has(path)) continue;
      const { kind, repository, object } = entry;
      const inside = relative(repository.root, path);
      if (kind === 'folder') mkdirSync(path, { recursive: true });
      else if (kind === 'submodule') this.openSubmodule(join(repository.workTree, inside), path, object);
      else files.getOrInsert(repository, []).push(inside);
    }
    for (const [repository, names] of files) checkOutFiles(repository, names);
    for (const path of paths) this.placed.add(path);
  }

  private openSubmodule(workTree: string, root: string, commit: string): void {
    mkdirSync(root, { recursive: true });
    if (existsSync(join(workTree, '.git')) && findCommit(commit, workTree)) this.open(workTree, root, commit);
    else this.missingSubmodules.push(workTree);
  }
}

function checkOutFiles(repository: Repository, names: readonly string[]): void {
  const { workTree, root, index } = repository;
  const copied = new Set(listFilteredAlready(repository, names));
  for (const name of copied) copyFileSync(join(workTree, name), join(root, name), constants.COPYFILE_FICLONE);
  const paths = names.filter((name) => !copied.has(name));
  askGit(workTree, ['checkout-index', '--force', `--prefix=${root}/`, '-z', '--stdin'], { index, paths });
}

/** A filter such as Git LFS may need a server. It need not run for a file that the work tree has as the commit has it. */
function listFilteredAlready({ workTree, commit, index }: Repository, paths: readonly string[]): string[] {
  // Each path gets three fields: its name, the attribute and the value.
  const fields = listFromGit(workTree, ['check-attr', '--cached', '-z', '--stdin', 'filter'], { index, paths });
  const filtered = paths.filter((_path, place) => !['unspecified', 'unset'].includes(fields[3 * place + 2] ?? 'unset'));
  if (filtered.length === 0) return [];
  const edited = new Set(listFromGit(workTree, ['diff', '--name-only', '-z', '--no-renames', commit, '--']));
  return filtered.filter(
    (name) => !edited.has(name) && lstatSync(join(workTree, name), { throwIfNoEntry: false })?.isFile(),
  );
}
