import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { EnvironmentError, messageOf } from '../../../core/errors.js';
import { lastOutputLines, leaveRunning } from '../../../core/programs.js';
import { folderUntilExit } from '../../../core/temporary-folder.js';
import { tied } from '../../../core/tied-process.js';
import { timeout } from '../../../core/timeouts.js';
import { within } from '../../../core/wait.js';
import { formatEndpoint } from '../../../core/route-endpoint.js';
import { describeFailure } from '../../../core/command-failure.js';
import { newPrivateSocket } from '../private-socket.js';
import { LOST } from '../shell.js';
import { requireSshClient } from './client.js';

/** A host as the user's `ssh` knows it: a destination, and perhaps a configuration file of its own. */
export interface SshTarget {
  id: string;
  config?: string | undefined;
}

/** What a host says of itself when we log in. */
export interface Login {
  isRoot: boolean;
  /** Changes with each boot. The kernel's id alone does not where the host is a container. */
  bootId: string;
  /** The two ends of the connection, as sshd sees them. */
  clientAddress: string;
  serverAddress: string;
  serverPort: number;
}

/** No option here concerns host keys. In batch mode ssh refuses a host for which it would have to ask. */
const OPTIONS = [
  'BatchMode=yes',
  'ControlPersist=no',
  'ClearAllForwardings=yes',
  'RemoteCommand=none',
  'ServerAliveInterval=2',
  'ServerAliveCountMax=4',
  'ConnectTimeout=10',
  'LogLevel=INFO',
];
/** ssh opens a tunnel without asking sshd. It logs this, at the level INFO, when sshd refuses a connection in it. */
const FORBIDDEN = /^channel \d+: open failed: administratively prohibited/m;
const READY = 'patroni-chaos-ready';
/** Tells the login, and keeps the connection open. */
const HOLD = `sh -c 'echo; echo ${READY} $(id -u) $(cat /proc/sys/kernel/random/boot_id)-$(cut -d" " -f22 /proc/1/stat 2>/dev/null) $SSH_CONNECTION; exec cat'`;
const LOGIN = new RegExp(`^${READY} (\\d+) (\\S+) ?(\\S*) ?\\S* ?(\\S*) ?(\\d*)\\n`, 'm');

const connections = new Map<string, SshConnection>();
let folder: Promise<string> | undefined;

/** The one connection of this process to a host. */
export function connectionTo(target: SshTarget): SshConnection {
  const key = JSON.stringify([target.id, target.config]);
  const connection = connections.get(key) ?? new SshConnection(target, key);
  connections.set(key, connection);
  return connection;
}

/** A master connection of the user's own `ssh`, which carries all commands and tunnels. It is made again when lost. */
export class SshConnection {
  /** Whether sshd has refused a connection through a tunnel by its own rules. */
  forbidsTunnels = false;
  private opened: Promise<Login> | undefined;
  private socket = '';
  /** The same for Unix sockets. */
  private readonly privateTunnels = new Map<string, Promise<string>>();
  private readonly lostListeners = new Set<() => void>();

  constructor(
    private readonly target: SshTarget,
    private readonly key: string,
  ) {}

  /** Logs in unless logged in. @throws EnvironmentError `HOST_UNREACHABLE` with the message of ssh. */
  login(): Promise<Login> {
    this.opened ??= this.open().catch((cause: unknown) => {
      this.opened = undefined;
      throw this.unreachable(messageOf(cause), cause);
    });
    return this.opened;
  }

  /** Starts a command of the login shell. Detached, since faults are healed after Ctrl-C. */
  spawn(command: string): ChildProcessWithoutNullStreams {
    return tied(spawn('ssh', [...this.shared(), '-T', '--', 'host', command], { detached: true }));
  }

  /** A Unix socket that leads to an address as the host reaches it. Only this user can connect to it. */
  async privateTunnel(address: string, port: number): Promise<string> {
    await this.login();
    const to = formatEndpoint({ host: address, port });
    const local = this.privateTunnels.get(to) ?? newPrivateSocket().then((path) => this.forward(path, to));
    this.privateTunnels.set(to, local);
    return local;
  }

  /** Calls the listener whenever the connection ends, with all its tunnels. Returns what removes the listener. */
  onLost(listener: () => void): () => void {
    this.lostListeners.add(listener);
    return () => void this.lostListeners.delete(listener);
  }

