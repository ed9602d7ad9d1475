import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { firstLine, UsageError } from '../../core/errors.js';
import { watchAccess, type AccessListener } from '../../core/file-access.js';
import { sentence } from '../../core/words.js';
import { prepareJob, type FileJob, type JobChoices } from '../../run/jobs/prepare.js';
import { hasService } from '../../scenario/clients/service/options.js';
import { resolveChoices } from '../request/choices.js';
import type { StackOptions } from '../request/parts.js';
import { pairPath, showInBase, type Base } from './base.js';
import { ANSWERS_FILE } from '../../deployment/input/answers.js';

/** The absolute paths of the user's files that were opened. `read`: for their text, and not only for their kind. */
type OpenedFiles = Map<string, 'skim' | 'read'>;

/** The change, prepared as `run` prepares it. */
export interface Side {
  choices: JobChoices;
  jobs: FileJob[];
  opened: OpenedFiles;
}

/** The base, prepared for the scenarios and seeds of the change. */
export interface BaseSide {
  choices: JobChoices;
  /** For each job of the change: that of the base, or else why the base cannot run it. */
  jobs: (FileJob | string)[];
  /** What its configuration consists of. */
  opened: OpenedFiles;
  /** The change's scenarios and the files that go with them, which both sides run. */
  borrowed: OpenedFiles;
  /** The change's files that the base lacks, although the change has not added them. */
  untracked: ReadonlySet<string>;
}

/** Calls `prepare`, and notes which files it opens. */
export async function prepareSide(prepare: () => Promise<Omit<Side, 'opened'>>): Promise<Side> {
  const opened: OpenedFiles = new Map();
  return { ...(await watchAccess(noteIn(opened), prepare)), opened };
}

/** Returns why the base has no test cluster, if it has none. That is no error, since the change may repair it. */
export async function prepareBase(base: Base, now: Side, options: StackOptions): Promise<BaseSide | string> {
  const untracked = lendUntracked(base, now);
  const config = base.paths.filter((path) => existsSync(path));
  if (config.length === 0) return `${base.name} does not have ${options.config?.join(', ')}.`;
  const explain = (error: unknown): string => {
    if (!(error instanceof UsageError)) throw error;
    return sentence(`The files of ${base.name} are not valid: ${showInBase(base, firstLine(error.message))}`);
  };
  const [opened, later]: [OpenedFiles, OpenedFiles] = [new Map(), new Map()];
  const answersIn = dirname(pairPath(base, 'now', resolve(ANSWERS_FILE)).before);
  // If a program refuses a file of the base, its run shows that.
  const how = {
    answersIn: base.root === undefined ? relative('.', answersIn) : answersIn,
    check: () => Promise.resolve(),
  };
  const resolved = await watchAccess(noteIn(opened, base), () => resolveChoices({ ...options, config }, how)).catch(
    explain,
  );
  if (typeof resolved === 'string') return resolved;
  const choices = { ...resolved, out: join(now.choices.out, 'base') };
  const jobs: BaseSide['jobs'] = [];
  for (const job of now.jobs)
    jobs.push(await watchAccess(noteIn(later, base), () => prepareLike(job, choices)).catch(explain));
  const [first = ''] = jobs;
  if (typeof first === 'string' && jobs.every((job) => typeof job === 'string')) return first;
  const borrowed: OpenedFiles = new Map();
  for (const [path, access] of later)
    if (now.opened.has(path) && !opened.has(path)) borrowed.set(path, access);
    else opened.getOrInsert(path, access);
  return { choices, jobs, opened, borrowed, untracked };
}

/**
 * Without the files that git ignores, the base may be no valid cluster, and every new risk would go unseen. So it gets
 * copies for the rules. Nothing is run with them.
 */
function lendUntracked(base: Base, { opened }: Side): Set<string> {
  const pairs = [...opened.keys()].map((path) => pairPath(base, 'now', path));
  for (const { before } of pairs) base.fetch?.(before, 'probe');
  const lacking = pairs.filter(({ before, now }) => !existsSync(before) && existsSync(now));
  const untracked = new Set(base.listUntracked?.(lacking.map(({ now }) => now)));
  for (const pair of lacking) if (untracked.has(pair.now) && opened.get(pair.now) === 'read') base.lend?.(pair);
  return untracked;
}

/** A service needs files that no reader names, so it is the change's on both sides. */
async function prepareLike({ file, seed, scenario: { clients } }: FileJob, choices: JobChoices): Promise<FileJob> {
  const job = await prepareJob(file, { ...choices, seed });
  return hasService(clients) ? { ...job, scenario: { ...job.scenario, clients } } : job;
}

function noteIn(opened: OpenedFiles, base?: Base): AccessListener {
  return (path, access) => {
    base?.fetch?.(path, access);
    if (access === 'read' || (access === 'skim' && !opened.has(path))) opened.set(path, access);
  };
}
