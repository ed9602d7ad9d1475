import type { FixAdvice } from '../../../scenario/file/files-say.js';
import { sentence } from '../../../core/words.js';
import { labelState, type SeenState } from '../../explain/cause/describe-state.js';
import type { Cause } from '../../explain/explain-cause.js';
import type { RunResult } from '../../explain/run-result.js';
import { isDoubt, tellingCheck } from '../../checks/verdict.js';
import { decisionsExcerpt, listLinesBesideCause } from '../decisions.js';
import { describeTimeSpent, formatTimeSpent } from '../../explain/cause/time-spent.js';
import { isFarBelowRequest } from '../../measure/rejoin/background-rate.js';
import type { Row } from '../document/model.js';
import { wasPromotedAgain } from '../format.js';
import { describeMistake, listFixRows } from './fixes.js';
import { label, onScreen } from './lines.js';
import type { Room } from './room.js';
import { listNodeQuotes } from '../limits.js';
import type { Check } from '../../checks/result.js';
import { findRouteEnd } from '../../explain/outage-end.js';
import { isExplainedByMachine } from '../../checks/turning-doubts.js';

/** Of a broken client's last lines. */
const SHOWN_LINES = 3;

export const FOR_LIGHT_LOAD =
  'A verdict needs half of the requested load. Lower `--background`, raise `--background-clients`, or use a faster machine.';

/** Why the run is undecided, unless a question says that. */
export function listDoubtRows(result: RunResult): Row[] {
  const { verdict, checks, questions, causes } = result;
  if (verdict !== 'inconclusive') return [];
  if (result.isRetracted) return [label('Reason', result.cause)];
  const isAsked = ({ name, doubts = [] }: Check): boolean =>
    questions !== undefined && (name === 'configuration' || doubts.some(({ kind }) => kind === 'configuration'));
  const open = checks.filter((check) => isDoubt(check) && !isAsked(check));
  const check = tellingCheck(verdict, open);
  if (!check) return questions ? [] : [label('Reason', result.cause)];
  // The heading has this reason.
  if (check.found?.verdict === 'pass' && result.data?.background && isFarBelowRequest(result.data.background))
    return [label('Next', FOR_LIGHT_LOAD)];
  // The row has what the check found.
  const reason = check.found?.verdict === 'fail' ? check.doubts?.[0]?.reason : check.reason;
  const wasAborted = checks.some(({ doubts = [] }) => doubts.some(({ kind }) => kind === 'abort'));
  const hasFix = causes?.some(({ fixes }) => fixes) ? ' Make the fix below only if that run fails too.' : '';
  const isOfMachine = checks.some(isExplainedByMachine);
  return [
    label('Reason', reason === undefined || wasAborted ? result.cause : sentence(reason)),
    label('Next', isOfMachine && `Run it again on an idle machine.${hasFix}`),
  ];
}

/** Each cause with its state and its own fixes. A result without a cause has its state alone. */
export function listCauseRows(result: RunResult, room: Room): Row[] {
  const { causes, state, testErrors } = result;
  const told = causes?.filter(({ check }) => !(testErrors && check === 'assertions')) ?? [];
  const rows = told.flatMap((one, index) => {
    const isRepeat = told.slice(0, index).some((earlier) => showsSameCluster(earlier.state, one.state));
    return [
      ...explain(isRepeat ? { ...one, state: undefined } : one, result, room),
      ...listAdviceRows(one, result, room),
    ];
  });
  return [
    label('Cause', !causes && findOnlyCause(result)),
    ...rows,
    drawState(told.some((one) => one.state) ? undefined : state, room),
  ];
}

/** The sentence of a run that was aborted, unless its heading or its reason has that. */
function findOnlyCause({ verdict, cause, headline, interrupted, checks }: RunResult): string | null {
  if (cause === null || headline.toLowerCase().includes(cause.toLowerCase().slice(0, -1))) return null;
  return verdict === 'inconclusive' && !interrupted && checks.length > 0 ? null : cause;
}

/** Two moments of one trouble differ only in how many requests had failed. */
function showsSameCluster(...states: (SeenState | undefined)[]): boolean {
  const [first, second] = states.map((state) =>
    state?.rows.map((row) => (row.of === 'clients' ? row.of : row.text)).join('\n'),
  );
  return first === second;
}