  /** The name that ssh connects to; undefined behind a jump host or a proxy command. */
  async directHostname(): Promise<string | undefined> {
    const { stdout } = await execa('ssh', ['-G', ...this.destination()], { timeout: timeout('answer') });
    return /^proxy(jump|command) /m.test(stdout) ? undefined : /^hostname (.+)$/m.exec(stdout)?.[1];
  }

  unreachable(said: string, cause?: unknown): EnvironmentError {
    const command = ['ssh', ...this.destination().filter((word) => word !== '--')].join(' ');
    return new EnvironmentError(`cannot reach ${this.target.id} by ssh: ${said.trim()}`, {
      code: 'HOST_UNREACHABLE',
      hint: `\`${command}\` must log in without a prompt: by a key or an agent, and with a known host key.`,
      cause,
    });
  }

  withoutRoot(said: string): EnvironmentError {
    return new EnvironmentError(`cannot run a command as root on ${this.target.id}: ${said.trim()}`, {
      code: 'NO_SUDO',
      hint: 'Log in as root, or as a user for whom `sudo -n sh -c true` works without a password or a terminal.',
    });
  }

  private destination(): string[] {
    const { id, config } = this.target;
    return [...(config === undefined ? [] : ['-F', config]), '--', id];
  }

  /** Without the master, ssh would log in by itself, to a host named `host`. The proxy command makes that fail. */
  private shared(): string[] {
    return ['-F', '/dev/null', '-S', this.socket, '-o', 'ProxyCommand=false', '-o', 'BatchMode=yes'];
  }

  /** A lost connection may have left the socket `local` behind. */
  private async forward(local: string, to: string): Promise<string> {
    rmSync(local, { force: true });
    const request = [...this.shared(), '-O', 'forward', '-L', `${local}:${to}`, 'host'];
    await execa('ssh', request, { timeout: timeout('answer') }).catch((error: unknown) => {
      throw this.unreachable(`no tunnel to ${to}: ${lastOutputLines(error)}`, error);
    });
    return local;
  }

  private async open(): Promise<Login> {
    requireSshClient();
    const name = createHash('sha256').update(this.key).digest('hex').slice(0, 8);
    this.socket = join(await (folder ??= folderUntilExit()), name);
    rmSync(this.socket, { force: true });
    const options = OPTIONS.flatMap((option) => ['-o', option]);
    const words = ['-T', '-M', '-S', this.socket, ...options, ...this.destination(), HOLD];
    const ssh = tied(spawn('ssh', words, { detached: true }));
    this.forbidsTunnels = false;
    ssh.stderr.on('data', (text: Buffer) => (this.forbidsTunnels ||= FORBIDDEN.test(text.toString())));
    try {
      const login = await within(loginOf(ssh), 'the login', timeout('engineAnswer'));
      await Promise.all([...this.privateTunnels].map(async ([to, local]) => this.forward(await local, to)));
      if (ssh.exitCode !== null) throw new Error('ssh has exited');
      ssh.once('exit', () => {
        this.opened = undefined;
        for (const listener of this.lostListeners) listener();
      });
      leaveRunning(ssh);
      return login;
    } catch (error) {
      ssh.kill();
      throw error;
    }
  }
}

function loginOf(ssh: ChildProcessWithoutNullStreams): Promise<Login> {
  let [stdout, stderr] = ['', ''];
  ssh.stdin.on('error', () => undefined);
  ssh.stderr.on('data', (text: Buffer) => (stderr = (stderr + text.toString()).slice(-2000)));
  return new Promise((resolve, reject) => {
    ssh.stdout.on('data', (text: Buffer) => {
      const found = LOGIN.exec((stdout += text.toString()));
      if (!found) return;
      const [, uid, bootId = '', clientAddress = '', serverAddress = '', port] = found;
      resolve({ isRoot: uid === '0', bootId, clientAddress, serverAddress, serverPort: Number(port) || 22 });
    });
    ssh.once('error', reject).once('close', (exitCode) => {
      // With any other code it had logged in, and the words are those of the user's login scripts.
      const said = exitCode === LOST ? stderr : `the login has ended: ${describeFailure({ exitCode, stdout, stderr })}`;
      reject(new Error(exitCode === null || said === '' ? 'ssh has exited' : said));
    });
  });
}
