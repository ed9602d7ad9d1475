import type { HistoryEvent } from '../../history/events.js';
import { describeFault } from '../measure/describe-fault.js';
import type { RunResult } from '../explain/run-result.js';
import { coded, type Block, type Section } from './document/model.js';
import { findClock, formatMoment } from './clock.js';

export const OWN_FIGURES = "This timeline shows the harness's own writes and reads, not the application's.";

const ON_RETRIES =
  'The application could not know that these commits had succeeded, so a blind retry repeats them. Give a write one unique key for all its tries, and use `ON CONFLICT DO NOTHING`.';

/** Whether the run was about a user's test or service. Its reports then put the cluster last. */
export function isAboutApplication({ isApplicationTest, clients = [] }: RunResult): boolean {
  return isApplicationTest === true || clients.some(({ service }) => service);
}

/** The result without the doubts that its verdict does not depend on. run.json has them. */
export function omitNotes(result: RunResult): RunResult {
  return { ...result, checks: result.checks.filter(({ isNote }) => !isNote) };
}

export function faultsSection(result: RunResult, events: readonly HistoryEvent[]): Section {
  const stages = events
    .filter((event) => event.kind === 'fault')
    .filter(({ stage, beside }) => (stage === 'effective' || stage === 'failed') && beside === undefined);
  const lines = stages.map((event) => {
    const seen = event.lostAnswers
      ? 'the commits below succeeded, and their sessions ended before the answer'
      : event.proof;
    const when = event.stage === 'failed' ? 'took no effect' : `at ${formatMoment(event.t, findClock(result))}`;
    return `${describeFault(event)} of ${event.node} ${when}: ${seen ?? 'proven'}`;
  });
  const lost = stages.flatMap(({ lostAnswers = [] }) => lostAnswers);
  const cells = lost.map(({ attempt, tables, statement, xid }): Block[] => [
    attempt !== undefined && String(attempt),
    tables.join(', '),
    { text: statement, style: 'code' },
    String(xid),
  ]);
  const hasFailedAssertion = result.testErrors?.some(({ isUncaught }) => !isUncaught);
  const advice = lost.length > 0 && hasFailedAssertion && coded(ON_RETRIES);
  const table = { columns: ['attempt', 'tables', 'last statement', 'transaction'], cells };
  return { id: 'faults', title: 'What the fault hit', blocks: [lines, advice, table] };
}
