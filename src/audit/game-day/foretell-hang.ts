import { modelOf } from '../../cluster/components/router-models.js';
import { formatBound } from '../../core/units.js';
import type { Standard } from '../../rules/weigh/standard.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { listFaults } from '../../scenario/file/steps.js';
import { needsOwnTimeout, outlastsLimit, recommendWriteTimeoutMs } from '../../verdict/model/client-timeout.js';
import { failureModeOf } from '../../verdict/model/predictions.js';
import type { DrillPlan } from './plan.js';

type Found = Pick<DrillPlan['found'], 'description' | 'way'>;

/** The plan's note on sessions that will hang at a silent leader, since only their own timeout ends that wait. */
export function foretellHang(scenario: Scenario, found: Found, standard: Standard): string | undefined {
  const { patroni } = standard.configuration;
  const silencesLeader = listFaults(scenario.steps).some(
    (step) => step.target === 'leader' && ['gone', 'isolated'].includes(failureModeOf(step, patroni) ?? ''),
  );
  if (!silencesLeader || !leavesSessionsOpen(found, standard)) return undefined;
  const statedMs = scenario.userOptions?.clientTimeoutMs;
  const timeoutMs = statedMs === 0 ? Infinity : (statedMs ?? recommendWriteTimeoutMs(patroni));
  const length = timeoutMs === Infinity ? 'until the heal' : `until their timeout of ${formatBound(timeoutMs)}`;
  const source = statedMs === undefined ? 'which is assumed without --client-timeout' : 'by your --client-timeout';
  const outcome = statedMs === undefined ? ', so the RTO can stay undecided' : ', so the RTO will be missed';
  const isTooLong = outlastsLimit(timeoutMs, standard.objectives.rtoMs ?? Infinity);
  return `open sessions hang at the silent leader ${length}, ${source}${isTooLong ? outcome : ''}`;
}

function leavesSessionsOpen({ description, way }: Found, { configuration: { nodes, proxy } }: Standard): boolean {
  const [name, route] = Object.entries(description.routes)[0] ?? [];
  if (name === undefined || !route) return false;
  const { router, service, standbys = [], write } = route;
  const hosts = modelOf(router)?.isDirect ? nodes.length : 1 + standbys.length;
  const isVirtual = way?.virtualIps.some(({ address }) => write.address?.startsWith(`${address}:`));
  const record = { name, router, write: '', read: '', ...(service !== undefined && { service }) };
  return needsOwnTimeout({ route: record, ...(proxy && { haproxy: proxy }) }, hosts, isVirtual);
}