function drawState(state: SeenState | undefined, { hasWholeState }: Room): Row {
  const rows = state?.rows.filter(({ isMinor }) => hasWholeState || !isMinor).map(({ of, text }): Row => [of, text]);
  return [labelState(state ?? { afterMs: 0 }), rows && { rows }];
}

/** Where room is short, only the first fix is shown in full, and what would prevent the harm only by its name. */
function listAdviceRows(cause: Cause, result: RunResult, { hasAllFixes }: Room): Row[] {
  const fixes = listFixes(cause, result);
  // Each client needs its own fix.
  const count = hasAllFixes || cause.check === 'clients' ? fixes.length : 1;
  const [shown, left] = [fixes.slice(0, count), fixes.slice(count)];
  const named = left.flatMap(({ changes, isPrevention }) => (isPrevention ? changes : []));
  const rest =
    named.length > 0 ? 'First read the preconditions and the cost in the report.' : 'The report has further steps.';
  return [...shown.flatMap((fix) => listFixRows(fix)), label('Fix', left.length > 0 && [...named, rest].join(' '))];
}

export function listFixes({ check, fixes = [] }: Cause, { clients = [] }: RunResult): FixAdvice[] {
  const ofClients = check === 'clients' ? new Set(clients.flatMap(({ cause }) => cause?.remedy ?? [])) : [];
  return [...[...ofClients].map((remedy) => ({ changes: [remedy] })), ...fixes];
}

/** What the nodes and a broken client logged. Where the reason is known, only the most repeated new error is added. */
export function listLogRows(result: RunResult): Row[] {
  const { causes, clients = [], verdict, questions } = result;
  const ofClients = clients
    .filter(({ state, service }) => state === 'broken' && !service && verdict !== 'pass')
    .flatMap(({ name, lastLines = [] }) => lastLines.slice(-SHOWN_LINES).map((line) => `${name}: ${line}`));
  const isComplete =
    causes?.every((one) => one.isComplete ?? (one.mistake && hasUsualCourse(one, result))) ??
    (verdict === 'pass' || questions !== undefined);
  return [['Logs', onScreen([ofClients, isComplete ? listLinesBesideCause(result) : decisionsExcerpt(result)])]];
}

/** Whether the failover went as it always does, and only missed a limit. */
function hasUsualCourse({ check }: Cause, result: RunResult): boolean {
  if (check === 'configuration' || check === 'lost-writes') return true;
  if (wasPromotedAgain(result)) return false;
  return result.checks.find(({ name }) => name === check)?.excessMs !== undefined && findRouteEnd(result) !== 'endless';
}

/** "Cause" is a timer that ran, an error that a program repeats, or a line of the files whose effect the run saw. */
function explain(cause: Cause, result: RunResult, room: Room): Row[] {
  const { check, finding, observed, mistake, errors = [], timeSpent, isOfTimers, state } = cause;
  const { checks, clients = [], writes } = result;
  const found = checks.find(({ name }) => name === check);
  // A row tells what any other check found. Those of outages have only figures.
  const hasRow = writes.acknowledged > 0 && check !== 'write-outage' && check !== 'clients';
  const isFigure = found?.excessMs !== undefined || findRouteEnd(result) === 'endless';
  const quotes = hasRow ? listNodeQuotes(result).filter((quote) => finding.includes(quote)) : [];
  // The finding has the cause of each driver.
  const services = check === 'clients' ? clients.filter(({ service }) => service) : [];
  const hasDrivers = check === 'clients' && services.length < clients.length;
  const told = check !== 'configuration' && !hasRow && (!isFigure || hasDrivers) && finding;
  const isOfProgram = check === 'clients' || check === 'cluster-forms';
  const times = timeSpent && { rows: timeSpent.map((one): Row => [formatTimeSpent(one), describeTimeSpent(one)]) };
  const [, causes] = label(
    'Cause',
    isOfProgram && told,
    ...quotes,
    ...errors,
    ...services.map(({ name, cause: own }) => own && `${name}: ${own.text}.`),
    mistake && describeMistake(mistake),
  );
  return [
    ['Cause', [isOfTimers && times, causes]],
    ['Time', !isOfTimers && (room.hasWholeState || !result.causes?.some((one) => one.mistake)) && times],
    drawState(state, room),
    label('Seen', !isOfProgram && told, !(mistake && check === 'lost-writes') && observed),
  ];
}
