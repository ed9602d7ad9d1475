import pg from 'pg';

/** An address at which an application would connect, with its login. */
export type Address = Pick<pg.ClientConfig, 'host' | 'port' | 'user' | 'password' | 'database'>;

/** A time without an acknowledged write, in ms since the epoch. */
export interface Gap {
  fromMs: number;
  toMs: number;
  /** No write had been acknowledged again when the prober stopped. */
  isOpen: boolean;
}

/** Commits a WAL record, so it fails on a replica and waits for a synchronous standby. It needs no table. */
const WRITE = "SELECT pg_logical_emit_message(true, 'prober', '')";
const WRITE_EVERY_MS = 100;
const CONNECT_EVERY_MS = 200;
const CONNECT_TIMEOUT_MS = 2000;
/** A commit that waits for a standby keeps its backend after we have left, so few may wait, and they wait long. */
const MOST_WAITING = 8;
const WRITE_TIMEOUT_MS = 10_000;
export const SHORTEST_GAP_MS = 700;

const readClock = (): number => Math.round(performance.timeOrigin + performance.now());

/** Writes ten times a second on one session. While that fails or waits, it tries new sessions at every address. */
export class Writer {
  private readonly acknowledged: number[] = [];
  private readonly clients = new Set<pg.Client>();
  private readonly startedMs = readClock();
  private readonly timers: NodeJS.Timeout[];
  private idle: pg.Client | undefined;
  private waiting = 0;
  private isStopped = false;

  constructor(private readonly addresses: readonly Address[]) {
    this.timers = [
      setInterval(() => this.writeOnIdleSession(), WRITE_EVERY_MS),
      setInterval(() => this.connectIfDown(), CONNECT_EVERY_MS),
    ];
  }

  /** Closes all sessions, and returns the gaps between the acknowledgements. */
  stop(): Gap[] {
    this.isStopped = true;
    for (const timer of this.timers) clearInterval(timer);
    for (const client of this.clients) this.close(client);
    const [first = this.startedMs, ...later] = this.acknowledged;
    return [...later, readClock()]
      .map((toMs, index) => ({ fromMs: later[index - 1] ?? first, toMs, isOpen: index === later.length }))
      .filter(({ fromMs, toMs }) => toMs - fromMs >= SHORTEST_GAP_MS);
  }

  private writeOnIdleSession(): void {
    const client = this.idle;
    this.idle = undefined;
    if (client) void this.write(client);
  }

  private connectIfDown(): void {
    const isDown = readClock() - (this.acknowledged.at(-1) ?? 0) > CONNECT_EVERY_MS;
    if (!isDown || this.waiting >= MOST_WAITING) return;
    for (const address of this.addresses) void this.connect(address);
  }

  private async connect(address: Address): Promise<void> {
    const timeouts = { connectionTimeoutMillis: CONNECT_TIMEOUT_MS, query_timeout: WRITE_TIMEOUT_MS };
    const client = new pg.Client({ ...address, ...timeouts, application_name: 'prober' });
    client.on('error', () => this.close(client));
    this.clients.add(client);
    try {
      await client.connect();
    } catch {
      this.close(client);
      return;
    }
    await this.write(client);
  }

  private async write(client: pg.Client): Promise<void> {
    this.waiting += 1;
    try {
      await client.query(WRITE);
      this.acknowledged.push(readClock());
      if (this.idle || this.isStopped) this.close(client);
      else this.idle = client;
    } catch {
      this.close(client);
    } finally {
      this.waiting -= 1;
    }
  }

  private close(client: pg.Client): void {
    if (!this.clients.delete(client)) return;
    // A polite goodbye would wait for a host that is gone.
    client.connection.stream.destroy();
  }
}
