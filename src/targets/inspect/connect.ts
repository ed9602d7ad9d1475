import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect } from 'node:net';
import { resolve } from 'node:path';
import type { PublishedPort } from '../../cluster/components/cluster.js';
import { UsageError } from '../../core/errors.js';
import type { Endpoint } from '../../core/http.js';
import type { NodeRef, Remote } from '../../infra/remote/remote.js';
import { connectionTo, type Login } from '../../infra/remote/ssh/connection.js';
import { sshRemote } from '../../infra/remote/ssh/remote.js';
import { openTunnel } from './answer.js';
import { surveyHost, type HostProgram, type HostSurvey, type Listener } from './survey.js';

/** The options `--ssh` and `--ssh-config`. */
export interface SshOptions {
  ssh?: readonly string[] | undefined;
  sshConfig?: string | undefined;
}

/** A host that the user has named, and what runs on it. */
export interface Host extends HostSurvey {
  /** Its destination without the user. */
  name: string;
  /** What stands before a path, if not its name. */
  label?: string;
  ref: NodeRef;
  remote: Remote;
  login: Login;
  /** ssh connects straight to its own address, so this machine is on its network or has a route there. */
  isNear?: boolean;
  /** A container whose image cannot run our scripts. It may still have `cat`. */
  lacksShell?: boolean;
  /** Where this machine reaches a port of the host: directly if `answers` says that it can, else through a tunnel. */
  reach: (listener: Listener, answers?: (at: Endpoint) => Promise<boolean>) => Promise<PublishedPort>;
  /** A tunnel to an address as the host reaches it, such as its own loopback. It serves only this user. */
  tunnel: (listener: Listener) => Promise<PublishedPort>;
}

type HostRef = Extract<NodeRef, { via: 'ssh' }>;

const DIRECT_MS = 1000;

export function refsOf({ ssh = [], sshConfig }: SshOptions): HostRef[] {
  return ssh.map((id) => ({ via: 'ssh', id, ...(sshConfig !== undefined && { config: resolve(sshConfig) }) }));
}

/** The host with the files and the ports of that program, which differ if it is enclosed. */
export function seenBy(host: Host, { enclosure }: HostProgram): Host {
  if (!enclosure) return host;
  return { ...host, label: `${host.name}/${enclosure.name}`, remote: enclosure.remote, listeners: enclosure.listeners };
}

/**
 * Logs in to the named hosts and looks at what runs there. Changes nothing.
 * @throws EnvironmentError `HOST_UNREACHABLE`, `NO_SUDO`; UsageError `SAME_HOST`
 */
export async function openHosts(options: SshOptions): Promise<Host[]> {
  const hosts = await Promise.all(refsOf(options).map(openHost));
  for (const host of hosts) {
    // A cut of the cluster's network spares only SSH, also towards a harness on one of its hosts.
    if (hosts.some(({ addresses }) => addresses.includes(host.login.clientAddress))) host.reach = host.tunnel;
    const first = hosts.find(
      ({ login }) => login.bootId === host.login.bootId && login.serverAddress === host.login.serverAddress,
    );
    if (first === undefined || first === host) continue;
    const message = `expected each host once in --ssh, got ${first.ref.id} and ${host.ref.id}, which are the same`;
    throw new UsageError(message, { code: 'SAME_HOST' });
  }
  return hosts;
}

async function openHost(ref: HostRef): Promise<Host> {
  const connection = connectionTo(ref);
  const remote = sshRemote(ref);
  const login = await connection.login();
  const [survey, hostname] = await Promise.all([surveyHost(remote), connection.directHostname()]);
  // Behind a jump host or NAT, the host's own address may be that of a stranger in this machine's network.
  const resolved = hostname === undefined ? [] : await lookup(hostname, { all: true }).catch(() => []);
  const own = login.serverAddress;
  const isNear = resolved.some(({ address }) => address === own) && survey.addresses.includes(own);
  const tunnel: Host['tunnel'] = async ({ address: given, port }) => {
    const to = { ref, address: given === '*' ? '127.0.0.1' : given, port };
    return { ...(await openTunnel(to)), container: port, tunnel: to };
  };
  const reach: Host['reach'] = async ({ address, port }, answers = accepts) =>
    isNear && (address === '*' || address === own) && (await answers({ host: own, port }))
      ? { host: own, port, container: port }
      : tunnel({ address, port });
  return {
    ...survey,
    name: ref.id.replace(/^ssh:\/\//, '').replace(/^.*@/, ''),
    ref,
    remote,
    login,
    isNear,
    reach,
    tunnel,
  };
}

export async function accepts({ host, port }: Endpoint): Promise<boolean> {
  const socket = connect({ host, port }).on('error', () => undefined);
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(DIRECT_MS) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
