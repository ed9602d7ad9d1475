import { PROXY_NAMES } from '../../../cluster/components/router-models.js';
import { programTitle } from '../../../cluster/components/process-models.js';
import { downtimeMs, findProxyDowntimeMs, SUPERVISOR_MS } from '../../../cluster/topology/twin/unit.js';
import { formatDuration } from '../../../core/units.js';
import { traitsOf } from '../../../scenario/faults/registry.js';
import type { Analysis } from '../analysis.js';
import type { Injection } from '../events/injections.js';
import { findEndlessOutage, isHealedAsSupervisor, spansHeal } from '../outage/endless.js';
import { isLeftToSupervisor } from './supervisor.js';

/** What started a killed program again in a twin, if that may differ from the user's cluster. */
export interface RestartNote {
  /** The user's files do not say whether the program is restarted, so the result holds only if it is. */
  isAssumed: boolean;
  text: string;
}

/** The note on the first program that the run killed; undefined unless it ran on a user's configuration. */
export function findRestartNote(analysis: Analysis): RestartNote | undefined {
  const { file, changes, project } = analysis.scenario.stack;
  if (project || (file === undefined && changes === undefined)) return undefined;
  return analysis.injections
    .filter(({ effective }) => effective)
    .map((injection) => describePatroniRestart(injection, analysis) ?? describeProxyRestart(injection, analysis))
    .find(Boolean);
}

function describePatroniRestart(injection: Injection, { scenario }: Analysis): RestartNote | undefined {
  if (!isLeftToSupervisor(injection)) return undefined;
  const unit = scenario.stack.layout?.nodes[injection.node]?.unit;
  if (!unit) {
    const text =
      'This result assumes that a supervisor restarts Patroni at once and leaves PostgreSQL running. ' +
      'Your configuration does not say whether one does.';
    return { isAssumed: true, text };
  }
  if (Number.isFinite(downtimeMs(unit))) return undefined;
  return { isAssumed: false, text: `Nothing restarts Patroni in your configuration. ${describeHeal(injection)}` };
}

function describeProxyRestart(injection: Injection, analysis: Analysis): RestartNote | undefined {
  const { scenario, facts, outage } = analysis;
  const { step, node } = injection;
  const { killsOnce, keepsDown } = step ? traitsOf(step) : {};
  const isProcessKill = killsOnce !== undefined && killsOnce !== 'container';
  const role = facts.start?.nodes.find(({ name }) => name === node)?.role;
  const killed = keepsDown ?? killsOnce;
  const proxy = PROXY_NAMES.find((name) => name === (killed === 'container' ? role : killed));
  if (!proxy) return undefined;
  const title = programTitle(proxy);
  const own = scenario.stack.layout?.proxies?.[proxy];
  const downMs = own && findProxyDowntimeMs(own);
  if (own && isHealedAsSupervisor(analysis)) {
    const ofHost = own.count === 1 ? ` It is your only ${title}, so the loss of its host would stop all writes.` : '';
    const text = `Your configuration restarts ${title} after ${formatDuration(findProxyDowntimeMs(own))}, and so did the test.`;
    return { isAssumed: false, text: text + ofHost };
  }
  // Writes came back through another proxy while this one was still down.
  const wasNotNeeded = !isProcessKill && !outage.neverEnded && !outage.all.some((one) => spansHeal(one, analysis));
  if (wasNotNeeded) return undefined;
  const inTest = isProcessKill ? 'The test restarted it at once.' : describeHeal(injection);
  if (downMs === undefined) {
    if (killsOnce === undefined) return undefined;
    if (findEndlessOutage(analysis)) {
      const text = `Your configuration does not show that anything restarts ${title}. If a unit does, add it to your files.`;
      return { isAssumed: false, text };
    }
    const text = `This result assumes that something restarts ${title}, which your configuration does not show. ${inTest}`;
    return { isAssumed: true, text };
  }
  if (!Number.isFinite(downMs))
    return { isAssumed: false, text: `Nothing restarts ${title} in your configuration. ${inTest}` };
  if (downMs <= SUPERVISOR_MS) return undefined;
  return {
    isAssumed: false,
    text: `Your configuration restarts ${title} only after ${formatDuration(downMs)}. ${inTest}`,
  };
}

function describeHeal({ effective, healing }: Injection): string {
  const after = effective && healing ? `after ${Math.round((healing.t - effective.t) / 1000)} s` : 'at its end';
  return `The test started it again ${after}.`;
}
