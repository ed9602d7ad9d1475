import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { resumeRequest, storeRequest } from '../campaign/resume.js';
import { messageOf, UsageError } from '../../core/errors.js';
import { readUserText } from '../../core/user-text.js';
import { readYaml } from '../../core/yaml/read.js';
import { writeWhole, append } from '../../core/output.js';
import type { RunResult } from '../../verdict/explain/run-result.js';
import { createCommandDirectory, replaceRunDirectory, type RunDirectory } from '../../run/output/directory.js';
import type { Cell } from './coverage.js';
import type { GroundOptions } from './ground.js';
import type { Verdict } from '../../verdict/checks/result.js';

/** What a search is of. It is kept for `--resume`. */
export interface ExploreRequest extends GroundOptions {
  seed: number;
  startedAt: string;
  /** The length of the search, and the most that is spent on shrinking one failure. */
  forMs: number;
  shrinkForMs: number;
  bail?: boolean | undefined;
  /** The directory of a failed run, which is shrunk in the place of a search. */
  shrink?: string | undefined;
  /** Of what the stack file said when the search began. Absent in older searches. */
  stackDigest?: string | undefined;
}

/** What remains of each run. */
export interface RunRecord {
  /** The name of its directory: `explore-12`, `shrink-<scenario>-<attempt>`. */
  key: string;
  title: string;
  verdict: Verdict;
  cause: string | null;
  /** The checks that failed, the most telling first. */
  failed: string[];
  hazards: string[];
  /** Absent in older searches. */
  knownBugs?: RunResult['knownBugs'];
  /** The faults that took effect, in the state that they were drawn for. */
  cells: Cell[];
  replication: string;
  versions: RunResult['versions'];
  /** Absent in older searches. */
  harnessVersion?: string | undefined;
  isKept: boolean;
  /** A busy machine had made its first run inconclusive. */
  repeatedAfter?: string | undefined;
  /** Time of the command since the run before it ended. */
  spentMs: number;
}

const RECORDS = 'runs.ndjson';
const storedSchema = z.looseObject({
  seed: z.number(),
  startedAt: z.string(),
  forMs: z.number(),
  shrinkForMs: z.number(),
});

/** The directory of a search. */
export class ExploreStore {
  private constructor(
    readonly path: string,
    readonly request: ExploreRequest,
    /** By key, in the order of their ends. */
    readonly records: Map<string, RunRecord>,
  ) {}

  /** Makes `OUT/explore/<UTC time>-<seed>/`. @throws EnvironmentError RUN_DIRECTORY */
  static async create(out: string, request: ExploreRequest): Promise<ExploreStore> {
    const stackDigest = await digestOf(request);
    const path = createCommandDirectory(join(out, 'explore'), request);
    return new ExploreStore(path, { ...request, stackDigest }, new Map()).save();
  }

  /** Takes a search up again, with other lengths if given, and removes half-made runs. @throws UsageError */
  static async open(given: string, lengths: Partial<ExploreRequest>): Promise<ExploreStore> {
    const code = 'EXPLORE_UNREADABLE';
    const request = { ...(await resumeRequest('explore', given, storedSchema)), ...lengths };
    const store = new ExploreStore(realpathSync(given), request, new Map());
    try {
      // A kill may have cut the last line short.
      const lines = readFileSync(join(store.path, RECORDS), 'utf8').split('\n').slice(0, -1);
      for (const record of lines.map((line) => JSON.parse(line) as RunRecord)) store.records.set(record.key, record);
    } catch (error) {
      throw new UsageError(`cannot read ${join(given, RECORDS)}: ${messageOf(error)}`, { code, cause: error });
    }
    const { stack, stackDigest } = store.request;
    if (stackDigest !== undefined && stackDigest !== (await digestOf(store.request))) {
      const hint = 'Restore the file, or begin a new search.';
      throw new UsageError(`expected ${stack} as it was when this search began, but it has changed`, { code, hint });
    }
    store.sweep();
    return store.save();
  }

  directoryOf(key: string): string {
    return join(this.path, 'runs', key);
  }

  createRun(key: string): RunDirectory {
    return replaceRunDirectory(this.directoryOf(key));
  }

  /** Notes the end of a run, and removes its directory unless that is kept. */
  add(record: RunRecord): void {
    append(join(this.path, RECORDS), lineOf(record));
    this.records.set(record.key, record);
    if (!record.isKept) rmSync(this.directoryOf(record.key), { recursive: true, force: true });
  }

  /** Removes the runs that did not come to their end. */
  sweep(): void {
    mkdirSync(join(this.path, 'runs'), { recursive: true });
    for (const key of readdirSync(join(this.path, 'runs')))
      if (!this.records.get(key)?.isKept) rmSync(this.directoryOf(key), { recursive: true, force: true });
  }

  /** `name` is relative to the search's directory. */
  async write(name: string, text: string): Promise<void> {
    const file = join(this.path, name);
    mkdirSync(dirname(file), { recursive: true });
    await writeWhole(file, text);
  }

  private async save(): Promise<this> {
    await this.write(RECORDS, [...this.records.values()].map(lineOf).join(''));
    await storeRequest(this.path, this.request);
    return this;
  }
}

function lineOf(record: RunRecord): string {
  return `${JSON.stringify(record)}\n`;
}

/** Comments and layout do not count, nor do the defaults that a later release adds. */
async function digestOf({ stack }: ExploreRequest): Promise<string | undefined> {
  if (stack === undefined) return undefined;
  const { value } = readYaml(await readUserText(stack, 'a stack file'), z.unknown(), {
    file: stack,
    code: 'STACK_INVALID',
  });
  return createHash('sha256')
    .update(JSON.stringify(value ?? null))
    .digest('hex');
}
