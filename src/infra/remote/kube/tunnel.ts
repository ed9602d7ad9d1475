import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { messageOf } from '../../../core/errors.js';
import { leaveRunning } from '../../../core/programs.js';
import { timeout } from '../../../core/timeouts.js';
import { within } from '../../../core/wait.js';
import { tellCommand } from '../shell.js';
import { spawnIn, type KubeRef } from './kubectl.js';
import { frameOf, frameReader, pythonCommand, RELAY } from './relay.js';
import { stateOf } from './remote.js';
import { extractReason } from '../../../core/command-failure.js';

const PING_EVERY_MS = 500;
/** So many pings without an answer end the relay. */
const MOST_PINGS = 6;
const AGAIN_MS = 500;
/** kubectl's own words among those of the relay. */
const KUBECTL_ERROR = /^(error:|Error from server).*/m;

const tunnels = new Map<string, PodTunnel>();

export function tunnelTo(ref: KubeRef): PodTunnel {
  const tunnel = tunnels.get(JSON.stringify(ref)) ?? new PodTunnel(ref);
  tunnels.set(JSON.stringify(ref), tunnel);
  return tunnel;
}

/**
 * Ports of this machine that lead to addresses as a pod reaches them. `kubectl port-forward` cannot do that: it
 * reaches only the pod itself, and ends all its connections when one is reset.
 *
 * Without a relay a connection stays silent, since the judge takes a reset for a server that is down. Only the word
 * of Kubernetes that the container does not run resets it.
 */
class PodTunnel {
  /** The files that each ping touches. */
  touches: readonly string[] = [];
  /** Called when the relay is lost. */
  onLost: ((reason: string) => void) | undefined;
  private readonly ports = new Map<string, Promise<number>>();
  private readonly servers: Server[] = [];
  private readonly waiting = new Map<Socket, { to: string; early: Buffer[] }>();
  private readonly open = new Map<number, Socket>();
  private relay: ChildProcessWithoutNullStreams | undefined;
  private starting: Promise<void> | undefined;
  private count = 0;

  constructor(private readonly ref: KubeRef) {}

  /** The port on 127.0.0.1 that leads to that address. It lasts until `close`. */
  tunnel(address: string, port: number): Promise<number> {
    const to = `${address} ${port}`;
    const listen = async (): Promise<number> => {
      const server = createServer({ noDelay: true }, (socket) => this.accept(socket, to)).unref();
      this.servers.push(server);
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return (server.address() as AddressInfo).port;
    };
    const local = this.ports.get(to) ?? listen();
    this.ports.set(to, local);
    return local;
  }

  /** Starts the relay unless it runs. @throws Error with the reason. */
  start(): Promise<void> {
    return (this.starting ??= this.startRelay().catch((error: unknown) => {
      setTimeout(() => this.forget(), AGAIN_MS).unref();
      throw new Error(`no tunnel into ${this.ref.id}: ${messageOf(error)}`, { cause: error });
    }));
  }

  /** Ends the relay, and resolves when the next connection can start another. */
  async stop(): Promise<void> {
    this.onLost = undefined;
    const { relay } = this;
    if (!relay) return;
    relay.ref();
    relay.kill();
    await once(relay, 'exit');
  }

  /** Closes the ports, ends their connections, and then the relay. */
  async close(): Promise<void> {
    this.ports.clear();
    for (const server of this.servers.splice(0)) server.close();
    for (const socket of [...this.waiting.keys(), ...this.open.values()]) socket.destroy();
    this.waiting.clear();
    await this.stop();
  }

  private forget(): void {
    this.starting = undefined;
    if (this.waiting.size > 0) this.start().catch(() => undefined);
  }

  private accept(socket: Socket, to: string): void {
    socket.unref().on('error', () => undefined);
    if (this.relay) {
      this.carry(this.relay, socket, to);
      return;
    }
    this.waiting.set(socket, { to, early: [] });
    // It is read, so that its end is seen: a client that has given up must not have its request sent later.
    socket.on('data', (data: Buffer) => this.waiting.get(socket)?.early.push(data));
    socket.once('close', () => this.waiting.delete(socket));
    this.start().catch(() => undefined);
  }

  private carry(
    relay: ChildProcessWithoutNullStreams,
    socket: Socket,
    to: string,
    early: readonly Buffer[] = [],
  ): void {
    const number = (this.count += 1);
    this.open.set(number, socket);
    for (const data of [Buffer.from(to), ...early]) relay.stdin.write(frameOf(number, data));
    socket.on('data', (data: Buffer) => relay.stdin.write(frameOf(number, data)));
    socket.once('close', () => this.open.delete(number) && relay.stdin.write(frameOf(number)));
  }

  private async startRelay(): Promise<void> {
    const { is } = await stateOf(this.ref);
    if (is === 'down') for (const socket of this.waiting.keys()) socket.destroy();
    if (is !== 'up') throw new Error(`its container is ${is}`);
    const command = pythonCommand(RELAY, ...this.touches);
    tellCommand(this.ref.pod ?? '', command);
    const relay = spawnIn(this.ref, command);
    let [said, pings] = ['', 0];
    relay.stderr.on('data', (text: Buffer) => (said = (said + text.toString()).slice(-300).trim()));
    const answered = new Promise<void>((resolve, reject) => {
      const onFrame = (number: number, data: Buffer): void => {
        pings = 0;
        if (number === 0) resolve();
        else if (data.length > 0) this.open.get(number)?.write(data);
        else this.open.get(number)?.end();
      };
      relay.stdout.on('data', frameReader(onFrame));
      relay
        .once('error', reject)
        .once('close', () => reject(new Error(extractReason(said) || KUBECTL_ERROR.exec(said)?.[0] || 'it has ended')));
    });
    await within(answered, 'the relay', timeout('answer')).catch((error: unknown) => {
      relay.kill();
      throw error;
    });
    const pinging = setInterval(() => {
      if ((pings += 1) <= MOST_PINGS) relay.stdin.write(frameOf(0));
      else relay.kill();
    }, PING_EVERY_MS).unref();
    relay.once('exit', () => {
      clearInterval(pinging);
      this.relay = undefined;
      this.onLost?.(
        pings > MOST_PINGS ? `no answer for ${(MOST_PINGS * PING_EVERY_MS) / 1000} s` : said || 'it has ended',
      );
      for (const socket of this.open.values()) socket.destroy();
      this.forget();
    });
    leaveRunning(relay);
    this.relay = relay;
    for (const [socket, { to, early }] of this.waiting) this.carry(relay, socket, to, early);
    this.waiting.clear();
  }
}
