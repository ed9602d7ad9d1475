import { realpathSync } from 'node:fs';
import { isSpread } from '../../commands/campaign/queue/spread-options.js';
import { resumeCommand } from '../../commands/campaign/resume.js';
import { wallNow } from '../../core/clock.js';
import { freshSeed } from '../../core/random.js';
import { shownPath } from '../../core/shown-path.js';
import { Exploration, subjectOf, type Subject } from '../../commands/explore/explore.js';
import type { GroundOptions } from '../../commands/explore/ground.js';
import { renderTerminal } from '../../commands/explore/report/terminal.js';
import { minutes } from '../../commands/explore/report/page.js';
import { searched, spentOn } from '../../commands/explore/search.js';
import { ExploreStore, type ExploreRequest, type RunRecord } from '../../commands/explore/store.js';
import { countStacks, readCapacity } from '../../infra/docker/capacity.js';
import { oneLine } from '../../verdict/report/terminal/text.js';
import { endWith, errorOf, failureOf, type SummaryScreen } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { progressLine } from '../progress.js';
import { log, openRunView } from '../run/run-progress.js';
import { type SpreadOptions, partOf, SPREAD } from '../../commands/request/parts.js';
import { parseRequest } from '../../commands/request/request.js';

export interface ExploreCommandOptions extends GroundOptions, SpreadOptions {
  /** In ms. */
  for?: number;
  shrinkFor?: number;
  shrink?: string;
  seed?: number;
  bail?: boolean;
  resume?: string;
  out: string;
  json: boolean;
}

const USUAL = { forMs: 1_800_000, shrinkForMs: 1_200_000 };

/** @throws UsageError for bad input; all later errors end with the summary as far as it is known. */
export async function exploreCommand(options: ExploreCommandOptions): Promise<CommandResult> {
  const { store, subject } = await begin(options);
  const width = options.workers ?? (await usualWidth(subject));
  const workers = isSpread(options) || width === 1 ? options.workers : width;
  const exploration = new Exploration(subject, store);
  const { forMs, seed } = store.request;
  if ('series' in subject) log(`Searching for ${minutes(forMs)} with seed ${seed}, in ${shownPath(store.path)}`);
  const onRun = (record: RunRecord): void => log(lineOf(record, store));
  const how = { ...partOf(SPREAD, options), workers, width, onRun, openView: openRunView };
  const failure = await failureOf(exploration.run(how, { signal: interruptible(log), log }));
  if (failure) store.sweep();
  const result = await exploration.write(errorOf(failure));
  const resume = resumeCommand('explore', shownPath(store.path));
  const summary = (screen: SummaryScreen) => renderTerminal(result, { ...screen, directory: store.path });
  return endWith({ exitCode: exitCodeOfVerdict(result), failure, resume, document: result, summary }, options.json);
}

/** Bad input is refused before a directory is made. */
async function begin(options: ExploreCommandOptions): Promise<{ store: ExploreStore; subject: Subject }> {
  const lengths = {
    ...(options.for !== undefined && { forMs: options.for }),
    ...(options.shrinkFor !== undefined && { shrinkForMs: options.shrinkFor }),
  };
  if (options.resume !== undefined) {
    const store = await ExploreStore.open(options.resume, lengths);
    return { store, subject: await subjectOf(store.request) };
  }
  const { topology, faults, bail, shrink } = options;
  const request: ExploreRequest = {
    ...{ ...(await parseRequest(options)).stored, topology, faults, bail, shrink },
    ...{ ...USUAL, ...lengths, seed: options.seed ?? freshSeed(), startedAt: wallNow().toISOString() },
  };
  const subject = await subjectOf(request);
  // `latest` may move on while this lasts.
  if (shrink !== undefined) request.shrink = realpathSync(shrink);
  return { store: await ExploreStore.create(options.out, request), subject };
}

/** A stack under the light load of a search needs little of a core. Data or clients need the machine. */
async function usualWidth(subject: Subject): Promise<number> {
  const { stack, clients } = 'series' in subject ? subject.sample : subject.failure.scenario;
  if (clients ?? stack?.clients ?? stack?.data ?? stack?.background) return 1;
  return countStacks(await readCapacity(), (cores) => cores + ('series' in subject ? 1 : 0));
}

function lineOf(record: RunRecord, store: ExploreStore): string {
  const { key, title, verdict, cause, hazards } = record;
  const known = hazards.length > 0 ? `, with the hazard ${hazards.join(', ')}` : '';
  const done = searched(store);
  if (!done.includes(record)) return `  ${verdict}: ${oneLine(title)}`;
  const run = { name: key, outcome: `${verdict}${known}, ${title}`, cause };
  return progressLine(String(done.length), run, store.request.forMs - spentOn(done));
}
