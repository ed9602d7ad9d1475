import { EnvironmentError, messageOf, NotPossibleError } from './errors.js';
import { nameWait, type Wait } from './open-waits.js';
import { timeout } from './timeouts.js';

/** Resolves after `ms`. Rejects with the signal's reason as soon as the signal is aborted. */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason as Error);
      return;
    }
    const onAbort = () => {
      clearTimeout(timer);
      reject(signal?.reason as Error);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    }, ms);
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

export interface WaitOptions {
  /** What is awaited, for the timeout message: "a leader in the DCS". */
  what: string;
  timeoutMs: number;
  intervalMs?: number;
  signal?: AbortSignal | undefined;
  /** Text appended to the timeout message, for example the last log lines. */
  onTimeout?: () => Promise<string> | string;
  /** Whether an error of the check decides the wait, once it has been repeated for 2 s. The wait then gives up. */
  isDeciding?: (error: unknown) => boolean;
  /** What the user can do after a timeout. */
  hint?: string;
}

/** Result of checking a condition: done with a value, or what the check saw instead. */
export type Seen<T> = { done: true; value: T } | { done: false; saw: string };

const REPEATED_MS = 2000;

/** A wait has given up. Its `cause` is the error that has decided it before its deadline, if one has. */
export class WaitTimeout extends EnvironmentError {
  constructor(
    message: string,
    /** What its last look found. */
    readonly saw: string,
    { hint, cause }: { hint?: string | undefined; cause?: unknown } = {},
  ) {
    super(message, { code: 'WAIT_TIMEOUT', hint, cause });
  }
}

/**
 * Polls `check` until it is done.
 * @throws EnvironmentError `WAIT_TIMEOUT` with the deadline and what was last seen. An error of `check` counts as
 *   "seen", except for a NotPossibleError, which no wait can change.
 */
export function waitFor<T>(check: () => Promise<Seen<T>> | Seen<T>, options: WaitOptions): Promise<T> {
  const wait: Wait = { what: options.what, timeoutMs: options.timeoutMs };
  return nameWait(wait, () => poll(check, options, wait));
}

async function poll<T>(check: () => Promise<Seen<T>> | Seen<T>, options: WaitOptions, wait: Wait): Promise<T> {
  const { what, timeoutMs, intervalMs = 100, signal } = options;
  const startedAt = performance.now();
  let saw = 'nothing';
  let deciding: { error: unknown; sinceMs: number } | undefined;
  for (;;) {
    signal?.throwIfAborted();
    try {
      const seen = await check();
      if (seen.done) return seen.value;
      saw = seen.saw;
      deciding = undefined;
    } catch (error) {
      if (error instanceof NotPossibleError) throw error;
      saw = messageOf(error);
      deciding = options.isDeciding?.(error) ? { error, sinceMs: deciding?.sinceMs ?? performance.now() } : undefined;
    }
    wait.saw = saw;
    if (deciding && performance.now() - deciding.sinceMs >= REPEATED_MS)
      throw new WaitTimeout(`gave up waiting for ${what}: ${saw}`, saw, { cause: deciding.error });
    if (performance.now() - startedAt >= timeoutMs) break;
    await sleep(intervalMs, signal);
  }
  const extra = (await options.onTimeout?.()) ?? '';
  const message = `waited ${(timeoutMs / 1000).toFixed(0)} s for ${what}, last saw: ${saw}`;
  throw new WaitTimeout(extra === '' ? message : `${message}\n${extra}`, saw, { hint: options.hint });
}

/**
 * Retries `attempt` for up to 10 s: on a busy machine a single slow answer means nothing.
 * @throws EnvironmentError `WAIT_TIMEOUT` with the last failure.
 */
export function retry<T>(what: string, attempt: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  const check = async () => ({ done: true as const, value: await attempt() });
  return waitFor(check, { what, timeoutMs: timeout('answer'), intervalMs: 200, signal });
}

/**
 * Waits for `work` until the deadline. `work` itself continues after the deadline unless it watches a signal.
 * @throws EnvironmentError `TIMEOUT` that names what did not finish.
 */
export async function within<T>(work: Promise<T>, what: string, timeoutMs: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const deadline = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(
      () => reject(new EnvironmentError(`${what} did not finish within ${timeoutMs} ms`, { code: 'TIMEOUT' })),
      timeoutMs,
    );
  });
  try {
    return await nameWait({ what, timeoutMs }, () => Promise.race([work, deadline]));
  } finally {
    clearTimeout(timer);
  }
}

/**
 * The first success among attempts under way.
 * @throws the error of the first attempt in the list when all fail.
 */
export function firstSuccess<T>(attempts: readonly Promise<T>[]): Promise<T> {
  return Promise.any(attempts).catch((error: unknown) => {
    throw error instanceof AggregateError && error.errors.length > 0 ? error.errors[0] : error;
  });
}
