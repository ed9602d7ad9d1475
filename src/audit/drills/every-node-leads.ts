import { USUAL_PORTS } from '../../cluster/components/usual-ports.js';
import type { DrillKind, Steps } from './define-drill.js';
import type { Standard } from '../../rules/weigh/standard.js';
import { HEAL, leadTo } from './parts.js';

export const everyNodeLeads: DrillKind = {
  name: 'every-node-leads',
  title: 'Every node becomes the leader once',
  failure: 'a switchover to each node',
  hits: 'each member in turn',
  harshness: 90,
  situations: ['each-node-leads'],
  neededBy: ['rto', 'integrity'],
  demands: ['loses-nothing'],
  // Replication is cut during each handover, so the old leader has WAL of its own and needs a rewind. Without pg_rewind
  // that would end the round at once; another drill shows it.
  course: (standard) => {
    const [first, ...others] = candidatesOf(standard);
    if (first === undefined || others.length === 0) return undefined;
    const { rewind, nodes, patroni } = standard.configuration;
    const isForced = rewind !== 'off' && rewind !== 'no-hints';
    const steps = [...others, first].flatMap((node): Steps => [
      ...(isForced ? forcedHandover(node) : []),
      leadTo(node, standard),
    ]);
    // Its last step has waited for a whole cluster.
    const course = { steps, recoveryTimeout: '15s' };
    if (!isForced) return { ...course, isSurvived: true };
    // A forced failover may pass over the synchronous standby, unless that is the only replica.
    const hasEveryWrite = standard.promises.keepsWrites && patroni.synchronousModeStrict && nodes.length === 2;
    const ofOutage = ['outage', 'hang', 'unanswered'] as const;
    return { ...course, isSurvived: false, forces: hasEveryWrite ? ofOutage : ['loss', ...ofOutage] };
  },
  // Forced handovers would lose the writes of real applications. The round ends where the day began.
  onCluster: (twin, cluster) => {
    const { turns, configuration } = cluster;
    if (turns.length === 0) return [];
    const isPartial = turns.length < configuration.nodes.length;
    const title = isPartial ? { title: `The primary role goes to ${turns.join(', then to ')}` } : {};
    return [{ ...twin, ...title, steps: turns.map((node) => leadTo(node, cluster)), isSurvived: true, forces: [] }];
  },
};

function candidatesOf({ configuration }: Standard): string[] {
  return configuration.nodes.filter(({ tags }) => !tags.nofailover).map(({ name }) => name);
}

function forcedHandover(candidate: string): Steps {
  return [
    { fault: 'partition', target: 'leader', from: 'all-replicas', ports: [USUAL_PORTS.postgres], action: 'reset' },
    { fault: 'operation', operation: 'failover', target: 'leader', candidate, answer: 'any' },
    HEAL,
  ];
}
