import { release } from 'node:os';
import { execa } from 'execa';
import { readDockerConfig } from '../docker/endpoint.js';
import type { Engine } from '../docker/engine.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** The variables for a build, with their keys in Docker's config.json. */
const KEYS = { http_proxy: 'httpProxy', https_proxy: 'httpsProxy', no_proxy: 'noProxy' };
const ON_LOOPBACK = /^(?:\w+:\/\/)?(?:[^/]*@)?(?:localhost|127\.[\d.]+|\[::1\])(?::\d+)?\/?$/;

/** How a build reaches the proxies of this machine. */
export interface BuildProxies {
  /** Build arguments. Engines know these names: they need no ARG and never become part of an image. */
  variables: Record<string, string>;
  /** A proxy is on loopback, so the build has to run in the network of this machine. */
  needsHostNetwork: boolean;
}

/** The proxies from the environment, else from Docker's config.json, else from apt's configuration. */
export async function buildProxies(engine: Engine, env: Environment = process.env): Promise<BuildProxies> {
  const { proxies } = readDockerConfig(env);
  const configured = proxies?.[engine.url] ?? proxies?.['default'] ?? {};
  return selectProxies({ env, configured, apt: await aptProxy() }, sharesLoopback(engine));
}

/** The pure part of `buildProxies`. A proxy on loopback is left out unless the build can reach it. */
export function selectProxies(
  { env, configured, apt }: { env: Environment; configured: Environment; apt: string },
  reachesLoopback: boolean,
): BuildProxies {
  const chosen = Object.entries(KEYS).flatMap(([name, key]) => {
    const candidates = [env[name], env[name.toUpperCase()], configured[key], name === 'http_proxy' ? apt : ''];
    const isLocal = (value: string): boolean => name !== 'no_proxy' && ON_LOOPBACK.test(value);
    const value = candidates.find((one) => typeof one === 'string' && one !== '' && (reachesLoopback || !isLocal(one)));
    return value === undefined ? [] : [{ name, value, isLocal: isLocal(value) }];
  });
  // apt reads only the lower case.
  const variables = chosen.flatMap(({ name, value }) => [name, name.toUpperCase()].map((one) => [one, value] as const));
  return { variables: Object.fromEntries(variables), needsHostNetwork: chosen.some(({ isLocal }) => isLocal) };
}

/** Whether the engine's network `host` is that of this machine. Rootless Docker runs in a network of its own. */
function sharesLoopback({ isLocal, kernel, isRootless, product }: Engine): boolean {
  return isLocal && kernel === release() && (!isRootless || product === 'Podman');
}

/** apt's `Acquire::http::Proxy`; empty without one, or without apt. */
export async function aptProxy(): Promise<string> {
  const { stdout, failed } = await execa('apt-config', ['dump', '--format=%v%n', 'Acquire::http::Proxy'], {
    reject: false,
  });
  const proxy = failed ? '' : stdout.trim();
  return proxy === 'DIRECT' ? '' : proxy;
}
