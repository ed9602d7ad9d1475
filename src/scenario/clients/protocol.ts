import { z } from 'zod';
import type { ConnectAttempt } from '../../history/events.js';

/** What a client prints on its standard output, one JSON object a line (docs/reference/drivers.md). */
export const PROTOCOL_VERSION = 1;

/** A client in a tight loop must not fill the harness's memory. At the usual pace this lasts a day. */
export const MOST_REQUESTS = 500_000;
export const LONGEST_TEXT = 300;
/** Two readings of one kernel's CLOCK_MONOTONIC are closer than this. */
const ONE_CLOCK_MS = 5000;

/** Many languages print null for a value that is missing. */
const absent = <T extends z.ZodType>(schema: T) => schema.nullish().transform((value) => value ?? undefined);
const id = z.int().nonnegative();
const ns = absent(z.number().nonnegative());
const text = absent(z.string().transform((whole) => whole.trim().slice(0, LONGEST_TEXT)));

/** Unknown fields are ignored. `read`, `session`, `nth`, `openedNs` and `row` matter only for the load of a route. */
const lineSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('hello'), protocol: z.literal(PROTOCOL_VERSION), driver: text, ns }),
  z.object({ type: z.literal('begin'), id, ns, read: absent(z.boolean()), session: absent(id), nth: absent(id) }),
  z.object({
    type: z.literal('ok'),
    id,
    ns,
    localOnly: absent(z.boolean()),
    openedNs: ns,
    row: absent(z.array(z.unknown())),
  }),
  z.object({ type: z.literal('error'), id, ns, code: text, message: text, sent: absent(z.boolean()) }),
  z.object({ type: z.literal('connect'), id, ns, state: z.enum(['begin', 'ok', 'error']) }),
]);

type Line<Type = string> = Extract<z.infer<typeof lineSchema>, { type: Type }>;

type Sparse<One extends Line<'begin' | 'ok' | 'error'>> = Pick<One, 'type' | 'id'> & Partial<One>;

/** A request of a client, on the clock of the run. */
export interface Request {
  begin: Sparse<Line<'begin'>>;
  /** Null: none had come when the client ended. */
  answer: Sparse<Line<'ok'>> | Sparse<Line<'error'>> | null;
  startMs: number;
  endMs: number;
  /** When its session was open, if it was the first on it. */
  openedMs?: number | undefined;
}

export type Connect = Pick<ConnectAttempt, 'startMs' | 't' | 'outcome'>;

/** A line that breaks the protocol. */
export class ProtocolError extends Error {}

/** Reads the lines of one client. A line counts from its arrival, or from its `ns` if the client shares our clock. */
export class ProtocolReader {
  hello: Line<'hello'> | null = null;
  private sharesClock = false;
  private readonly seen = new Set<number>();
  private readonly open = new Map<number, Pick<Request, 'begin' | 'startMs'>>();
  /** The start of each attempt to connect that is under way. */
  private readonly connecting = new Map<number, number>();
  private connects = 0;

  /** `originNs`: CLOCK_MONOTONIC when the run began. */
  constructor(
    private readonly originNs: number,
    private readonly onConnect?: (attempt: Connect) => void,
  ) {}

  /** Returns the request that the line ends, if any. @throws ProtocolError */
  read(printed: string, arrivedMs: number): Request | null {
    if (printed.trim() === '') return null;
    const line = parse(printed);
    if (line.type === 'hello') {
      if (this.hello) throw new ProtocolError('expected one hello, got another');
      this.hello = line;
      this.sharesClock = line.ns !== undefined && Math.abs((line.ns - this.originNs) / 1e6 - arrivedMs) < ONE_CLOCK_MS;
      return null;
    }
    if (!this.hello) throw new ProtocolError(`expected hello first, got ${line.type}`);
    const atMs = Math.min(arrivedMs, this.timeOf(line.ns) ?? arrivedMs);
    if (line.type === 'connect') {
      this.readConnect(line, atMs);
      return null;
    }
    if (line.type === 'begin') {
      if (this.seen.has(line.id)) throw new ProtocolError(`expected a new id, got ${line.id} again`);
      if (this.seen.size >= MOST_REQUESTS) throw new ProtocolError(`expected at most ${MOST_REQUESTS} requests`);
      this.seen.add(line.id);
      this.open.set(line.id, { begin: line, startMs: atMs });
      return null;
    }
    const begun = this.open.get(line.id);
    if (!begun) throw new ProtocolError(`expected the id of a request under way, got ${line.id}`);
    this.open.delete(line.id);
    const openedMs = line.type === 'ok' ? this.timeOf(line.openedNs) : undefined;
    return { ...begun, answer: line, endMs: Math.max(begun.startMs, atMs), openedMs };
  }

  /** The requests that are still under way. */
  unanswered(endMs: number): Request[] {
    return [...this.open.values()].map((begun) => ({ ...begun, answer: null, endMs }));
  }

  /** The attempts to connect that are still under way. */
  unconnected(t: number): Connect[] {
    return [...this.connecting.values()].map((startMs) => ({ startMs, t, outcome: 'unanswered' }));
  }

  private readConnect({ id: number, state }: Line<'connect'>, t: number): void {
    const startMs = this.connecting.get(number);
    if (state === 'begin') {
      if (startMs !== undefined) throw new ProtocolError(`expected a new id, got ${number} again`);
      this.connects += 1;
      if (this.connects > MOST_REQUESTS)
        throw new ProtocolError(`expected at most ${MOST_REQUESTS} attempts to connect`);
      this.connecting.set(number, t);
      return;
    }
    if (startMs === undefined) throw new ProtocolError(`expected the id of an attempt under way, got ${number}`);
    this.connecting.delete(number);
    this.onConnect?.({ startMs, t: Math.max(startMs, t), outcome: state === 'ok' ? 'ok' : 'failed' });
  }

  private timeOf(ownNs: number | undefined): number | undefined {
    return this.sharesClock && ownNs !== undefined ? (ownNs - this.originNs) / 1e6 : undefined;
  }
}

function parse(printed: string): Line {
  let value: unknown;
  try {
    value = JSON.parse(printed.trim());
  } catch {
    throw new ProtocolError('expected JSON; logs belong on the standard error');
  }
  const result = lineSchema.safeParse(value);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  const [field = 'type'] = issue?.path ?? [];
  if (field === 'type') throw new ProtocolError('expected an object with the type hello, connect, begin, ok or error');
  throw new ProtocolError(`${String(field)}: ${issue?.message.replace(/^[^:]*: /, '')}`);
}
