import { connect, type Socket } from 'node:net';
import type { Clock } from '../../core/clock.js';
import type { Endpoint } from '../../core/http.js';
import type { RecordEvent, UntimedConnect } from '../../history/events.js';
import { socketOptionsOf } from '../../core/http.js';

/** PostgreSQL and PgBouncer answer it before any login, so it takes no place in a pool and opens no session. */
const SSL_REQUEST = Buffer.from([0, 0, 0, 8, 4, 210, 22, 47]);
/** Those that wait at the same time. A proxy may keep each for good, and may have room for only 100. */
const MOST_WAITING = { ofOutage: 3, ofRun: 9 };
/** The pause before an attempt grows with the outage: an answer costs the server a process. */
const PAUSE_MS = { min: 200, max: 1000, share: 0.1 };

interface UntimedContext {
  clock: Pick<Clock, 'now'>;
  record: RecordEvent;
  /** Gets the connections of every port. */
  untimed?: UntimedConnections[] | undefined;
}

/**
 * Connects during outages like a client without a timeout. The load gives up and tries again, and so hides a
 * connection that is never answered.
 */
export class UntimedConnections {
  /** With the start of each. */
  private readonly waiting = new Map<Socket, number>();
  private outageMs: number | null = null;
  private begunMs = 0;

  constructor(
    private readonly endpoint: Endpoint,
    private readonly port: UntimedConnect['port'],
    private readonly context: UntimedContext,
  ) {
    context.untimed?.push(this);
  }

  /** When each of those began that still wait. */
  listWaiting(): number[] {
    return [...this.waiting.values()];
  }

  /** Called on every beat of the load. */
  tick(nowMs: number, isOutage: boolean): void {
    this.outageMs = isOutage ? (this.outageMs ?? nowMs) : null;
    const { outageMs, waiting } = this;
    if (outageMs === null) return;
    const pauseMs = Math.min(PAUSE_MS.max, Math.max(PAUSE_MS.min, PAUSE_MS.share * (nowMs - outageMs)));
    if (nowMs - Math.max(outageMs, this.begunMs) < pauseMs || waiting.size >= MOST_WAITING.ofRun) return;
    if ([...waiting.values()].filter((startMs) => startMs >= outageMs).length < MOST_WAITING.ofOutage) this.open(nowMs);
  }

  /** Records and closes those that still wait, at once. */
  stop(): void {
    for (const socket of this.waiting.keys()) this.end(socket, 'unanswered');
  }

  private open(nowMs: number): void {
    const socket = connect(socketOptionsOf(this.endpoint));
    this.begunMs = nowMs;
    this.waiting.set(socket, nowMs);
    socket.on('data', () => this.end(socket, 'ok'));
    for (const event of ['error', 'end']) socket.on(event, () => this.end(socket, 'failed'));
    socket.write(SSL_REQUEST);
  }

  private end(socket: Socket, outcome: UntimedConnect['outcome']): void {
    const startMs = this.waiting.get(socket);
    if (startMs === undefined) return;
    this.waiting.delete(socket);
    socket.destroy();
    const { clock, record } = this.context;
    record({ kind: 'untimed-connect', t: clock.now(), unc: 0, src: 'untimed', port: this.port, startMs, outcome });
  }
}
