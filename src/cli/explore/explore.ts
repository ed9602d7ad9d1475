import { realpathSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { isSpread, type SpreadOptions } from '../../campaign/queue/spread-options.js';
import { wallNow } from '../../core/clock.js';
import { asChaosError, ExitCode, type ChaosError } from '../../core/errors.js';
import { freshSeed } from '../../core/random.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import { Exploration, subjectOf, type Subject } from '../../explore/explore.js';
import type { GroundOptions } from '../../explore/ground.js';
import { renderTerminal } from '../../explore/report/terminal.js';
import { minutes } from '../../explore/report/words.js';
import { searched, spentOn } from '../../explore/search.js';
import { ExploreStore, type ExploreRequest, type RunRecord } from '../../explore/store.js';
import { oneLine } from '../../report/terminal/text.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { formatLeft } from '../campaign/pace.js';
import { log, openRunView } from '../run/run-progress.js';
import { terminalWidth, useColor } from '../run/screen.js';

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
  const { swarm, queue, keepAll, allowCommands } = options;
  const width = options.workers ?? usualWidth(subject);
  const workers = isSpread(options) || width === 1 ? options.workers : width;
  const exploration = new Exploration(subject, store);
  const { forMs, seed } = store.request;
  if ('series' in subject) log(`Searching for ${minutes(forMs)} with seed ${seed}, in ${shownPath(store.path)}`);
  const onRun = (record: RunRecord): void => log(progressOf(record, store));
  let failure: ChaosError | undefined;
  try {
    const how = { workers, swarm, queue, keepAll, allowCommands, width, onRun, openView: openRunView };
    await exploration.run(how, { signal: interruptible(log), log });
  } catch (error) {
    failure = asChaosError(error);
    if (failure.exitCode === ExitCode.usage) throw failure;
    store.sweep();
  }
  const result = await exploration.write(failure?.exitCode === ExitCode.interrupted ? undefined : failure?.message);
  if (failure) {
    log([`error: ${failure.message}`, failure.hint].filter(Boolean).join('\n'));
    log(`To go on: patroni-chaos explore --resume ${shellQuoted(shownPath(store.path))}`);
  }
  const screen = { width: terminalWidth(process.stdout), color: useColor(process.stdout), directory: store.path };
  return {
    exitCode: failure?.exitCode ?? exitCodeOfVerdict(result),
    stdout: options.json ? `${JSON.stringify(result, null, 2)}\n` : `\n${renderTerminal(result, screen)}`,
  };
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
  const { stack, topology, profile, replication, suite, versions, patroniSource, faults, bail, shrink } = options;
  const request: ExploreRequest = {
    ...{ stack, topology, profile, replication, suite, versions, patroniSource, faults, bail, shrink },
    ...{ ...USUAL, ...lengths, seed: options.seed ?? freshSeed(), startedAt: wallNow().toISOString() },
  };
  const subject = await subjectOf(request);
  // `latest` may move on while this lasts.
  if (shrink !== undefined) request.shrink = realpathSync(shrink);
  return { store: await ExploreStore.create(options.out, request), subject };
}

/** A stack under the light load of a search needs little of a core. Data or clients need the machine. */
function usualWidth(subject: Subject): number {
  const { stack, clients } = 'series' in subject ? subject.sample : subject.failure.scenario;
  if (clients ?? stack?.clients ?? stack?.data ?? stack?.background) return 1;
  return Math.min(6, availableParallelism() + ('series' in subject ? 1 : 0));
}

function progressOf(record: RunRecord, store: ExploreStore): string {
  const { key, title, verdict, cause, hazards } = record;
  const known = hazards.length > 0 ? `, with the hazard ${hazards.join(', ')}` : '';
  const why = cause === null ? '' : `\n    ${oneLine(cause)}`;
  const done = searched(store);
  if (!done.includes(record)) return `  ${verdict}: ${oneLine(title)}`;
  const left = formatLeft(Math.max(0, store.request.forMs - spentOn(done)));
  return `${key}: ${verdict}${known}: ${title} (${left})${why}`;
}
