import { PROXY_MODELS } from '../../cluster/components/router-models.js';
import type { Course, DrillKind } from './define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { atHolder, boundByHeal, whySingle } from './parts.js';

export const proxyDies: DrillKind = {
  name: 'proxy-dies',
  title: 'The proxy at the virtual IP dies',
  failure: 'the death of the proxy at the virtual IP',
  hits: "the virtual IP's proxy",
  harshness: 35,
  situations: ['proxy-lost'],
  neededBy: ['rto'],
  demands: ['writes-return', 'leader-stays'],
  // An address that follows the leader cannot leave a dead proxy, so there only its restart can help.
  course: (standard) => killed(standard, standard.configuration.entrance?.address === 'leader' ? 'kill' : 'keep-down'),
  // In a container, nothing may start it again.
  onCluster: (twin, cluster) => [boundByHeal((cluster.isLocal && killed(cluster, 'keep-down')) || twin, cluster)],
  whyNot: whySingle,
};

function killed(standard: Standard, signal: 'kill' | 'keep-down'): Course | undefined {
  const { address, count = 0, program } = standard.configuration.entrance ?? {};
  if (!address || !program || count < 2) return undefined;
  const fault = { fault: 'process', target: 'vip-holder', process: program, signal } as const;
  const title = `${PROXY_MODELS[program].title} at the virtual IP ${signal === 'kill' ? 'crashes, and may restart' : 'dies'}`;
  return { ...atHolder(fault, standard), title, isSurvived: true };
}
