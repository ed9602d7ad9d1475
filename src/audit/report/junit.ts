import { renderProperties, testcase, totals, type Case } from '../../verdict/report/junit.js';
import { isDeciding } from '../drills/registry.js';
import { allDrills, type AuditResult, type DrillOutcome, type ObjectiveOutcome } from '../result.js';
import { describeCaveats } from './caveats.js';
import { describeRehearsal } from './runbook.js';
import {
  describeCause,
  describeDrill,
  describeWorst,
  formatDrillState,
  nameOfObjective,
  remedyRows,
  rowsOf,
  commandOf,
} from './words.js';

/** A case for each objective and each drill. As the exit code, only what misses an objective is a failure. */
export function renderJUnit(result: AuditResult): string {
  const { objectives, state, error, durationMs } = result;
  const command = commandOf(result);
  const leftOut = result.record?.leftOut ?? [];
  const cases: Case[] = [
    ...(error === undefined ? [] : [{ name: command, outcome: 'error' as const, message: error, body: '' }]),
    ...objectives.map((objective) => ofObjective(objective, result)),
    ...(state === 'static' ? [] : allDrills(result).map((drill) => ofDrill(drill, result))),
    ...leftOut.map(({ name, reason }): Case => ({ name, outcome: 'skipped', message: reason, body: '' })),
    ...ofFiles(result),
    ...ofRunbook(result),
  ];
  const seconds = (ms: number): string => (ms / 1000).toFixed(3);
  const sums = `${totals(cases)} time="${seconds(durationMs)}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="patroni-chaos" ${sums}>`,
    `  <testsuite name="${command}" ${sums}>`,
    ...renderProperties(result),
    ...cases.flatMap((one) => testcase(one, { scenario: command }, seconds(durationMs / cases.length))),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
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
  const body = outcome === 'failure' && !objective.worst?.misses ? describeWarnings(result) : '';
  return { name: nameOfObjective(objective), outcome, message, body };
}

function ofDrill(drill: DrillOutcome, { findings }: AuditResult): Case {
  const { name, state, measures } = drill;
  const own = findings.filter(({ harm, others }) => [harm, ...others].some((one) => one.drill === name));
  const body = own.flatMap((finding) => rowsOf(finding).map((row) => row.join(': '))).join('\n');
  const message = describeDrill(drill) || formatDrillState(state);
  if (measures.some(({ misses, doubt }) => misses && doubt === undefined))
    return { name, outcome: 'failure', message, body };
  if (own.some(({ standsApart }) => standsApart)) return { name, outcome: 'skipped', message, body };
  if (state === 'error' && isDeciding(name)) return { name, outcome: 'error', message, body };
  return { name, outcome: state === 'passed' ? 'passed' : 'skipped', message, body };
}
