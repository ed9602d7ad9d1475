import { join } from 'node:path';
import { z } from 'zod';
import { sectionOf } from '../../components/patroni/values.js';
import { hasSites } from '../../components/sites.js';
import { USUAL_PORTS } from '../../components/usual-ports.js';
import { composeDirectory } from '../../../core/paths.js';
import { joined, readCompose } from '../compose-services.js';
import { changeNodes, defineAddOn } from './add-on.js';

const NAME = 'subscriber';

/** The subscriber of the topology `logical`, for any stack. It finds the leader itself: a proxy may lead to a pooler. */
export const subscriber = defineAddOn({
  schema: z.boolean().describe('A logical subscriber with the permanent slot `analytics`, as in the topology logical.'),
  problem: ({ name, services }) =>
    hasSites(services) ? `expected a topology with one cluster for a subscriber, got ${name}` : null,
  apply: (plan) => {
    if (NAME in plan.compose) return plan;
    const { services, volumes } = readCompose(join(composeDirectory(), 'topologies', 'logical', 'docker-compose.yml'));
    const { CHAOS_TOPOLOGY_CONFIG, CHAOS_SUBSCRIBER_SLOT } = sectionOf(services['patroni1']?.['environment']);
    const members = plan.topology.services.flatMap(({ name, role }) => (role === 'patroni' ? name : [])).join(',');
    const { compose } = changeNodes(plan, 'patroni', () => ({
      service: { environment: { CHAOS_TOPOLOGY_CONFIG, CHAOS_SUBSCRIBER_SLOT, CHAOS_MEMBERS: members } },
    }));
    const environment = {
      CHAOS_CLUSTER_HOST: members,
      CHAOS_CLUSTER_PORT: String(USUAL_PORTS.postgres),
      PGTARGETSESSIONATTRS: 'read-write',
    };
    const ports = { postgres: { container: USUAL_PORTS.postgres, env: 'PATRONI_CHAOS_PORT_SUBSCRIBER' } };
    return {
      topology: { ...plan.topology, services: [...plan.topology.services, { name: NAME, role: NAME, ports }] },
      compose: { ...compose, [NAME]: joined(services[NAME] ?? {}, { environment }) },
      volumes: { ...plan.volumes, [NAME]: volumes[NAME] },
    };
  },
});
