import { findDcs } from '../../cluster/components/dcs-models.js';
import { membersAt } from '../../cluster/components/sites.js';
import { isHarmless } from '../../cluster/topology/changes.js';
import { hasAddedProxy } from '../../scenario/file/added-proxy.js';
import { describeFate } from '../../verdict/report/changes.js';
import type { Setup } from './campaign.js';
import type { PlannedCell } from './matrix.js';

/** The cluster of one configuration, for a reader who has not seen the command. */
export function summarizeSetup({
  scenario: { stack, filesSay },
  topology,
}: Pick<PlannedCell, 'scenario' | 'topology'>): Setup {
  const [route = ''] = stack.routes ?? Object.keys(topology.routes);
  const dcs = findDcs(topology.services);
  // What can change a result comes first.
  const differences = (stack.changes ?? [])
    .filter(({ routine }) => !routine)
    .toSorted((a, b) => Number(isHarmless(a)) - Number(isHarmless(b)));
  return {
    ...(stack.clusterName !== undefined && { scope: stack.clusterName }),
    nodes: membersAt(topology.services).length,
    ...(dcs && { dcs: { title: dcs.model.title, members: dcs.members } }),
    router: topology.routes[route]?.router ?? route,
    ...(hasAddedProxy(stack) && { isProxyAdded: true }),
    ...(filesSay?.cluster && { understood: filesSay.cluster }),
    differences: differences.map((one) => {
      const { at, was, kind } = one;
      const why = describeFate(one);
      return { at, was, why, isAssumed: at === 'not known' || kind === 'assumed', isHarmless: isHarmless(one) };
    }),
  };
}
