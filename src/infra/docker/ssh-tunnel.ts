import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { EnvironmentError, messageOf } from '../../core/errors.js';
import { folderUntilExit } from '../../core/temporary-folder.js';
import { tied } from '../../core/tied-process.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { DEFAULT_SOCKET } from './endpoint.js';

/** The socket of an engine behind ssh, forwarded to this machine. */
export interface Tunnel {
  /** `unix://…` */
  url: string;
  /** The engine's host. The name in an ssh address may be an alias of ssh_config. */
  host: string;
}

export const SSH_HINT =
  'ssh must log in there without asking (a key or an agent, and a known host key), as a user who may use Docker. ' +
  'Its sshd must allow forwarding.';

/** A shared connection would keep the forwarding after this process has ended. */
const OPTIONS = ['BatchMode=yes', 'ControlPath=none', 'StreamLocalBindUnlink=yes', 'ServerAliveInterval=10'];
const ASK_FOR_SOCKET = "docker context inspect --format '{{.Endpoints.docker.Host}}' || true";
const READY = 'patroni-chaos-forwarding';

const tunnels = new Map<string, Promise<Tunnel>>();
let folder: Promise<string> | undefined;

/**
 * The tunnel to the engine at an ssh address; opens it unless it is open. It ends with this process. Testcontainers has
 * no ssh, and that of dockerode logs in for each request and reads neither ssh_config nor known_hosts.
 * @throws EnvironmentError `ENGINE_UNREACHABLE` with the message of ssh.
 */
export function tunnelTo(url: string): Promise<Tunnel> {
  const tunnel =
    tunnels.get(url) ??
    open(url).catch((cause: unknown) => {
      tunnels.delete(url);
      const said = (cause as { stderr?: string }).stderr || messageOf(cause);
      const message = `no Docker engine answers at ${url}: ${said.trim()}`;
      throw new EnvironmentError(message, { code: 'ENGINE_UNREACHABLE', hint: SSH_HINT, cause });
    });
  tunnels.set(url, tunnel);
  return tunnel;
}

/** The arguments of ssh that name the host and the user of an address. */
export function destinationOf({ username, port, hostname }: URL): string[] {
  const user = username === '' ? [] : ['-l', decodeURIComponent(username)];
  return [...user, ...(port === '' ? [] : ['-p', port]), '--', hostname.replace(/^\[|\]$/g, '')];
}

async function open(url: string): Promise<Tunnel> {
  // Loaded here, since an audit of files needs none of its many modules.
  const { execa } = await import('execa');
  const address = new URL(url);
  const login = ['-T', ...OPTIONS.flatMap((option) => ['-o', option]), ...destinationOf(address)];
  const how = { stdin: 'ignore', timeout: timeout('engineAnswer'), detached: true } as const;
  const ask = async (args: string[], pattern: RegExp) => {
    const ssh = execa('ssh', args, how);
    tied(ssh.nodeChildProcess);
    return pattern.exec((await ssh).stdout)?.[1];
  };
  const host = (await ask(['-G', ...login], /^hostname (.+)$/m)) ?? address.hostname;
  const named = address.pathname.length > 1 ? decodeURIComponent(address.pathname) : undefined;
  const remote = named ?? (await ask([...login, ASK_FOR_SOCKET], /^unix:\/\/(.+)$/m)) ?? DEFAULT_SOCKET;
  // The same path each time, so that clients outlast a connection that broke.
  const local = join(await (folder ??= folderUntilExit()), createHash('sha256').update(url).digest('hex').slice(0, 8));
  await forward(['-L', `${local}:${remote}`, ...login], () => tunnels.delete(url));
  return { url: `unix://${local}`, host };
}

async function forward(args: string[], onEnd: () => void): Promise<void> {
  // Detached, since faults are healed after Ctrl-C.
  const ssh = tied(spawn('ssh', [...args, `echo ${READY}; cat`], { detached: true }));
  let said = '';
  ssh.stderr.on('data', (text: Buffer) => (said = text.toString()));
  const ready = new Promise<void>((resolve, reject) => {
    ssh.stdout.on('data', (text: Buffer) => text.includes(READY) && resolve());
    ssh.once('error', reject).once('close', () => reject(new Error(said || 'ssh has exited')));
  });
  await within(ready, 'ssh', timeout('engineAnswer')).catch((error: unknown) => {
    ssh.kill();
    throw error;
  });
  ssh.once('exit', onEnd).unref();
  for (const pipe of [ssh.stdin, ssh.stdout, ssh.stderr]) (pipe as Socket).unref();
}
