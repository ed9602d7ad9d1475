import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTcpServer, type AddressInfo, type Server } from 'node:net';
import { onTestFinished } from 'vitest';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { scenarioSchema, type Scenario } from '../../../scenario/file/schema.js';
import { describeProject } from '../../find/describe.js';
import type { FoundProject } from '../../shared/target.js';
import { onHosts } from '../effects.js';
import type { DrillHost } from '../hosts.js';

const NAMES = ['db1', 'db2', 'db3'];

interface Shape {
  consent?: readonly string[];
  host?: Partial<DrillHost>;
  dcsAddresses?: string[];
  /** From `serveStaging`. Without them, nothing may be asked of the members. */
  ports?: { rest: number; postgres: number };
}

/** The cluster `staging` on three hosts, each with Patroni and etcd. db1 leads. No command can reach these hosts. */
export function buildStaging({ consent = [], host, dcsAddresses = ['192.0.2.9'], ports }: Shape = {}): FoundProject {
  const published = new Map([
    ['rest', { host: '127.0.0.1', port: ports?.rest ?? 0, container: 8008 }],
    ['postgres', { host: '127.0.0.1', port: ports?.postgres ?? 0, container: 5432 }],
  ]);
  const usual = (['patroni', 'etcd'] as const).map((name) => ({
    ...{ name, argv: [name], unit: `${name}.service`, dataDirectory: '/data' },
  }));
  const hosts = NAMES.map((name, index): DrillHost => ({
    ...{ name, ref: { via: 'none', id: name }, addresses: [`192.0.2.${index + 1}`], sshPort: 22, programs: usual },
    ...{ ports: [], notEnabled: [], others: { onHost: [], inDcs: [] }, ...host },
  }));
  const nodes = hosts.flatMap(({ name, ref, programs, addresses: [ip = ''] }): StackNode[] => [
    { name, role: 'patroni', ref, ip, ports: published, ...(programs[0] && { program: programs[0] }) },
    { name: `${name}-etcd`, role: 'etcd', ref, ip, ports: new Map(), ...(programs[1] && { program: programs[1] }) },
  ]);
  const login = { user: 'postgres', password: '', database: 'postgres', needsTls: false };
  return {
    ...{ scope: 'staging', nodes, settings: {}, ignored: [], unready: [], lines: NAMES, needsTls: false },
    credentials: { superuser: '', app: '' },
    description: describeProject({ name: 'staging', file: '', options: '' }, { nodes, routes: {} }, login),
    target: onHosts({ hosts, dcsAddresses }, consent),
  } as unknown as FoundProject;
}

/** A REST API whose `/cluster` also has these keys, and a PostgreSQL port that hangs up, so that no member can be read. */
export async function serveStaging(cluster: object = {}): Promise<{ rest: number; postgres: number }> {
  const members = NAMES.map((name) => ({ name, role: name === 'db1' ? 'leader' : 'replica', state: 'running' }));
  const config = { ttl: 30, loop_wait: 10, retry_timeout: 10 };
  const rest = createServer(({ url }, response) =>
    response.end(JSON.stringify(url === '/config' ? config : { members, ...cluster })),
  );
  return { rest: await listen(rest), postgres: await listen(createTcpServer((socket) => socket.destroy())) };
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** A scenario of these steps that expects nothing. */
export function buildScenario(steps: readonly object[], more: object = {}): Scenario {
  return scenarioSchema.parse({ name: 'drill', steps, expect: { leader: 'any', writeOutage: 'any' }, ...more });
}
