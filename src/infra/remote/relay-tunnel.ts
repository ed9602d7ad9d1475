import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { messageOf } from '../../core/errors.js';
import { leaveRunning } from '../../core/programs.js';
import { timeout } from '../../core/timeouts.js';
import { within } from '../../core/wait.js';
import { frameOf, frameReader, pythonCommand, RELAY } from './kube/relay.js';
import { newPrivateSocket } from './private-socket.js';
import type { NodeState } from './remote.js';
import { extractReason } from '../../core/command-failure.js';

const PING_EVERY_MS = 500;
/** So many pings without an answer end the relay. */
const MOST_PINGS = 6;
const AGAIN_MS = 500;
/** The words of kubectl or docker among those of the relay. */
const CLIENT_ERROR = /^(error:|Error (response )?from ).*/m;

/** The container in which a relay runs. */
interface RelayPlace {
  /** Its name in messages. */
  id: string;
  state: () => Promise<Pick<NodeState, 'is'>>;
  spawn: (command: readonly string[]) => ChildProcessWithoutNullStreams;
}

/**
 * Ports and sockets of this machine that lead to addresses as a container reaches them.
 *
 * Without a relay a connection stays silent, since the judge takes a reset for a server that is down. Only the word
 * that the container does not run resets it.
 */
export class RelayTunnel {
  /** The files that each ping touches. */
  touches: readonly string[] = [];
  /** Called when the relay is lost. */
  onLost: ((reason: string) => void) | undefined;
  private readonly ports = new Map<string, Promise<number>>();
  private readonly sockets = new Map<string, Promise<string>>();
  private readonly servers: Server[] = [];
  private readonly waiting = new Map<Socket, { to: string; early: Buffer[] }>();
  private readonly open = new Map<number, Socket>();
  private relay: ChildProcessWithoutNullStreams | undefined;
  private starting: Promise<void> | undefined;
  private count = 0;

  constructor(private readonly place: RelayPlace) {}

  /**
   * The port on 127.0.0.1 that leads to that address. It lasts until `close`. With `source`, the connections come from
   * the reserved ports of that address, for which the relay has to run as root.
   */
  tunnel(address: string, port: number, source = ''): Promise<number> {
    const to = `${address} ${port} ${source}`.trim();
    const listen = async (): Promise<number> => {
      const server = this.serve(to);
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return (server.address() as AddressInfo).port;
    };
    const local = this.ports.get(to) ?? listen();
    this.ports.set(to, local);
    return local;
  }

  /** As `tunnel`, but the path of a Unix socket that only this user can reach. */
  privateTunnel(address: string, port: number): Promise<string> {
    const to = `${address} ${port}`;
    const listen = async (): Promise<string> => {
      const path = await newPrivateSocket();
      await once(this.serve(to).listen(path), 'listening');
      return path;
    };
    const local = this.sockets.get(to) ?? listen();
    this.sockets.set(to, local);
    return local;
  }

  /** Starts the relay unless it runs. @throws Error with the reason. */
  start(): Promise<void> {
    return (this.starting ??= this.startRelay().catch((error: unknown) => {
      setTimeout(() => this.forget(), AGAIN_MS).unref();
      throw new Error(`no tunnel into ${this.place.id}: ${messageOf(error)}`, { cause: error });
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
    this.sockets.clear();
    for (const server of this.servers.splice(0)) server.close();
    for (const socket of [...this.waiting.keys(), ...this.open.values()]) socket.destroy();
    this.waiting.clear();
    await this.stop();
  }

  private serve(to: string): Server {
    const server = createServer({ noDelay: true }, (socket) => this.accept(socket, to)).unref();
    this.servers.push(server);
    return server;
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
    const { is } = await this.place.state();
    if (is === 'down') for (const socket of this.waiting.keys()) socket.destroy();
    if (is !== 'up') throw new Error(`its container is ${is}`);
    const relay = this.place.spawn(pythonCommand(RELAY, ...this.touches));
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
        .once('close', () => reject(new Error(extractReason(said) || CLIENT_ERROR.exec(said)?.[0] || 'it has ended')));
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
