import { join } from 'node:path';
import { patroniNodes, portOf, type PublishedPort, type StackNode } from '../../cluster/components/cluster.js';
import type { ProxySlots } from '../../cluster/components/haproxy/slots.js';
import { readState, type MemberAccess } from '../../cluster/state/read.js';
import type { PartName, StateReading } from '../../cluster/state/reading.js';
import { Client, requirePassword } from '../../core/libpq/client.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { reached } from '../inspect/answer.js';
import type { FoundProject } from './target.js';
import { addDrift, askForDrift } from '../../cluster/state/drift.js';
import { stateDirectory } from '../../core/paths.js';
import { clientTlsOf } from '../../core/libpq/tls-need.js';

/** Reads the state of a user's cluster as its superuser, on whichever target. Changes nothing there, and never throws. */
export async function stateOf(found: FoundProject): Promise<StateReading> {
  const { dcsUsers, scope, deadRoutes: routes = [] } = found;
  const deadRoutes = routes.length > 0 ? { scope, routes } : undefined;
  const members = patroniNodes(found).map((node) => reachMember(found, node));
  const drifts = [...(found.patroniRemotes ?? [])].map(
    async ([name, remote]) => [name, await askForDrift(remote, found.scope, name)] as const,
  );
  const [state, proxies] = await Promise.all([readState(await Promise.all(members)), proxiesOf(found)]);
  // Not among the reports, which are passed on: the copies can hold passwords.
  const copies = join(stateDirectory(), 'copies', encodeURIComponent(found.scope));
  return addDrift({ ...state, dcsUsers, proxies, deadRoutes }, new Map(await Promise.all(drifts)), copies);
}

/** As `stateOf`, for some parts of one member. */
export async function readMemberState(
  found: FoundProject,
  name: string,
  parts: readonly PartName[],
): Promise<StateReading> {
  const nodes = patroniNodes(found).filter((node) => node.name === name);
  return readState(await Promise.all(nodes.map((node) => reachMember(found, node))), { parts });
}

/** As `stateOf`, for what the members' synchronous_commit is. */
export async function readCommitState(found: FoundProject): Promise<StateReading> {
  const members = await Promise.all(patroniNodes(found).map((node) => reachMember(found, node)));
  return readState(members, { parts: ['commits'] });
}

/** The ways to one member, as the superuser. */
export async function reachMember(
  { description, credentials, needsTls }: FoundProject,
  node: StackNode,
): Promise<MemberAccess> {
  const [rest, postgres] = await Promise.all([reopened(portOf(node, 'rest')), reopened(portOf(node, 'postgres'))]);
  const connect = async (database = description.database): Promise<Client> => {
    if (!postgres) throw new Error('its PostgreSQL port cannot be reached');
    const client = new Client({
      ...{ host: postgres.host, port: postgres.port, database, user: description.superuser ?? description.user },
      password: () => requirePassword(credentials.superuser),
      ssl: clientTlsOf(needsTls),
      connectionTimeoutMillis: timeout('answer'),
      application_name: 'patroni-chaos',
    });
    await client.connect();
    return client;
  };
  return { name: node.name, rest, connect };
}

/** The part of the state that tells how full each HAProxy is. Never throws. */
export function proxiesOf({ slotReaders = [] }: FoundProject): Promise<ProxySlots[]> {
  return Promise.all(slotReaders.map((read) => read()));
}

/** A tunnel ends with the host or pod that a fault has hit. Its old port may lead to anything by now. */
export async function reopened(port: PublishedPort): Promise<PublishedPort | undefined> {
  const way = await within(
    reached({ host: port.host, port: port.port, tunnel: port.tunnel }),
    'a tunnel',
    timeout('answer'),
  ).catch(() => undefined);
  return way && { ...port, host: way.host, port: way.port };
}
