import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Severity } from '../../deployment/fix.js';
import { unacceptedIn } from '../../audit/input/acceptance.js';
import type { Audit, AuditListener } from '../../audit/audit.js';
import { renderAuditJUnit } from '../../audit/report/junit.js';
import { renderTerminal } from '../../audit/report/terminal.js';
import { renderSarif } from '../../audit/report/sarif.js';
import type { SpreadOptions } from '../../commands/request/parts.js';
import { ChaosError, ExitCode } from '../../core/errors.js';
import { plural, roughly } from '../../core/units.js';
import { orRefuse, write, writeWhole } from '../../core/output.js';
import { writeOverview } from '../../run/jobs/overview.js';
import { wrap } from '../../verdict/report/terminal/text.js';
import { errorOf, type SummaryScreen, endWith } from '../ending.js';
import { exitCodeOfVerdict } from '../exit-code.js';
import { Progress } from '../progress.js';
import { log, openRunView } from '../run/run-progress.js';
import type { CommandResult } from '../scenarios/list.js';

/** What `audit` and `drill` print. */
export interface OutputOptions {
  junit?: string | undefined;
  sarif?: string | undefined;
  failOn?: Severity | undefined;
  json: boolean;
  verbose?: boolean | undefined;
}

/** So that an unwritable file is noticed at once, and no earlier audit's file is taken for this one's. */
export async function checkOutputs({ junit, sarif }: OutputOptions): Promise<void> {
  await writeOverview([], { junit });
  if (sarif === undefined) return;
  await orRefuse(sarif, () => mkdir(dirname(sarif), { recursive: true }));
  await write(sarif, '');
}

/** Stores the page, however the runs have ended, and prints it. */
export async function endAudit(
  audit: Audit,
  failure: ChaosError | null,
  { report, resume, junit, sarif, failOn, json, verbose }: OutputOptions & { report: string; resume: string },
): Promise<CommandResult> {
  const result = await audit.write(errorOf(failure));
  if (junit !== undefined) await writeWhole(junit, renderAuditJUnit(result, audit.runs));
  if (sarif !== undefined) await write(sarif, renderSarif(result));
  const summary = (screen: SummaryScreen): string =>
    renderTerminal(result, { ...screen, report, verbose, runs: audit.runs });
  const unaccepted = failOn === undefined || failure || result.verdict === 'error' ? [] : unacceptedIn(result, failOn);
  const exitCode = unaccepted.length > 0 ? ExitCode.violated : exitCodeOfVerdict(result);
  const why = ({ width }: { width: number }): string => {
    const text = `--fail-on ${failOn} fails the command. Fix or accept: ${unaccepted.join(', ')}.`;
    return unaccepted.length === 0 ? '' : `\n${wrap(text, width).join('\n')}\n`;
  };
  if (json) process.stderr.write(why({ width: Infinity }));
  return endWith(
    { exitCode, failure, resume, document: result, summary: (screen) => summary(screen) + why(screen) },
    json,
  );
}

export function listenerOf(spread: SpreadOptions, report: string, verbose = false): AuditListener {
  let progress: Progress;
  return {
    // The log of a run is long, and has the twin's names.
    openView: verbose ? (job) => openRunView(job, null, true) : undefined,
    // The summary has them at the end.
    onPlan: ({ warnings: { length } }) =>
      log(length === 0 ? 'The files give no warning.' : `The files give ${plural(length, 'warning')}: see ${report}`),
    onFindings: () => log(`The findings are in ${report} already.`),
    onStage: (stage, { count, rehearsals, usualMs, later = [] }) => {
      progress = new Progress(count, spread);
      progress.laterRounds = later.reduce((sum, runs) => sum + Math.ceil(runs / (spread.workers ?? 1)), 0);
      progress.expectEach(usualMs);
      const laterRuns = later.reduce((sum, runs) => sum + runs, 0);
      const whole = laterRuns > 0 ? ` in all, with ${plural(laterRuns, 'more run')} to prove the fixes` : '';
      const what = {
        drills: `Running ${plural(count - rehearsals, 'drill')}${rehearsals > 0 ? ' and the rehearsal of the runbook' : ''}`,
        rehearsal: 'Rehearsing the runbook on a twin under load',
        fixes: `Running ${plural(count, 'drill')} again, after the runbook`,
        lead: 'Switching back to the first leader',
      }[stage];
      const width = count > 1 ? `, ${progress.atOnce} at a time` : '';
      log(progress.atOnce === null ? what : `${what}${width}: about ${roughly(progress.leftMs(usualMs))}${whole}`);
    },
    onRun: (name, outcome, run, leftMs) => log(progress.add({ name, outcome }, run, leftMs)),
  };
}
