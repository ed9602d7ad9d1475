import { canReachBridge } from '../../cluster/components/vip/bridge-access.js';
import type { Engine } from '../../infra/docker/engine.js';
import type { PublishedPort } from '../../cluster/components/cluster.js';
import { hostOf } from '../stack/discover.js';
import type { ProjectContainer } from './containers.js';

/**
 * Where this machine reaches a port of a container: where it is published, or on the bridge itself, if that is on this
 * machine. Null: nowhere. The engine publishes a port without a number of its own elsewhere after each start, so such a
 * port comes last.
 */
export function reachOf(
  { inspected }: ProjectContainer,
  port: number,
  engine: Pick<Engine, 'host'> & Partial<Pick<Engine, 'isRootless'>>,
): PublishedPort | null {
  const key = `${port}/tcp`;
  const [published] = inspected.NetworkSettings.Ports[key] ?? [];
  const host = published && hostOf(published, engine);
  const outside = host === undefined ? null : { host, port: Number(published?.HostPort), container: port };
  const bindings = (inspected.HostConfig.PortBindings ?? {}) as Record<string, { HostPort?: string }[] | undefined>;
  const isFixed = Number(bindings[key]?.[0]?.HostPort) > 0;
  if (outside && isFixed) return outside;
  // The same address on this machine would be a container of another engine.
  if (engine.isRootless) return outside;
  const networks = Object.values(inspected.NetworkSettings.Networks);
  const near = networks.find(({ IPAddress, Gateway }) => IPAddress !== '' && canReachBridge({ gateway: Gateway }));
  return near ? { host: near.IPAddress, port, container: port } : outside;
}

/** The ports that a container may serve clients on: exposed, published, and the usual ones of proxies. */
export function portsOf({ inspected }: ProjectContainer, usual: readonly number[]): number[] {
  // Absent where the image exposes none.
  const exposed = (inspected.Config.ExposedPorts as object | undefined) ?? {};
  const named = [...Object.keys(exposed), ...Object.keys(inspected.NetworkSettings.Ports)];
  const numbers = named.filter((name) => name.endsWith('/tcp')).map((name) => Number.parseInt(name, 10));
  return [...new Set([...numbers, ...usual])];
}
