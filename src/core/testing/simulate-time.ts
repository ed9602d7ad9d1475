import { onTestFinished, vi } from 'vitest';

/** Far below any deadline, since an answer on the loopback takes several turns of the event loop. */
const STEP_MS = 20;

/**
 * Puts the rest of a test on a clock that advances by one step in each turn of the event loop. Servers of this process
 * keep up with that on any machine. Child processes do not, so the clock stands while `isHeld`.
 */
export function simulateTime(isHeld: () => boolean = () => false): void {
  const ticker = setInterval(() => isHeld() || vi.advanceTimersByTime(STEP_MS), 1);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance', 'hrtime'] });
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => {
    const controller = new AbortController();
    setTimeout(
      () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
      ms,
    );
    return controller.signal;
  });
  onTestFinished(() => {
    timeout.mockRestore();
    vi.useRealTimers();
    clearInterval(ticker);
  });
}
