import type { FixAdvice } from '../../../scenario/file/files-say.js';
import { sentence } from '../../../core/words.js';
import type { Cause } from '../../explain/explain-cause.js';
import type { RunResult } from '../../explain/run-result.js';
import { isDoubt, tellingCheck } from '../../checks/verdict.js';
import { decisionsExcerpt, listLinesBesideCause } from '../decisions.js';
import { describeTimeSpent, formatTimeSpent } from '../../explain/cause/time-spent.js';
import { formatDuration } from '../../../core/units.js';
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

/** Each cause with its own fixes. */
export function listCauseRows(result: RunResult, { hasAllFixes, hasWholeState }: Room): Row[] {
  const { causes, verdict, cause, testErrors } = result;
  if (!causes && cause !== null && result.headline.toLowerCase().includes(cause.toLowerCase().slice(0, -1))) return [];
  if (!causes)
    return verdict === 'inconclusive' && !result.interrupted && result.checks.length > 0 ? [] : [label('Cause', cause)];
  return causes
    .filter(({ check }) => !(testErrors && check === 'assertions'))
    .flatMap((one) => {
      const fixes = listFixes(one, result);
      // Each client needs its own fix.
      const shown = hasAllFixes || one.check === 'clients' ? fixes : fixes.slice(0, 1);
      return [
        ...explain(one, result, hasWholeState),
        ...shown.flatMap((fix) => listFixRows(fix)),
        label('Fix', shown.length < fixes.length && 'The report has further steps.'),
      ];
    });
}

export function listFixes({ check, fixes = [] }: Cause, { clients = [] }: RunResult): FixAdvice[] {
  const ofClients = check === 'clients' ? new Set(clients.flatMap(({ cause }) => cause?.remedy ?? [])) : [];
  return [...[...ofClients].map((remedy) => ({ changes: [remedy] })), ...fixes];
}

/** What the nodes and a broken client logged. A mistake that only makes a failover slow or lossy needs no witness. */
export function listLogRows(result: RunResult, { excerptLines }: Room): Row[] {
  const { causes = [], clients = [], verdict } = result;
  if (verdict === 'pass') return [];
  const ofClients = clients
    .filter(({ state, service }) => state === 'broken' && !service)
    .flatMap(({ name, lastLines = [] }) => lastLines.slice(-SHOWN_LINES).map((line) => `${name}: ${line}`));
  const isExplained = causes.every((one) => (one.mistake ? hasUsualCourse(one, result) : one.isOfTimers && !one.state));
  const isComplete = causes.every((one) => one.isComplete ?? (one.mistake && hasUsualCourse(one, result)));
  const excerpt = isComplete ? listLinesBesideCause(result) : decisionsExcerpt(result, excerptLines);
  return [['Logs', onScreen([ofClients, !isExplained && excerpt])]];
}

/** Whether the failover went as it always does, and only missed a limit. */
function hasUsualCourse({ check }: Cause, result: RunResult): boolean {
  if (check === 'configuration' || check === 'lost-writes') return true;
  if (wasPromotedAgain(result)) return false;
  return result.checks.find(({ name }) => name === check)?.excessMs !== undefined && findRouteEnd(result) !== 'endless';
}

/** "Cause" is a timer that ran, an error that a program repeats, or a line of the files whose effect the run saw. */
function explain(cause: Cause, result: RunResult, isWhole: boolean): Row[] {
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
  const rows = state?.rows.filter(({ isMinor }) => isWhole || !isMinor).map(({ of, text }): Row => [of, text]);
  const [, causes] = label(
    'Cause',
    isOfProgram && told,
    ...quotes,
    ...(isWhole || !mistake ? errors : []),
    ...services.map(({ name, cause: own }) => own && `${name}: ${own.text}.`),
    mistake && describeMistake(mistake),
  );
  return [
    ['Cause', [isOfTimers && times, causes]],
    ['Time', !isOfTimers && (isWhole || !result.causes?.some((one) => one.mistake)) && times],
    [`At ${formatDuration(state?.afterMs ?? 0)}`, rows && { rows }],
    label('Seen', !isOfProgram && told, !(mistake && check === 'lost-writes') && observed),
  ];
}
