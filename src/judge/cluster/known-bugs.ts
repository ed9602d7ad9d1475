import type { KnownBug } from '../../components/known-bugs/bug.js';
import { describeBug, describeRemedy } from '../../components/known-bugs/find.js';
import { configOn } from '../../history/route.js';
import type { Analysis } from '../analysis.js';
import type { Injection } from '../events/injections.js';
import type { Check } from '../run-result.js';
import { bugsInForce } from './software.js';

/** A known bug of the releases and settings of a run. */
export interface BugOfRun {
  id: string;
  text: string;
  remedy: string;
  /** The history has the evidence that it struck. */
  isShown: boolean;
  /** The failed checks that it can turn red, if the run had the faults that it takes. That is a lead, and no proof. */
  mayExplain: string[];
}

/** Patroni demotes in the cycle in which it has failed to renew its key. */
const SAME_CYCLE_MS = 5000;

export function knownBugsOf(analysis: Analysis, checks: readonly Check[]): BugOfRun[] {
  const { config } = analysis.facts;
  const configs = config ? [config, ...(config.routes ?? []).map((route) => configOn(config, route))] : [];
  const all = new Map(configs.flatMap((one) => bugsInForce(analysis, one)).map((found) => [found.bug, found]));
  const faults = analysis.injections.filter(({ effective }) => effective).map(formatFault);
  const failed = analysis.facts.aborted
    ? []
    : checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
  return [...all].map(([bug, found]) => {
    const hadFaults = bug.faults.every((pattern) => faults.some((fault) => pattern.test(fault)));
    return {
      id: bug.id,
      text: `${describeBug(found)}.`,
      remedy: describeRemedy(found),
      isShown: isShown(bug, analysis),
      mayExplain: hadFaults ? failed.filter((name) => bug.fails.includes(name)) : [],
    };
  });
}

function formatFault({ fault, step, node }: Injection): string {
  const written: Record<string, unknown> = { ...step };
  return [fault, written['operation'], written['process'], written['signal'], 'on', node].filter(Boolean).join(' ');
}

function isShown(
  { id, demotesAfter }: KnownBug,
  { facts: { logs }, unanswered, clients, consumers }: Analysis,
): boolean {
  const explained = [...(unanswered?.places ?? []), ...clients.map(({ cause }) => cause), ...consumers];
  if (explained.some((one) => one?.bug === id)) return true;
  return logs
    .filter(({ line }) => demotesAfter?.test(line))
    .some(({ node, t }) =>
      logs.some((one) => one.tag === 'demoting' && one.node === node && one.t >= t && one.t - t < SAME_CYCLE_MS),
    );
}
