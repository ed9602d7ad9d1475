import type { PublishedPort } from '../../cluster/components/cluster.js';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { retry } from '../../core/wait.js';
import type { Entrance, Entry, Failure, LoadLogin, Logins } from '../find/load-login.js';
import type { Host } from '../inspect/connect.js';
import { formatMapping } from '../shared/map-option.js';
import type { ServicePort } from './services.js';

/**
 * Logs in through a Service from the members' pods, which changes nothing. Undefined if none of them gets an answer: a
 * NetworkPolicy may admit only clients there.
 * @throws as LoadLogin.errorOf, if it refuses the login or leads to another cluster.
 */
export async function enterFromMembers(
  service: ServicePort,
  login: LoadLogin,
  members: readonly Pick<Host, 'tunnel'>[],
  database?: string,
): Promise<Entry | undefined> {
  const at = entranceOf(service, database);
  const tried = await Promise.all(members.map(async ({ tunnel }) => login.enter(await tunnel(service), at)));
  const failures = tried.filter((one) => 'kind' in one);
  const entry = tried.find((one) => 'backend' in one);
  const failure = failures.find(({ kind }) => (entry ? kind === 'foreign' : kind !== 'silent'));
  if (failure) throw errorAt(service, failure, login);
  return entry;
}

/**
 * Logs in through a Service from the pod of the load, before anything is written, and notes on `port` whether it has TLS.
 * @throws EnvironmentError `LOGIN`; UsageError `MAP`
 */
export async function requireOwnService(
  { port, ...service }: Omit<ServicePort, 'port'> & { port: PublishedPort },
  { login, logins }: { login: LoadLogin; logins: Logins },
  signal?: AbortSignal,
): Promise<void> {
  const own = { ...service, port: port.container };
  const enter = async (): Promise<Entry | Failure> => {
    const entry = await login.enter(port, entranceOf(own, logins.load.database));
    if ('kind' in entry && entry.kind === 'silent') throw new Error(entry.reason);
    return entry;
  };
  const entry = await retry('a session', enter, signal).catch((cause: unknown) => {
    signal?.throwIfAborted();
    throw new EnvironmentError(`cannot log in through ${own.name}:${own.port}: ${messageOf(cause)}`, {
      code: 'LOGIN',
      hint: 'A NetworkPolicy has to admit pods with the label app.kubernetes.io/name=patroni-chaos.',
    });
  });
  if ('kind' in entry) throw errorAt(own, entry, login);
  port.needsTls = entry.access.needsTls;
}

function entranceOf({ name: host, port, isKnown, given }: ServicePort, database: string | undefined): Entrance {
  return { host, port, isKnown, database: given?.database ?? database };
}

function errorAt({ name: host, port, given }: ServicePort, failure: Failure, login: LoadLogin): Error {
  return login.errorOf(failure, { host, port }, given ? formatMapping(given) : `the Service ${host}`);
}
