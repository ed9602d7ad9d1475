import type { KnownBug } from '../../cluster/components/known-bugs/bug.js';
import { describeBug, describeRemedy } from '../../cluster/components/known-bugs/find.js';
import { configOn } from '../../history/route.js';
import type { Analysis } from '../measure/analysis.js';
import type { Injection } from '../measure/events/injections.js';
import type { Check } from '../checks/result.js';
import { BUG_SIGNS, showsHarm } from './bug-signs.js';
import { bugsInForce, setupOf } from '../measure/cluster/software.js';

/** A known bug of the releases and settings of a run. */
export interface BugOfRun {
  id: string;
  text: string;
  remedy: string;
  /** The history has the evidence that it struck. */
  isShown: boolean;
  /** The failed checks that it can turn red, if the run had its settings, faults and sign. That is no proof. */
  mayExplain: string[];
}

/** Patroni demotes in the cycle in which it has failed to renew its key. */
const SAME_CYCLE_MS = 5000;

export function knownBugsOf(analysis: Analysis, checks: readonly Check[]): BugOfRun[] {
  const { config } = analysis.facts;
  const configs = config ? [config, ...(config.routes ?? []).map((route) => configOn(config, route))] : [];
  const all = new Map(configs.flatMap((one) => bugsInForce(analysis, one)).map((found) => [found.bug, found]));
  const faults = analysis.injections.filter(({ effective }) => effective);
  const setup = setupOf(analysis);
  const failed = analysis.facts.aborted
    ? []
    : checks.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
  return [...all].map(([bug, found]) => {
    const own = bug.faults.map((pattern) => faults.filter((one) => pattern.test(formatFault(one, analysis))));
    const hadFaults = own.every((some) => some.length > 0);
    const isExposed = !bug.exposedBy || (setup !== null && bug.exposedBy.holds(setup) === true);
    const fits = hadFaults && isExposed && bug.sign !== undefined && BUG_SIGNS[bug.sign](analysis, own.flat());
    return {
      id: bug.id,
      text: `${describeBug(found)}.`,
      remedy: describeRemedy(found),
      isShown: (fits && bug.isSignProof === true) || isShown(bug, analysis),
      mayExplain: fits ? failed.filter((name) => bug.fails.includes(name) && showsHarm(name, analysis)) : [],
    };
  });
}

function formatFault({ fault, step, node, beganMs }: Injection, { facts }: Analysis): string {
  const leader = facts.leaderKeys.findLast(({ op, t }) => op === 'put' && t <= beganMs)?.holder;
  const program = facts.start?.nodes.find(({ name }) => name === node)?.role;
  const role = program === 'patroni' ? (node === leader ? 'leader' : 'replica') : program;
  const written: Record<string, unknown> = { ...step };
  return [fault, written['operation'], written['process'], written['signal'], 'on', role].filter(Boolean).join(' ');
}

function isShown(
  { id, demotesAfter }: KnownBug,
  { facts: { logs, firstFaultMs }, unanswered, clients, consumers }: Analysis,
): boolean {
  const explained = [...(unanswered?.places ?? []), ...clients.map(({ cause }) => cause), ...consumers];
  if (explained.some((one) => one?.bug === id)) return true;
  return logs
    .filter(({ line, t }) => t >= (firstFaultMs ?? 0) && demotesAfter?.test(line))
    .some(({ node, t }) =>
      logs.some((one) => one.tag === 'demoting' && one.node === node && one.t >= t && one.t - t < SAME_CYCLE_MS),
    );
}
