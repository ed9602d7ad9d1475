import { createHash } from 'node:crypto';
import { portOf, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { patched, valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText, sectionOf, type Mapping } from '../../cluster/components/patroni/values.js';
import { TLS_VARIABLES } from '../../cluster/components/tls.js';
import { readCompose } from '../../cluster/topology/compose-services.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { interpolate, networkVariables } from '../../cluster/topology/twin/variables.js';
import { findKey } from '../../core/node-names.js';

type Running = Pick<Cluster, 'topology' | 'network' | 'credentials' | 'scope' | 'tls'>;

/** The variables that the configuration files of a stack refer to. */
export function twinVariables({ topology, network, credentials, scope, tls }: Running): Record<string, string> {
  const passwords = (['superuser', 'replication', 'rewind'] as const).map(
    (kind) => [topology.accounts[kind].passwordEnv, credentials[kind]] as const,
  );
  return {
    ...networkVariables(topology, network),
    ...Object.fromEntries(passwords),
    [topology.run.scope]: scope,
    [TLS_VARIABLES.restPassword]: tls?.restPassword ?? createHash('sha256').update(credentials.superuser).digest('hex'),
    [TLS_VARIABLES.dcsPassword]: tls?.dcsPassword ?? '',
  };
}

/** A variable of a service as the running stack would have it with that topology; empty if it has none. */
export function variableOf(cluster: Running, { composeFile, services }: Topology, node: string, name: string): string {
  const service = findKey(services.find((one) => one.name === node) ?? { name: node });
  const written = valueAt(readCompose(composeFile).services, [service, 'environment', name]);
  return interpolate(scalarText(written), twinVariables(cluster));
}

/** What the add-ons and the layout of that topology put into a node's patroni.yml. */
export function addedConfigOf(cluster: Running, topology: Topology, node: string): Mapping {
  const changes = variableOf(cluster, topology, node, 'CHAOS_ADD_ON_CONFIG').split('\n').filter(Boolean);
  return changes.reduce<Mapping>((config, change) => patched(config, sectionOf(JSON.parse(change))), {});
}

/** Gives the harness the login that a node's REST API has with that topology. */
export function adoptRestLogin(cluster: Running, topology: Topology, node: StackNode): void {
  const { username, password } = sectionOf(
    valueAt(addedConfigOf(cluster, topology, node.name), ['restapi', 'authentication']),
  );
  if (username === undefined) return;
  const authorization = `Basic ${btoa(`${scalarText(username)}:${scalarText(password)}`)}`;
  node.ports = new Map([...node.ports, ['rest', { ...portOf(node, 'rest'), authorization }]]);
}
