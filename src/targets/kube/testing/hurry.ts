import { onTestFinished, vi } from 'vitest';

/** Lets the deadline of a wait pass after its first look, without shortening that look. */
export function hurry(): void {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1e6));
  onTestFinished(() => clock.mockRestore());
}
