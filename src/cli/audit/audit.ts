import { availableParallelism } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { Audit, type AuditListener } from '../../audit/audit.js';
import { readInput, type Stack } from '../../audit/input.js';
import { planAudit } from '../../audit/plan.js';
import { renderJUnit } from '../../audit/report/junit.js';
import { warningSection } from '../../audit/report/page.js';
import { renderTerminal } from '../../audit/report/terminal.js';
import { readRequest, type AuditRequest } from '../../audit/request.js';
import { AuditStore } from '../../audit/store.js';
import { isSpread, type SpreadOptions } from '../../campaign/queue/spread-options.js';
import { writeWhole } from '../../campaign/store.js';
import { wallNow } from '../../core/clock.js';
import { asChaosError, ExitCode, type ChaosError } from '../../core/errors.js';
import { freshSeed } from '../../core/random.js';
import { shellQuoted } from '../../core/shell.js';
import { shownPath } from '../../core/shown-path.js';
import { toLines } from '../../report/document/terminal.js';
import { formatCount } from '../../report/format.js';
import { oneLine } from '../../report/terminal/text.js';
import { refuseProjectOptions } from '../../run/project/compose-project.js';
import { writeOverview } from '../../run/jobs/overview.js';
import { withDataChoices } from '../../scenario/data-files.js';
import { withDumpNeeds } from '../../scenario/dumps/dump-needs.js';
import { hasData } from '../../scenario/data.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { formatLeft, paceOfRounds } from '../campaign/pace.js';
import { log, openRunView } from '../run/run-progress.js';
import { terminalWidth, useColor } from '../run/screen.js';

export interface AuditCommandOptions extends Omit<AuditRequest, 'seed' | 'startedAt'>, SpreadOptions {
  /** In ms. */
  rto?: number;
  rpo?: number;
  seed?: number;
  static: boolean;
  resume?: string;
  out: string;
  junit?: string;
  json: boolean;
}

/** A twin that waits for its key to expire needs little of a core. */
const TWINS_AT_ONCE = Math.min(6, availableParallelism() + 1);

/** @throws UsageError for bad input; all later errors end with the page as far as it is known. */
export async function auditCommand(url: string | undefined, options: AuditCommandOptions): Promise<CommandResult> {
  const request = await requestOf(url, options);
  refuseProjectOptions(request);
  const { rtoMs, rpoMs } = request;
  const plan = await planAudit(
    await readInput(request),
    { rtoMs, rpoMs },
    request.compose ? undefined : request.drills,
  );
  const withData = hasData(await withDumpNeeds(withDataChoices(plan.input.stack, request)));
  // An unwritable file is noticed at once.
  await writeOverview([], { junit: options.junit });
  const { store, startedAt } = await storeFor(request, plan.input.stack, options);
  const audit = new Audit(plan, { ...request, startedAt }, store);
  const report = shownPath(join(store.path, 'report.html'));
  const needsMachine = withData || request.clients !== undefined || request.compose !== undefined;
  const workers = isSpread(options) || needsMachine ? options.workers : Math.min(TWINS_AT_ONCE, plan.drills.length);
  const { swarm, queue, allowCommands } = options;
  const how = {
    ...request,
    swarm,
    queue,
    allowCommands,
    workers: workers === 1 ? options.workers : workers,
    reuseStacks: true,
    keepAll: true,
    isStatic: options.static,
  };
  let failure: ChaosError | undefined;
  try {
    await audit.run(
      how,
      () => ({ signal: interruptible(log), log }),
      progressOf(queue || swarm ? null : (workers ?? 1), report),
    );
  } catch (error) {
    failure = asChaosError(error);
    if (failure.exitCode === ExitCode.usage) throw failure;
  }
  const result = await audit.write(failure?.exitCode === ExitCode.interrupted ? undefined : failure?.message);
  if (options.junit !== undefined) await writeWhole(options.junit, renderJUnit(result));
  if (failure) {
    log([`error: ${failure.message}`, failure.hint].filter(Boolean).join('\n'));
    log(`To go on: patroni-chaos audit --resume ${shellQuoted(shownPath(store.path))}`);
  }
  const { stdout } = process;
  const screen = {
    width: terminalWidth(stdout),
    color: useColor(stdout),
    report,
  };
  return {
    exitCode: failure?.exitCode ?? exitCodeOfVerdict(result),
    stdout: options.json ? `${JSON.stringify(result, null, 2)}\n` : `\n${renderTerminal(result, screen)}`,
  };
}

async function requestOf(url: string | undefined, options: AuditCommandOptions): Promise<AuditRequest> {
  const { resume, rto: rtoMs, rpo: rpoMs, seed = freshSeed(), dsn } = options;
  if (resume === undefined) return { ...options, url, rtoMs, rpoMs, seed, startedAt: wallNow().toISOString() };
  const stored = await readRequest(resume);
  // Logins are not stored.
  return { ...stored, url: url ?? stored.url, dsn };
}

/** Runs of a twin without a layout may have passed for that reason alone, so such an audit begins anew. */
async function storeFor(
  request: AuditRequest,
  stack: Stack,
  { resume, out }: AuditCommandOptions,
): Promise<{ store: AuditStore; startedAt: string }> {
  const store = resume ? AuditStore.open(resume) : await AuditStore.create(out, request);
  if (request.compose !== undefined || !store.lacksLayoutOf(stack)) return { store, startedAt: request.startedAt };
  log(`The twin of ${shownPath(store.path)} lacked your addresses and logins. That audit stays, and a new one begins.`);
  const [parent, startedAt] = [dirname(store.path), wallNow().toISOString()];
  return {
    store: await AuditStore.create(basename(parent) === 'audit' ? dirname(parent) : out, { ...request, startedAt }),
    startedAt,
  };
}

/** `workers`: how many runs there are at a time; null where workers come and go. */
function progressOf(workers: number | null, report: string): AuditListener {
  const paceAfter = paceOfRounds();
  const lengthsMs: number[] = [];
  let [count, done, atOnce] = [0, 0, workers];
  const leftAt = (eachMs: number): string => formatLeft(Math.ceil((count - done) / (atOnce ?? 1)) * eachMs);
  return {
    openView: (job) => openRunView(job),
    onPlan: (result) => {
      const lines = toLines(warningSection(result), {
        width: terminalWidth(process.stderr),
        color: useColor(process.stderr),
      });
      log(lines.length === 0 ? 'Nothing found in the files.\n' : `${lines.join('\n')}\n`);
    },
    onFindings: () => log(`The findings are in ${report} already.`),
    onStage: (stage, runs) => {
      [count, done, atOnce] = [runs.count, 0, stage === 'alone' ? 1 : workers];
      const what = {
        drills: `Running ${formatCount(count, 'drill')}`,
        alone: `Repeating ${formatCount(count, 'run')} without a result`,
        rehearsal: 'Rehearsing the runbook on a twin under load',
        fixes: `Running ${formatCount(count, 'drill')} again, after the runbook`,
      }[stage];
      if (atOnce === null) log(what);
      else log(`${what}${count > 1 ? `, ${Math.min(atOnce, count)} at a time` : ''}: ${leftAt(runs.usualMs)}`);
    },
    onRun: (key, text, run) => {
      done += 1;
      lengthsMs.push(run.durationMs);
      const eachMs = atOnce === null ? paceAfter(run) : lengthsMs.reduce((sum, ms) => sum + ms) / lengthsMs.length;
      log(`[${done}/${count}] ${key}: ${oneLine(text)}${done < count ? ` (${leftAt(eachMs)})` : ''}`);
    },
  };
}
