import { basename, dirname, join } from 'node:path';
import { readAcceptances } from '../../rules/weigh/acceptances.js';
import { listUntestedParts } from '../../rules/weigh/untested.js';
import { Audit } from '../../audit/audit.js';
import { readInput, type Stack } from '../../deployment/input/input.js';
import { chooseFixes, planAudit } from '../../audit/plan/plan.js';
import { type AuditRequest } from '../../audit/input/request.js';
import { AuditStore } from '../../audit/twin/store.js';
import type { Substitutes } from '../../cluster/source/source.js';
import { fittedToEngine } from '../../deployment/input/without-address.js';
import { chooseWorkers } from '../../commands/campaign/queue/choose-workers.js';
import { resumeCommand } from '../../commands/campaign/resume.js';
import { wallNow } from '../../core/clock.js';
import { shownPath } from '../../core/shown-path.js';
import { withDataChoices } from '../../scenario/file/data-files.js';
import { withDumpNeeds } from '../../scenario/file/dumps/dump-needs.js';
import { hasData } from '../../scenario/file/data.js';
import { failureOf } from '../ending.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';
import { log } from '../run/run-progress.js';
import { resolveStack } from '../../cluster/topology/resolve-stack.js';
import { tabulateCluster } from '../../deployment/input/tabulate-input.js';
import { summarizeConfig } from '../run/config-summary.js';
import { namePaths } from '../../deployment/input/read-config.js';
import { addAnswers } from '../../deployment/input/answers.js';
import { type AuditCommandOptions, requestOf } from './request.js';
import { printFileList } from './file-list.js';
import { checkOutputs, listenerOf, endAudit } from './output.js';
import { findSubstitutes } from '../../deployment/input/substitutes.js';
import { provideReleases } from '../../deployment/input/provide-releases.js';
import { checkOwnFiles } from '../../deployment/sources/check-own-files.js';
import type { ImportedStack } from '../../deployment/sources/import-stack.js';
import { isDeepStrictEqual } from 'node:util';
import type { Packages } from '../../core/packages.js';

/** @throws UsageError for bad input; all later errors end with the page as far as it is known. */
export async function auditCommand(url: string | undefined, given: AuditCommandOptions): Promise<CommandResult> {
  // A resumed audit has stored its answers.
  const options: typeof given & { answersFile?: string } =
    given.resume === undefined ? await addAnswers(given, log) : given;
  const { request, kept } = await requestOf('audit', { ...options, url });
  const { source, stack, execution } = request;
  const { rtoMs, rpoMs } = kept;
  const usesEngine = options.static !== true && execution.queue === undefined;
  // The table comes before any download, so each release first counts as available.
  const exact: { twin?: Stack } = {};
  const substitute = async (twin: Stack): Promise<Substitutes> =>
    kept.substitutes ?? findSubstitutes((exact.twin = twin), stack);
  const reading = { dsn: options.dsn, answersFile: options.answersFile, substitute, ...source, ...stack };
  let input = await readInput(reading, (files) => printFileList(files, options.verbose));
  const shown = { ...input.stack, file: (options.paths && namePaths(options.paths)) ?? input.stackFile?.path };
  log(summarizeConfig({ stack: shown }, await tabulateCluster(input), await resolveStack(input.stack)));
  if (exact.twin) {
    const hoped = await findSubstitutes(exact.twin, stack);
    const provide = (packages: Packages): Promise<void> => provideReleases(packages, log);
    kept.substitutes = usesEngine ? await findSubstitutes(exact.twin, stack, provide) : hoped;
    if (!isDeepStrictEqual(kept.substitutes, hoped)) input = await readInput(reading);
  }
  if (input.imported) await checkUserFiles(input.imported, input.stack, usesEngine);
  const fitted = usesEngine ? await fittedToEngine(input) : input;
  const names = listUntestedParts(fitted).map(({ name }) => name);
  if (options.resume === undefined) kept.accepted = await readAcceptances(options, names);
  const planned = await planAudit({ ...fitted, accepted: kept.accepted }, { rtoMs, rpoMs }, kept.drills);
  const plan = chooseFixes(planned, kept.withFix);
  const withData = hasData(await withDumpNeeds(withDataChoices(plan.input.stack, stack)));
  await checkOutputs(options);
  const { store, startedAt } = await storeFor(kept, plan.input.stack, options);
  const audit = new Audit(plan, { ...kept, startedAt }, store);
  const report = shownPath(join(store.path, 'report.html'));
  const needsMachine = withData || stack.clients !== undefined;
  const count = usesEngine && !needsMachine ? plan.drills.length : 1;
  const spread = await chooseWorkers(execution, { count, stacks: [plan.input.stack], isLight: true });
  const how = { ...spread, reuseStacks: true, keepAll: true };
  const openContext = () => ({ signal: interruptible(log), log });
  const failure = await failureOf(
    audit.run(
      { execution: how, isStatic: options.static === true },
      openContext,
      listenerOf(how, report, options.verbose),
    ),
  );
  return endAudit(audit, failure, { ...options, report, resume: resumeCommand('audit', shownPath(store.path)) });
}

/** Has the real programs check the user's files. What they cannot check becomes an assumption of the result. */
async function checkUserFiles(imported: ImportedStack, twin: Stack, mayBuild: boolean): Promise<void> {
  for (const { program, file, why } of await checkOwnFiles(imported, twin, mayBuild ? log : undefined)) {
    log(why);
    imported.stack.changes = [
      ...(imported.stack.changes ?? []),
      { at: 'not known', was: file, why: `assumed: ${program} starts with it; ${why}`, kind: 'default' },
    ];
  }
}

/** Runs of an earlier release's twin say nothing of one that differs, so such an audit begins anew. */
async function storeFor(
  request: AuditRequest,
  twin: Stack,
  { resume, out }: AuditCommandOptions,
): Promise<{ store: AuditStore; startedAt: string }> {
  const store = resume ? AuditStore.open(resume) : await AuditStore.create(out, request);
  if (!store.lacksPartsOf(twin)) return { store, startedAt: request.startedAt };
  log(
    `The twin of ${shownPath(store.path)} differs from the one that this release makes of your cluster. That audit stays, and a new one begins.`,
  );
  const [parent, startedAt] = [dirname(store.path), wallNow().toISOString()];
  return {
    store: await AuditStore.create(basename(parent) === 'audit' ? dirname(parent) : out, { ...request, startedAt }),
    startedAt,
  };
}
