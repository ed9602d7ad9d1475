import { execa } from 'execa';
import { EnvironmentError, UsageError } from '../../core/errors.js';

/** What git answers to a verdict: the next commit, or the end of the search. */
export type Next = { commit: string } | { found: string } | { oneOf: string[] };

/** Two refs, or their commits. */
type Ends = Readonly<Record<'good' | 'bad', string>>;

/** Only changes of this folder make another Patroni. */
const PACKAGE = 'patroni';

/**
 * `git bisect` in a bare clone of a checkout, which itself is not touched. The clone has no files: git keeps the commit
 * to be tested in BISECT_HEAD.
 */
export class GitSearch {
  private constructor(
    private readonly clone: string,
    readonly ends: Ends,
    /** The newest commit that both ends have. It is one of them, unless they lie on diverged branches. */
    readonly mergeBase: string,
    /** The number of commits between the ends that change the package. */
    readonly commits: number,
  ) {}

  /** Whether the older end has the bug, so that the commit that fixed it is wanted. */
  get wantsFix(): boolean {
    return this.mergeBase === this.ends.bad;
  }

  /** Whether neither end contains the other, as with releases of two branches. */
  get isDiverged(): boolean {
    return !Object.values(this.ends).includes(this.mergeBase);
  }

  /** @throws UsageError `BISECT_REF` for an unknown ref, or if nothing lies between the two. */
  static async open(checkout: string, refs: Ends, clone: string): Promise<GitSearch> {
    const ends = { good: await commitOf(checkout, refs.good), bad: await commitOf(checkout, refs.bad) };
    await git(checkout, 'clone', '--quiet', '--bare', '--shared', '.', clone);
    const search = await GitSearch.between(ends, clone);
    const none = (what: string) => refused(`expected ${what} ${refs.good} and ${refs.bad}, got none`);
    if (search.mergeBase === '') throw none('a common history of');
    if (search.commits === 0) throw none('commits between');
    return search;
  }

  private static async between(ends: Ends, clone: string): Promise<GitSearch> {
    const { stdout: mergeBase } = await git(clone, 'merge-base', ends.good, ends.bad);
    const range = `${ends.good}...${ends.bad}`;
    const { stdout: commits } = await git(clone, 'rev-list', '--count', range, '--', PACKAGE);
    return new GitSearch(clone, ends, mergeBase, Number(commits));
  }

  /** The search between the merge base of diverged ends, which has this verdict, and the end that has the other one. */
  fromMergeBase(verdict: 'good' | 'bad'): Promise<GitSearch> {
    return GitSearch.between({ ...this.ends, [verdict]: this.mergeBase }, this.clone);
  }

  /** Begins between the ends. */
  async begin(): Promise<Next> {
    await git(this.clone, 'bisect', 'start', '--no-checkout', '--', PACKAGE);
    await this.say('bad', this.ends.bad);
    return this.next(await this.say('good', this.ends.good));
  }

  /** Tells git the verdict on the commit that it gave; null: it cannot be tested. */
  async judge(verdict: 'good' | 'bad' | null): Promise<Next> {
    return this.next(verdict === null ? await git(this.clone, 'bisect', 'skip') : await this.say(verdict));
  }

  /** "3.0.4: fix …", the first line of a commit's message. */
  async subject(commit: string): Promise<string> {
    return (await git(this.clone, 'log', '-1', '--format=%h %cs %s', commit)).stdout;
  }

  /** What `git bisect replay` takes. */
  async log(): Promise<string> {
    return (await git(this.clone, 'bisect', 'log')).stdout;
  }

  /** git's words are those of time, since its "bad" can only be the newer side. */
  private say(verdict: 'good' | 'bad', ...commit: string[]) {
    const isOld = (verdict === 'bad') === this.wantsFix;
    return git(this.clone, 'bisect', isOld ? 'old' : 'new', ...commit);
  }

  private async next({ stdout, stderr, exitCode }: Answer): Promise<Next> {
    const [, found] = /^([0-9a-f]{40}) is the first new commit/m.exec(stdout) ?? [];
    if (found !== undefined) return { found };
    const [, left] = /could be any of:\n([\s\S]*)/.exec(stdout) ?? [];
    if (left !== undefined) return { oneOf: left.match(/^[0-9a-f]{40}$/gm) ?? [] };
    if (exitCode !== 0) throw new EnvironmentError(`git bisect ended: ${stderr || stdout}`, { code: 'BISECT' });
    return { commit: (await git(this.clone, 'rev-parse', 'BISECT_HEAD')).stdout };
  }
}

type Answer = Awaited<ReturnType<typeof git>>;

async function commitOf(checkout: string, ref: string): Promise<string> {
  const { stdout, stderr, exitCode } = await git(
    checkout,
    'rev-parse',
    '--verify',
    '--end-of-options',
    `${ref}^{commit}`,
  );
  if (exitCode === 0) return stdout;
  throw refused(`expected a git checkout of Patroni with ${ref}, got ${checkout}: ${stderr.trim()}`);
}

function refused(message: string): UsageError {
  const hint = 'Example: --patroni-source ../patroni --good v3.0.4 --bad v3.0.3';
  return new UsageError(message, { code: 'BISECT_REF', hint });
}

/** Runs git with messages in English, which are parsed. An exit code above 0 is an answer. */
async function git(directory: string, ...args: string[]) {
  const { stdout, stderr, exitCode } = await execa('git', ['-C', directory, ...args], {
    reject: false,
    env: { LC_ALL: 'C', LANGUAGE: 'C' },
  });
  if (exitCode === undefined)
    throw new EnvironmentError('git cannot be run', { code: 'GIT_MISSING', hint: 'Install git.' });
  return { stdout, stderr, exitCode };
}
