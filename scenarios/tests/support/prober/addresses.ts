import { execa } from 'execa';
import type { Address } from './writer.js';

/** The route as a history names it. `write` is a port, a virtual IP with its port, a database or a session attribute. */
export interface Route {
  name: string;
  router: string;
  write: string;
  service?: string;
  standbys?: string[];
}

interface Container {
  Config: { Env: string[]; Labels: Record<string, string> };
  NetworkSettings: {
    Networks: Record<string, { IPAddress: string }>;
    Ports: Record<string, { HostIp: string; HostPort: string }[] | null>;
  };
}

const RUN_LABEL = 'patroni-chaos.run';
const PASSWORD_VARIABLE = 'CHAOS_APP_PASSWORD=';
const POSTGRES_PORT = '5432';
const PGBOUNCER_PORT = '6432';

/**
 * Asks Docker where a route of a test cluster begins. Returns nothing if that process has no container with the
 * address `ip`, because the cluster is then another process's.
 */
export async function findAddresses(route: Route, pid: number, ip: string): Promise<Address[]> {
  const containers = await inspectCluster(pid, ip);
  const nodes = containers.filter(({ Config }) => Config.Labels['patroni-chaos.role'] === 'patroni');
  const variable = nodes[0]?.Config.Env.find((one) => one.startsWith(PASSWORD_VARIABLE));
  if (variable === undefined) return [];
  const login = { user: 'app', database: 'app', password: variable.slice(PASSWORD_VARIABLE.length) };

  const [virtualIp, portOfVirtualIp] = route.write.split(':');
  if (portOfVirtualIp) return [{ ...login, host: virtualIp, port: Number(portOfVirtualIp) }];

  const services = [route.service, ...(route.standbys ?? [])];
  const proxies = containers.filter(({ Config }) => services.includes(Config.Labels['com.docker.compose.service']));
  const usualPort = route.router.includes('pgbouncer') ? PGBOUNCER_PORT : POSTGRES_PORT;
  const port = /^\d+$/.test(route.write) ? route.write : usualPort;
  return (route.service === undefined ? nodes : proxies).map(({ NetworkSettings }) => {
    const published = NetworkSettings.Ports[`${port}/tcp`]?.[0];
    if (!published) throw new Error(`the prober found no published port ${port} on the route ${route.name}`);
    return { ...login, host: published.HostIp, port: Number(published.HostPort) };
  });
}

async function inspectCluster(pid: number, ip: string): Promise<Container[]> {
  const format = `{{.ID}} {{.Label "${RUN_LABEL}"}}`;
  const listed = await execa('docker', ['ps', '--format', format], { lines: true, timeout: 30_000 });
  const ids = listed.stdout.filter((line) => line.includes(`.p${pid}.`)).map((line) => line.split(' ')[0] ?? '');
  if (ids.length === 0) return [];
  // A short-lived helper container may be gone by now. Docker then fails, but prints the others.
  const inspected = await execa('docker', ['inspect', ...ids], { reject: false, timeout: 30_000 });
  const containers = JSON.parse(inspected.stdout) as Container[];
  const known = containers.find(({ NetworkSettings }) =>
    Object.values(NetworkSettings.Networks).some(({ IPAddress }) => IPAddress === ip),
  );
  return containers.filter(({ Config }) => Config.Labels[RUN_LABEL] === known?.Config.Labels[RUN_LABEL]);
}
