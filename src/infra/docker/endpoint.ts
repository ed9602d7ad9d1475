import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type Dockerode from 'dockerode';
import { EnvironmentError } from '../../core/errors.js';

/** The address of the engine, and the setting that named it. */
export interface EngineEndpoint {
  /** `unix:///var/run/docker.sock`, `tcp://host:2376`, `ssh://user@host`. */
  url: string;
  source: string;
  /** Directory with ca.pem, cert.pem and key.pem, for an encrypted connection. */
  certificates?: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

export const DEFAULT_SOCKET = '/var/run/docker.sock';

/**
 * The engine that the docker command would use: DOCKER_HOST, else DOCKER_CONTEXT, else the current context, else the
 * default socket.
 * @throws EnvironmentError `ENGINE_CONTEXT` when the context that was asked for does not exist.
 */
export function resolveEndpoint(env: Environment = process.env): EngineEndpoint {
  const home = env['HOME'] ?? homedir();
  const configDir = configDirectory(env);
  const host = env['DOCKER_HOST'];
  if (host) {
    const tls = Boolean(env['DOCKER_TLS_VERIFY']) || host.endsWith(':2376');
    const certificates = env['DOCKER_CERT_PATH'] ?? configDir;
    return { url: host.includes('//') ? host : `tcp://${host}`, source: 'DOCKER_HOST', ...(tls && { certificates }) };
  }
  const context = env['DOCKER_CONTEXT'] || readDockerConfig(env).currentContext;
  if (context && context !== 'default') return contextEndpoint(configDir, context);
  // Docker Desktop may leave the system-wide path alone and listen in the home directory only.
  const desktop = join(home, '.docker', 'run', 'docker.sock');
  const socket = !existsSync(DEFAULT_SOCKET) && existsSync(desktop) ? desktop : DEFAULT_SOCKET;
  return { url: `unix://${socket}`, source: 'default' };
}

function configDirectory(env: Environment): string {
  return env['DOCKER_CONFIG'] ?? join(env['HOME'] ?? homedir(), '.docker');
}

interface DockerConfig {
  currentContext?: string;
  /** By the address of an engine, or `default`. */
  proxies?: Partial<Record<string, Environment>>;
}

/** Docker's config.json. Empty without one, or with one that only the docker command itself should report. */
export function readDockerConfig(env: Environment): DockerConfig {
  try {
    return { ...(JSON.parse(readFileSync(join(configDirectory(env), 'config.json'), 'utf8')) as DockerConfig) };
  } catch {
    return {};
  }
}

/** The docker command files a context under the SHA-256 of its name. */
function contextEndpoint(configDir: string, name: string): EngineEndpoint {
  const id = createHash('sha256').update(name).digest('hex');
  const source = `context ${name}`;
  try {
    const text = readFileSync(join(configDir, 'contexts', 'meta', id, 'meta.json'), 'utf8');
    const meta = JSON.parse(text) as { Endpoints?: { docker?: { Host?: string } } };
    const url = meta.Endpoints?.docker?.Host;
    if (!url) throw new Error('it has no Docker endpoint');
    const certificates = join(configDir, 'contexts', 'tls', id, 'docker');
    return existsSync(certificates) ? { url, source, certificates } : { url, source };
  } catch (cause) {
    const hint = 'Choose another engine with "docker context use" (see "docker context ls") or DOCKER_HOST.';
    throw new EnvironmentError(`cannot use the Docker ${source}`, { code: 'ENGINE_CONTEXT', hint, cause });
  }
}

/**
 * Options that make dockerode connect to the endpoint, which for ssh is its tunnel.
 * @throws EnvironmentError `ENGINE_ADDRESS` for an invalid address, or certificates that cannot be read.
 */
export function dockerodeOptions(endpoint: EngineEndpoint): Dockerode.DockerOptions {
  try {
    const local = /^(?:unix|npipe):\/\/(.+)$/.exec(endpoint.url)?.[1];
    // host and protocol are given on purpose: docker-modem takes what is missing from DOCKER_HOST.
    if (local) return { socketPath: local, host: undefined, protocol: 'http' };
    const url = new URL(endpoint.url);
    if (url.hostname === '') throw new Error('it has no host name');
    const pem = (name: string) => readFileSync(join(endpoint.certificates ?? '', name));
    if (!endpoint.certificates) return { protocol: 'http', host: url.hostname, port: url.port || 2375 };
    const keys = { ca: pem('ca.pem'), cert: pem('cert.pem'), key: pem('key.pem') };
    return { protocol: 'https', host: url.hostname, port: url.port || 2376, ...keys };
  } catch (cause) {
    const hint = 'Use unix:///path, tcp://host:port or ssh://user@host; TLS needs DOCKER_CERT_PATH.';
    const message = `cannot use ${endpoint.url} (${endpoint.source}) as the address of a Docker engine`;
    throw new EnvironmentError(message, { code: 'ENGINE_ADDRESS', hint, cause });
  }
}

/** How the harness reaches published ports of the engine's containers, and the address to bind them to. */
export interface Reach {
  /** This process shares the loopback on which the engine publishes. */
  isLocal: boolean;
  /** This process runs in a container of the engine, beside the stack. */
  isSibling?: boolean;
  /** The address of that container, if it reaches published ports only through `relayPorts`. */
  jobAddress?: string;
  host: string;
  bindAddress: string;
}

/** A value of `TESTCONTAINERS_HOST_OVERRIDE` that names no host. It keeps Testcontainers from looking for one. */
export const NO_HOST = '0.0.0.0';

/** How the harness reaches containers of that engine, judged by its address. `TESTCONTAINERS_HOST_OVERRIDE` wins. */
export function reachOf(endpoint: EngineEndpoint, env: Environment = process.env, sshHost?: string): Reach {
  const override = env['TESTCONTAINERS_HOST_OVERRIDE'];
  if (override && override !== NO_HOST) return { isLocal: false, host: override, bindAddress: '0.0.0.0' };
  const name = /^(?:unix|npipe):/.test(endpoint.url) ? 'localhost' : (sshHost ?? new URL(endpoint.url).hostname);
  const isLocal = ['localhost', '[::1]', '::1'].includes(name) || name.startsWith('127.');
  return isLocal
    ? { isLocal, host: '127.0.0.1', bindAddress: '127.0.0.1' }
    : { isLocal, host: name, bindAddress: '0.0.0.0' };
}
