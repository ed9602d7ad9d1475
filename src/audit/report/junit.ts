import { renderJUnit, type Case } from '../../verdict/report/junit.js';
import { runIndex, type FoundRun } from '../../verdict/report/run-index/run-index.js';
import type { AuditResult, ObjectiveOutcome } from '../result.js';
import { describeCaveats } from './caveats.js';
import { describeRehearsal } from './runbook.js';
import { commandOf, describeCause, describeWorst, listUnrun, nameOfObjective, remedyRows, rowsOf } from './words.js';

/** The suites of the runs, as `run --junit` writes them, after one suite for the objectives. */
export function renderAuditJUnit(result: AuditResult, runs: readonly FoundRun[]): string {
  const { objectives, error } = result;
  const name = commandOf(result);
  const cases: Case[] = [
    ...(error === undefined ? [] : [{ name, outcome: 'error' as const, message: error, body: '' }]),
    ...objectives.map((objective) => ofObjective(objective, result)),
    ...listUnrun(result).map((one): Case => ({ name: one.name, outcome: 'skipped', message: one.reason, body: '' })),
    ...ofFiles(result),
    ...ofRunbook(result),
  ];
  const results = runIndex(runs).rows.map((row) => row.result);
  return renderJUnit(results, [], { name, cases, stamp: result });
}

function describeWarnings({ warnings }: AuditResult): string {
  return warnings
    .flatMap((one) => [
      `${one.rule} (${one.severity}): ${describeCause(one)}`,
      ...remedyRows(one).map((row) => row.join(': ')),
    ])
    .join('\n');
}

/** The files alone pass nothing. */
function ofFiles(result: AuditResult): Case[] {
  const { state, warnings, unmatchedAcceptances = [], headline } = result;
  if (state !== 'static' && warnings.length + unmatchedAcceptances.length === 0) return [];
  const message = `${headline} ${describeCaveats(result)}`.trimEnd();
  return [{ name: 'files', outcome: 'skipped', message, body: describeWarnings(result) }];
}

function ofRunbook({ runbook, rtoMs, verdict }: AuditResult): Case[] {
  if (!runbook) return [];
  const failed = verdict === 'fail' ? 'failure' : 'skipped';
  const outcome = ({ rehearsed: 'passed', failed, 'not-tried': 'skipped' } as const)[runbook.status];
  return [{ name: 'runbook', outcome, message: describeRehearsal(runbook, rtoMs), body: '' }];
}

function ofObjective(objective: ObjectiveOutcome, result: AuditResult): Case {
  const outcome = ({ met: 'passed', missed: 'failure', unknown: 'skipped' } as const)[objective.state];
  const message = `${outcome === 'skipped' ? 'undecided: ' : ''}${describeWorst(objective)}`;
  const own = result.findings.filter(({ harm, others }) =>
    [harm, ...others].some(({ misses }) => misses === objective.name),
  );
  const ofFindings = own.flatMap((finding) => rowsOf(finding).map((row) => row.join(': '))).join('\n');
  const body = outcome === 'failure' ? ofFindings || describeWarnings(result) : '';
  return { name: nameOfObjective(objective), outcome, message, body };
}
