import { availableParallelism } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { readAcceptances, type AcceptOptions } from '../../commands/audit/acceptance.js';
import { Audit, type AuditListener } from '../../commands/audit/audit.js';
import { readInput, type Stack } from '../../commands/audit/input.js';
import { planAudit } from '../../commands/audit/plan.js';
import { renderJUnit } from '../../commands/audit/report/junit.js';
import { renderTerminal } from '../../commands/audit/report/terminal.js';
import { readRequest, type AuditRequest } from '../../commands/audit/request.js';
import { AuditStore } from '../../commands/audit/store.js';
import { isSpread } from '../../commands/campaign/queue/spread-options.js';
import { resumeCommand } from '../../commands/campaign/resume.js';
import { writeWhole } from '../../commands/campaign/store.js';
import { wallNow } from '../../core/clock.js';
import { UsageError } from '../../core/errors.js';
import { freshSeed } from '../../core/random.js';
import { shownPath } from '../../core/shown-path.js';
import { parseRequest, type Request } from '../../commands/request/request.js';
import { formatCount, roughly } from '../../verdict/report/format.js';
import { writeOverview } from '../../run/jobs/overview.js';
import { withDataChoices } from '../../scenario/file/data-files.js';
import { withDumpNeeds } from '../../scenario/file/dumps/dump-needs.js';
import { hasData } from '../../scenario/file/data.js';
import { endWith, errorOf, failureOf, type SummaryScreen } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { Progress } from '../progress.js';
import { log, openRunView } from '../run/run-progress.js';
import type { SpreadOptions } from '../../commands/request/parts.js';
import { pinPlace } from '../../targets/name-target.js';

export interface AuditCommandOptions extends Omit<AuditRequest, 'accepted' | 'seed' | 'startedAt'>, AcceptOptions {
  /** In ms. */
  rto?: number;
  rpo?: number;
  seed?: number;
  static: boolean;
  resume?: string;
  out: string;
  junit?: string;
  json: boolean;
  verbose?: boolean;
}

/** A twin that waits for its key to expire needs little of a core. */
const TWINS_AT_ONCE = Math.min(6, availableParallelism() + 1);

/** @throws UsageError for bad input; all later errors end with the page as far as it is known. */
export async function auditCommand(url: string | undefined, options: AuditCommandOptions): Promise<CommandResult> {
  const { request, kept } = await requestOf(url, options);
  const { source, target, stack, execution } = request;
  const { rtoMs, rpoMs } = kept;
  const plan = await planAudit(
    await readInput({ ...source, ...stack }),
    { rtoMs, rpoMs },
    target ? undefined : kept.drills,
  );
  const withData = hasData(await withDumpNeeds(withDataChoices(plan.input.stack, stack)));
  // An unwritable file is noticed at once.
  await writeOverview([], { junit: options.junit });
  const { store, startedAt } = await storeFor(kept, target ? undefined : plan.input.stack, options);
  const audit = new Audit(plan, { ...kept, startedAt }, store);
  const report = shownPath(join(store.path, 'report.html'));
  const needsMachine = withData || stack.clients !== undefined || target !== undefined;
  const atOnce = isSpread(execution) || needsMachine ? 1 : Math.min(TWINS_AT_ONCE, plan.drills.length);
  const how = { ...execution, ...(atOnce > 1 && { workers: atOnce }), reuseStacks: true, keepAll: true };
  const openContext = () => ({ signal: interruptible(log), log });
  const failure = await failureOf(
    audit.run(
      { target, execution: how, isStatic: options.static },
      openContext,
      listenerOf(how, report, options.verbose),
    ),
  );
  const result = await audit.write(errorOf(failure));
  if (options.junit !== undefined) await writeWhole(options.junit, renderJUnit(result));
  const resume = resumeCommand('audit', shownPath(store.path));
  const summary = (screen: SummaryScreen) => renderTerminal(result, { ...screen, report, verbose: options.verbose });
  return endWith({ exitCode: exitCodeOfVerdict(result), failure, resume, document: result, summary }, options.json);
}

/** Returns the request, and what is stored of it. */
async function requestOf(
  url: string | undefined,
  options: AuditCommandOptions,
): Promise<{ request: Request; kept: AuditRequest }> {
  const { resume, rto: rtoMs, rpo: rpoMs, drills, seed = freshSeed() } = options;
  if (resume === undefined) {
    const request = parseRequest(await pinPlace({ ...options, url }), 'read');
    const [accepted, startedAt] = [await readAcceptances(options), wallNow().toISOString()];
    return { request, kept: { ...request.stored, rtoMs, rpoMs, drills, accepted, seed, startedAt } };
  }
  const kept = await readRequest(resume);
  if (url !== undefined && kept.url === undefined)
    throw new UsageError('expected --resume without a URL: this audit began without one', { code: 'RESUME' });
  return { request: parseRequest({ ...options, ...kept, url: url ?? kept.url }, 'read'), kept };
}

/** Runs of a twin without a layout may have passed for that reason alone, so such an audit begins anew. */
async function storeFor(
  request: AuditRequest,
  twin: Stack | undefined,
  { resume, out }: AuditCommandOptions,
): Promise<{ store: AuditStore; startedAt: string }> {
  const store = resume ? AuditStore.open(resume) : await AuditStore.create(out, request);
  if (!twin || !store.lacksLayoutOf(twin)) return { store, startedAt: request.startedAt };
  log(`The twin of ${shownPath(store.path)} lacked your addresses and logins. That audit stays, and a new one begins.`);
  const [parent, startedAt] = [dirname(store.path), wallNow().toISOString()];
  return {
    store: await AuditStore.create(basename(parent) === 'audit' ? dirname(parent) : out, { ...request, startedAt }),
    startedAt,
  };
}

function listenerOf(spread: SpreadOptions, report: string, verbose = false): AuditListener {
  let progress: Progress;
  return {
    // The log of a run is long, and has the twin's names.
    openView: verbose ? (job) => openRunView(job) : undefined,
    // The summary has them at the end.
    onPlan: ({ warnings: { length } }) =>
      log(
        length === 0 ? 'The files give no warning.' : `The files give ${formatCount(length, 'warning')}: see ${report}`,
      ),
    onFindings: () => log(`The findings are in ${report} already.`),
    onStage: (stage, { count, rehearsals, usualMs }) => {
      progress = new Progress(count, stage === 'alone' ? {} : spread);
      const what = {
        drills: `Running ${formatCount(count - rehearsals, 'drill')}${rehearsals > 0 ? ' and the rehearsal of the runbook' : ''}`,
        alone: `Repeating ${formatCount(count, 'run')} without a result`,
        rehearsal: 'Rehearsing the runbook on a twin under load',
        fixes: `Running ${formatCount(count, 'drill')} again, after the runbook`,
      }[stage];
      const width = count > 1 ? `, ${progress.atOnce} at a time` : '';
      log(progress.atOnce === null ? what : `${what}${width}: about ${roughly(progress.leftMs(usualMs))}`);
    },
    onRun: (name, outcome, run) => log(progress.add({ name, outcome }, run)),
  };
}
