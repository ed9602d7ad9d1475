import { resolve } from 'node:path';
import type { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Cluster } from '../../cluster/components/cluster.js';
import { endpointsOf, type ClusterRoute } from '../../cluster/components/routers.js';
import { needsClientTls } from '../../cluster/components/tls.js';
import { messageOf } from '../../core/errors.js';
import { createRemovalError } from '../../core/removal.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { write } from '../../core/output.js';
import { forceRemove } from '../../infra/docker/force-remove.js';
import { archiveOf } from '../../infra/images/archive.js';
import { relayPorts } from '../../infra/setup/relay.js';
import { requireDocker } from '../../infra/remote/docker.js';
import { accessOf } from '../../scenario/clients/access.js';
import { createOptionsOf, describeExit, type ContainerPlan } from '../../scenario/clients/container.js';
import type { Client } from '../../scenario/clients/schema.js';
import { startProcess, type StartedService } from '../../scenario/clients/service/process.js';
import { expandVariables } from '../../scenario/clients/service/template.js';
import { buildDatabaseVariables, type Login } from '../../scenario/clients/service/variables.js';
import { isRemoved } from '../../infra/docker/removed.js';
import { joinNetwork } from '../load/start-client.js';
import type { ReadyStack } from '../parts/part.js';
import type { RunState } from '../run-state.js';
import { locateService } from './check-service.js';
import { openPorts } from './service-ports.js';

const AUTHORITY_IN_IMAGE = 'patroni-chaos-ca.crt';

interface ServicePlan {
  service: Client;
  stack: ReadyStack;
  route: ClusterRoute;
  createOutput: () => Writable;
}

/** Starts the command or the image of a service, if it has one. The end of the run stops it. */
export async function startService(run: RunState, plan: ServicePlan): Promise<StartedService | undefined> {
  const { service, stack, route, createOutput } = plan;
  const { command, image, cwd } = service;
  const login = buildLogin(stack, route);
  if (image !== undefined) {
    const { network, hosts } = await accessOf(requireDocker(run.options.engine).docker, stack.cluster, route);
    const authority = findAuthority(login, stack.cluster);
    const sslrootcert = authority === undefined ? undefined : `/${AUTHORITY_IN_IMAGE}`;
    const environment = buildEnvironment(service, { ...login, hosts, sslrootcert });
    return startContainer(run, plan, { image, command, network, environment }, authority);
  }
  if (command === undefined) return undefined;
  const hosts = await openPorts(run, service.name, login.hosts);
  const environment = buildEnvironment(service, await addAuthority({ ...login, hosts }, stack.cluster, run));
  const started = startProcess({ command, cwd, environment }, createOutput);
  run.cleanup.add('a service', started.stop);
  return started;
}

function buildLogin({ cluster }: ReadyStack, route: ClusterRoute): Login {
  const { app } = cluster.topology.accounts;
  const { hosts, targetSessionAttrs, database = app.database ?? app.user } = endpointsOf(route).write;
  const sslmode = needsClientTls(cluster, hosts[0]?.needsTls) ? 'require' : 'disable';
  return { hosts, targetSessionAttrs, database, sslmode, user: app.user, password: cluster.credentials.app };
}

/** node-postgres verifies the server even with `require`, so it needs the CA of our stack. */
function findAuthority({ sslmode }: Login, { tls }: Cluster): string | undefined {
  return sslmode === 'disable' ? undefined : tls?.authority;
}

async function addAuthority(login: Login, cluster: Cluster, { directory }: RunState): Promise<Login> {
  const authority = findAuthority(login, cluster);
  if (authority === undefined) return login;
  const sslrootcert = resolve(directory.file('ca.crt'));
  await write(sslrootcert, authority);
  return { ...login, sslrootcert };
}

function buildEnvironment({ env = {} }: Client, login: Login): Record<string, string> {
  const ofDatabase = buildDatabaseVariables(login);
  const lookUp = (name: string): string => ofDatabase[name] ?? process.env[name] ?? '';
  const own = Object.entries(env).map(([name, value]) => [name, expandVariables(String(value), lookUp)] as const);
  return { ...ofDatabase, ...Object.fromEntries(own) };
}

/** The URL has the port inside the container. The engine publishes it on a free one, so runs can share a machine. */
async function startContainer(
  run: RunState,
  { service, stack, createOutput }: ServicePlan,
  plan: Omit<ContainerPlan, 'runId'>,
  authority: string | undefined,
): Promise<StartedService> {
  const engine = requireDocker(run.options.engine);
  const { docker, host, bindAddress } = engine;
  const port = `${locateService(service, process.env).port}/tcp`;
  const ports = { [port]: [{ HostIp: bindAddress, HostPort: '' }] };
  const { runId, namespace } = await joinNetwork(run, stack.cluster, ports);
  const place = namespace ? { network: namespace.mode } : { ports };
  const container = await docker.createContainer(createOptionsOf({ ...plan, ...place, runId }));
  let isAsked = false;
  const stop = (): Promise<void> => {
    isAsked = true;
    return within(forceRemove(container), 'the removal of a service', timeout('tearDown'));
  };
  run.cleanup.add('a service', stop);
  if (authority !== undefined) {
    const archive = await archiveOf({ folder: '.', paths: [], made: { [AUTHORITY_IN_IMAGE]: authority } });
    await container.putArchive(archive, { path: '/' });
  }
  const stream = await container.attach({ stream: true, stdout: true, stderr: true });
  const [stdout, stderr] = [createOutput(), createOutput()];
  docker.modem.demuxStream(stream, stdout, stderr);
  const closed = finished(stream).catch(() => undefined);
  try {
    await container.start();
  } catch (error) {
    return { stop, ended: Promise.resolve(`did not start: ${messageOf(error)}`) };
  }
  const ended = closed.then(async () => {
    stdout.end();
    stderr.end();
    const exit = await describeExit(container);
    if (!(await isRemoved(container)) || isAsked) return exit;
    run.crash(createRemovalError(`the service ${service.name}`));
    return 'was removed from outside';
  });
  const { NetworkSettings } = await docker.getContainer(namespace?.id ?? container.id).inspect();
  const published = NetworkSettings.Ports[port]?.[0]?.HostPort;
  // A container that has ended has no port, and no request may go to the URL's port on this machine instead.
  if (published === undefined) await within(ended, 'the end of a service without a port', timeout('engineAnswer'));
  else run.cleanup.add('the relay of a service', await relayPorts(engine, [Number(published)], runId));
  return { stop, ended, via: { host, port: Number(published) } };
}
