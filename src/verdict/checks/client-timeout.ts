import { routerModelOf } from '../../cluster/components/router-models.js';
import { namesBeside } from '../../cluster/components/shared-hosts.js';
import type { Comparison } from '../../core/comparison.js';
import { formatBound } from '../../core/units.js';
import { isProxyOf, routeOf } from '../../history/route.js';
import { formatObjective } from '../../scenario/file/user-options.js';
import type { Analysis } from '../measure/analysis.js';
import { isSilenced } from '../measure/events/injections.js';
import type { RouteOutages } from '../measure/outage/route-records.js';
import { outlastsLimit, RECOMMENDED_ANSWER_MS } from '../model/client-timeout.js';
import { fail, type Finding } from './check.js';

/** What the policy of model/client-timeout.ts means for a session that hangs. */

/** Turns a missed limit into a question if the timeout that we chose for the load is too long for that limit. */
export function doubtOwnTimeout(
  finding: Finding,
  { route, port, limit }: { route: RouteOutages; port: 'write' | 'read'; limit: Comparison },
  { scenario }: Analysis,
): Finding {
  const { writeTimeoutMs } = routeOf(route.facts.config);
  if (finding.verdict === 'pass' || writeTimeoutMs === undefined) return finding;
  const timeoutMs = port === 'write' ? writeTimeoutMs : RECOMMENDED_ANSWER_MS;
  if (writeTimeoutMs === scenario.userOptions?.clientTimeoutMs || !outlastsLimit(timeoutMs, limit.value))
    return finding;
  const [ours, most] = [formatBound(timeoutMs), formatBound(limit.value)];
  const example = formatObjective(1000 * Math.max(1, Math.floor(limit.value / 2000)));
  const question = {
    text:
      `Do your applications give up a statement in less than ${most}? On this route, only their own timeout ends ` +
      `the wait at a silent host. Your files do not tell it, so the test load had ${ours}.`,
    ifSo: { text: 'Add their timeout to the command, such as:', line: `--client-timeout ${example}` },
    ifNot: {
      text: 'They miss your limit. Give them a shorter timeout: docs/reference/drivers.md#recommended-settings',
    },
  };
  const reason = `the test load's timeout of ${ours} decides this, so give that of your applications with --client-timeout`;
  return { ...finding, doubts: [...(finding.doubts ?? []), { kind: 'configuration', reason, question }] };
}

/** Whether a session is open at the host that falls silent can be luck. At worst, one waits for its whole timeout. */
export function judgeSparedHang({ facts }: RouteOutages, limit: Comparison, analysis: Analysis): Finding | undefined {
  const { leadership, limits, scenario } = analysis;
  const { causedBy, change } = leadership;
  if (!limits.writeOutage?.isWorstCase || !change || !causedBy || !isSilenced(causedBy)) return undefined;
  const route = routeOf(facts.config);
  const losesProxy = namesBeside(facts.start?.nodes ?? [], causedBy.node).some((name) => isProxyOf(name, route));
  const losesPeer = routerModelOf(facts.config).isDirect === true || (losesProxy && route.standbys !== undefined);
  const timeoutMs = scenario.userOptions?.clientTimeoutMs === 0 ? Infinity : route.writeTimeoutMs;
  if (!losesPeer || timeoutMs === undefined || limit.holds(timeoutMs)) return undefined;
  const length = timeoutMs === Infinity ? 'without end' : `for ${formatBound(timeoutMs)}`;
  const measured = `at worst, a session at ${causedBy.node} waits ${length}`;
  const reason = `${measured}, but ${limit.describeSource()} a write outage ${limit.toString()}`;
  return { ...fail(limit.toString(), measured, reason, []), isCertain: true };
}
