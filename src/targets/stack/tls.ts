import { generateKeyPairSync, randomBytes } from 'node:crypto';
import {
  patroniNodes,
  portOf,
  type Cluster,
  type PublishedPort,
  type StackNode,
} from '../../cluster/components/cluster.js';
import { findDcs } from '../../cluster/components/dcs-models.js';
import { AUTHORITY_FILE, OWN_CURVE, TLS_USER, TLS_VARIABLES } from '../../cluster/components/tls.js';
import { timeout } from '../../core/timeouts.js';
import type { Engine } from '../../infra/docker/engine.js';
import { execute } from '../../infra/docker/exec.js';
import { containerIdOf } from '../../infra/remote/docker.js';

/** What is made anew for each stack with TLS. The key of its authority is in no file outside the engine. */
export type TlsSecrets = Record<keyof typeof TLS_VARIABLES, string>;

type Unversioned = Omit<Cluster, 'versions'>;

export function newTlsSecrets({ host, bindAddress }: Pick<Engine, 'host' | 'bindAddress'>): TlsSecrets {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  return {
    key: Buffer.from(privateKey.export({ type: 'pkcs8', format: 'pem' })).toString('base64'),
    hosts: `${host} ${bindAddress}`.replace(/[[\]]/g, ''),
    restPassword: randomBytes(18).toString('hex'),
    dcsPassword: randomBytes(18).toString('hex'),
  };
}

/** The secrets as variables of the compose file. */
export function tlsVariables(secrets: TlsSecrets): Record<string, string> {
  return Object.fromEntries(
    Object.entries(TLS_VARIABLES).map(([name, variable]) => [variable, secrets[name as keyof TlsSecrets]]),
  );
}

/** The cluster with its authority, and with TLS and a login at each port that demands them. */
export async function withTls(
  { docker }: Engine,
  cluster: Unversioned,
  secrets: TlsSecrets,
  signal: AbortSignal,
): Promise<Unversioned> {
  const parts: readonly string[] = cluster.topology.tls ?? [];
  const { restPassword, dcsPassword } = secrets;
  const authorization = `Basic ${Buffer.from(`${TLS_USER}:${restPassword}`).toString('base64')}`;
  const login = { user: findDcs(cluster.nodes)?.model.tls?.administrator ?? TLS_USER, password: dcsPassword };
  const nodes = cluster.nodes.map((node) => {
    if (node.role === 'patroni' && parts.includes('rest')) return secured(node, 'rest', { authorization });
    return parts.includes(node.role) ? secured(node, 'client', { login }) : node;
  });
  const read = ['sh', '-c', `until cat ${AUTHORITY_FILE} 2> /dev/null; do sleep 0.1; done`];
  const limits = { timeoutMs: timeout('firstLeader'), signal };
  const [first] = patroniNodes(cluster);
  if (!first) throw new Error('a stack without members');
  const authority = await execute(docker, containerIdOf(first), read, { ...limits, isPublic: true });
  return { ...cluster, nodes, needsTls: parts.includes('postgresql'), tls: { authority, restPassword, dcsPassword } };
}

/** Observers accept any certificate: an expired one must not blind the run. */
function secured(node: StackNode, name: string, login: Partial<PublishedPort>): StackNode {
  const port = { ...portOf(node, name), ...login, tls: { rejectUnauthorized: false, ...OWN_CURVE } };
  return { ...node, ports: new Map([...node.ports, [name, port]]) };
}
