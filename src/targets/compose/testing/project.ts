import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ContainerInspectInfo } from 'dockerode';
import { onTestFinished } from 'vitest';
import type { ProgramName } from '../../../cluster/components/host.js';
import type { Engine } from '../../../infra/docker/engine.js';
import type { ProjectContainer } from '../containers.js';
import { assumeProgram, type ContainerHost } from '../hosts.js';

interface Differs {
  /** Published ports by their number in the container. */
  ports?: Readonly<Record<number, number>>;
  env?: readonly string[];
  labels?: Readonly<Record<string, string>>;
  command?: string;
  /** It has ended with this code. */
  exitCode?: number;
}

/** A container of a project, with what the engine says of it. */
export function container(service: string, differs: Differs = {}): ProjectContainer {
  const { ports = {}, env = [], labels = {}, command, exitCode } = differs;
  const published = Object.entries(ports).map(([port, HostPort]) => [
    `${port}/tcp`,
    [{ HostIp: '0.0.0.0', HostPort: String(HostPort) }],
  ]);
  const inspected = {
    Id: service,
    Name: `/${service}`,
    State: { Running: exitCode === undefined, ExitCode: exitCode ?? 0 },
    Config: {
      Env: env,
      Image: 'debian',
      Cmd: command ? [command] : null,
      Hostname: service,
      WorkingDir: '',
      Labels: labels,
    },
    HostConfig: { PortBindings: Object.fromEntries(published) as unknown },
    NetworkSettings: { Ports: Object.fromEntries(published) as unknown, Networks: {} },
  };
  return { id: service, service, inspected: inspected as unknown as ContainerInspectInfo };
}

/** A container in which these programs run, and no command. */
export function hostOf(one: ProjectContainer, ...names: ProgramName[]): ContainerHost {
  const host = {
    ...{ container: one, name: one.service, ref: { via: 'docker', id: one.id }, addresses: [], login: {} },
    programs: names.map((name) => assumeProgram(one, name, [name])),
    remote: { exec: () => Promise.reject(new Error('no command runs there')) },
  };
  return host as unknown as ContainerHost;
}

/** An engine on this machine. */
export const ENGINE = { host: '127.0.0.1' } as Engine;

interface RestAnswer {
  name: string;
  scope?: string;
  system?: string;
  version?: string;
  /** All members of its cluster. */
  members?: readonly string[];
}

/** The REST API of a Patroni; returns its port. */
export async function patroni(answer: RestAnswer): Promise<number> {
  const { name, scope = 'demo', system = '7', version = '4.0.7', members = [name] } = answer;
  const server = createServer((request, response) => {
    const status = { state: 'running', role: 'primary', database_system_identifier: system };
    const body =
      request.url === '/cluster'
        ? { members: members.map((one) => ({ name: one, role: 'replica', state: 'running' })) }
        : { ...status, patroni: { name, scope, version } };
    response.end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}
