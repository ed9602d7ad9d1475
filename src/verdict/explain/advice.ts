import type { Analysis } from '../measure/analysis.js';
import { formatList } from '../../core/words.js';
import { killedAfterMs } from '../measure/events/injections.js';
import type { Check, Verdict } from '../checks/result.js';
import { REPAIR_ARCHIVE } from '../measure/writes/archive.js';
import { findCheck } from '../checks/index.js';

/** The first sentence of advice that begins by asking for nothing. */
const DO_NOTHING = /^nothing\b.*?(\.(?=\s)|$)/is;

/** The advice for on-call. A scenario's `act` is written for the course that it expects; null after any other. */
export function adviceOf(analysis: Analysis, verdict: Verdict, checks: readonly Check[]): string | null {
  const { scenario, injections } = analysis;
  if (findCheck(checks, 'archiving')?.verdict === 'fail') return REPAIR_ARCHIVE;
  const act = scenario.act?.trim() ?? null;
  // The advice of `watch` assumes no course.
  if (act === null || injections.some(({ seenMode }) => seenMode !== null)) return act;
  if (verdict !== 'pass' || checks.some(({ hazard }) => hazard !== undefined)) return null;
  const open = DO_NOTHING.test(act) ? openMatters(analysis) : [];
  return open.length === 0 ? act : act.replace(DO_NOTHING, () => `Look into ${formatList(open)}.`);
}

/** What a run can pass with, and what "nothing" is no answer to. */
function openMatters({ rejoin, routes, clients, injections, facts, unanswered, hungPools }: Analysis): string[] {
  const { node, healedMs, streaming, leads } = rejoin;
  const down = [
    ...routes.filter(({ outage }) => outage.neverEnded).map(({ record }) => `the route ${record.name}`),
    ...clients.filter(({ state }) => state === 'not-recovered').map(({ name }) => `the client ${name}`),
    ...(node !== null && healedMs !== null && !streaming && !leads ? [node] : []),
  ];
  const killed = injections.filter((one) => facts.patroniNodes.includes(one.node) && killedAfterMs(one) !== undefined);
  return [
    ...(down.length === 0 ? [] : [`why ${formatList(down)} had not recovered when the run ended`]),
    ...clients.filter(({ service }) => service?.unnoticed).map(({ name }) => `why ${name} never noticed the outage`),
    ...(hungPools.length > 0 ? ['the sessions that hung'] : []),
    ...(unanswered?.hung ? ['the connections that were never answered'] : []),
    ...new Set(killed.map((one) => `why ${one.node} did not stop in time`)),
  ];
}
