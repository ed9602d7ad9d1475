import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import type { PublishedPort } from '../../cluster/components/cluster.js';
import { NotPossibleError } from '../../core/errors.js';
import { socketOptionsOf, type Endpoint } from '../../core/http.js';
import { formatEndpoint } from '../../core/route-endpoint.js';
import { sleep } from '../../core/wait.js';
import { isAnswering } from '../inspect/answer.js';
import type { Host } from '../inspect/connect.js';
import { newPrivateSocket } from '../../infra/remote/private-socket.js';

/** A session that has had no answer for this long is idle. */
const IDLE_MS = 300;
/** Between the ends of two sessions, so that the load always has others. */
const APART_MS = 100;

type Carrier = Pick<Host, 'name' | 'tunnel'>;

/** A host's tunnel to one address. */
interface Way {
  host: string;
  end: Endpoint;
}

const gateways = new Map<string, Gateway>();

/** The one gateway of this process through these hosts. */
export function gatewayThrough(hosts: readonly Host[]): Gateway {
  const key = JSON.stringify(hosts.map(({ ref }) => ref));
  const gateway = gateways.get(key) ?? new Gateway();
  gateways.set(key, gateway);
  return gateway;
}

/**
 * Private sockets of this machine that lead to addresses which only the hosts reach. An application is not on a host that a
 * fault hits, so the connections go through the first of the hosts that is not hit.
 */
export class Gateway {
  private readonly ports = new Map<string, { local: Promise<string>; ways: Way[] }>();
  private readonly sessions = new Set<{ host: string; client: Socket; server: Socket }>();
  /** Once for each fault. */
  private hit: string[] = [];

  /** Null if no host gets an answer from that address. */
  async open(to: Endpoint, hosts: readonly Carrier[]): Promise<PublishedPort | null> {
    const tried = hosts.map(async ({ name, tunnel }): Promise<Way[]> => {
      const { host, port } = await tunnel({ address: to.host, port: to.port });
      return (await isAnswering({ name: 'postmaster', ports: [{ host, port }] }))
        ? [{ host: name, end: { host, port } }]
        : [];
    });
    const ways = (await Promise.all(tried)).flat();
    if (ways.length === 0) return null;
    const key = formatEndpoint(to);
    const local = this.ports.get(key)?.local ?? this.listen(key);
    this.ports.set(key, { local, ways });
    return { host: await local, port: to.port, container: to.port };
  }

  /** Forgets the faults of a run. */
  reset(): void {
    this.hit = [];
  }

  /** Whether new connections go through that host. */
  isThrough(host: string): boolean {
    return [...this.ports.values()].some(({ ways }) => this.choose(ways)?.host === host);
  }

  /**
   * Takes the load off a host that a fault is about to hit. Returns what admits the host again.
   * @throws NotPossibleError if no other host is left.
   */
  async leave(host: string): Promise<() => void> {
    for (const [key, { ways }] of this.ports) {
      if (!this.choose(ways.filter((way) => way.host !== host)))
        throw new NotPossibleError(`the load reaches ${key} only through hosts that the faults hit`);
    }
    this.hit.push(host);
    for (const { client, server } of [...this.sessions].filter((one) => one.host === host)) {
      // Just after an answer, the session has no statement under way.
      await once(server, 'data', { signal: AbortSignal.timeout(IDLE_MS) }).catch(() => undefined);
      client.end();
      await sleep(APART_MS);
    }
    return () => {
      const at = this.hit.indexOf(host);
      if (at >= 0) this.hit.splice(at, 1);
    };
  }

  private choose(ways: readonly Way[]): Way | undefined {
    return ways.find(({ host }) => !this.hit.includes(host));
  }

  /** The socket lasts as long as the process, as the tunnels of ssh do. */
  private async listen(key: string): Promise<string> {
    const listener = createServer({ noDelay: true }, (client) => this.carry(client, key)).unref();
    const path = await newPrivateSocket();
    await once(listener.listen(path), 'listening');
    return path;
  }

  private carry(client: Socket, key: string): void {
    const way = this.choose(this.ports.get(key)?.ways ?? []);
    if (!way) return void client.destroy();
    const server = connect(socketOptionsOf(way.end));
    const session = { host: way.host, client, server };
    this.sessions.add(session);
    server.unref().on('error', () => client.destroy());
    client.unref().on('error', () => undefined);
    client.once('close', () => {
      server.destroy();
      this.sessions.delete(session);
    });
    client.pipe(server).pipe(client);
  }
}
