import { inspect } from 'node:util';
import { EnvironmentError } from '../../core/errors.js';
import { sleep } from '../../core/wait.js';
import type { ClientStart } from '../../history/client.js';
import { clientWriteOf } from '../../scenario/clients/events.js';
import { LONGEST_TEXT, MOST_REQUESTS, type Request } from '../../scenario/clients/protocol.js';
import type { TimedRequest } from '../../verdict/measure/outage/find-outages.js';
import type { RunState } from '../run-state.js';
import type { ClientProgram, ProgramListener } from './program.js';

export interface CalledFunction extends Pick<ClientStart, 'isReadOnly' | 'usedDatabase'> {
  name: string;
  /** Gets the number of the call. */
  call: (id: number) => unknown;
  /** Calls a second. */
  rate: number;
  firstId: number;
}

/** At the end, calls under way get this long, so that the test can then count its rows and close its pool. */
const LAST_CALLS_MS = 2000;
const POLL_MS = 10;
const DEEPEST_CAUSE = 5;

/** A function of this process, which is called at a steady rate whether or not its earlier calls have settled. */
export class FunctionClient implements ClientProgram {
  /** When each call under way began, by its number. */
  private readonly pending = new Map<number, number>();
  private nextId: number;
  private timer: NodeJS.Timeout | undefined;
  private lastError = 'no call has failed';

  constructor(
    private readonly run: Pick<RunState, 'clock' | 'cleanup' | 'signal'>,
    private readonly called: CalledFunction,
    private readonly listener: ProgramListener,
  ) {
    this.nextId = called.firstId;
  }

  describeStart(): ReturnType<ClientProgram['describeStart']> {
    const { isReadOnly, usedDatabase } = this.called;
    return { isFunction: true, isReadOnly, usedDatabase };
  }

  describeEnd(): ReturnType<ClientProgram['describeEnd']> {
    return {};
  }

  start(): void {
    this.run.cleanup.add('the calls of a function', () => this.abandon());
    this.callAt(this.run.clock.now());
  }

  listUnanswered(): TimedRequest[] {
    return [...this.pending.values()].map((startMs) => ({ startMs, t: Infinity, outcome: 'unanswered' }));
  }

  giveUp(count: number, waited: string): void {
    this.fail(`had no ${count} successful calls in a row within ${waited}`);
  }

  explain(problem: string, lastLines: readonly string[]): Error {
    const message = [`the function ${this.called.name} ${problem}`, ...lastLines].join('\n  ');
    return new EnvironmentError(message, { code: 'CLIENT_FAILED' });
  }

  async stop(): Promise<void> {
    const { clock, signal } = this.run;
    clearTimeout(this.timer);
    const isAwaited = (startMs: number): boolean => clock.now() < startMs + LAST_CALLS_MS;
    while ([...this.pending.values()].some(isAwaited)) await sleep(POLL_MS, signal);
    this.abandon();
  }

  /** A late timer does not delay the further calls, and no burst makes up for a pause of the event loop. */
  private callAt(dueMs: number): void {
    const { clock } = this.run;
    const { rate, firstId } = this.called;
    if (this.nextId - firstId >= MOST_REQUESTS) {
      this.fail(`was called ${MOST_REQUESTS} times: lower its rate`);
      return;
    }
    this.timer = setTimeout(
      () => {
        const id = this.nextId++;
        void this.callOnce(id);
        this.callAt(Math.max(clock.now(), dueMs + 1000 / rate));
      },
      Math.max(0, dueMs - clock.now()),
    );
  }

  private async callOnce(id: number): Promise<void> {
    const { call } = this.called;
    this.pending.set(id, this.run.clock.now());
    let answer: Request['answer'];
    try {
      await call(id);
      answer = { type: 'ok', id };
    } catch (error) {
      const { code, message } = readThrown(error);
      this.lastError = message;
      answer = { type: 'error', id, code, message };
    }
    this.record(id, answer);
  }

  /** Does nothing for a call that was already recorded as unanswered. */
  private record(id: number, answer: Request['answer']): void {
    const startMs = this.pending.get(id);
    if (startMs === undefined) return;
    this.pending.delete(id);
    const request = { begin: { type: 'begin', id } as const, answer, startMs, endMs: this.run.clock.now() };
    this.listener.onWrite(clientWriteOf(request, this.called.name));
  }

  private abandon(): void {
    clearTimeout(this.timer);
    for (const id of this.pending.keys()) this.record(id, null);
  }

  private fail(problem: string): void {
    this.abandon();
    this.listener.onProblem(problem, [this.lastError]);
  }
}

/** Query builders and ORMs wrap the driver's error, so the code and the message are those of its deepest cause. */
function readThrown(thrown: unknown, depth = 0): { code: string | undefined; message: string } {
  const { code, message, cause } = Object(thrown) as Record<string, unknown>;
  const inner = cause instanceof Error && depth < DEEPEST_CAUSE ? readThrown(cause, depth + 1) : undefined;
  const ownCode = typeof code === 'string' ? code : undefined;
  const text = [inner?.message, message, ownCode, thrown].find((one) => typeof one === 'string' && one.trim() !== '');
  const whole = typeof text === 'string' ? text : inspect(thrown, { depth: 0 });
  return { code: inner?.code ?? ownCode, message: whole.trim().slice(0, LONGEST_TEXT) };
}
