import type { Clock } from '../../core/clock.js';
import type { Open } from './operations.js';

/** Opens a session, and notes when the host was asked and when it began to answer. */
export function timed(clock: Clock, open: Open): Open {
  return async (signal, progress) => {
    let [firstByteMs, askedMs]: (number | undefined)[] = [];
    const firstByte = (host?: string) => {
      firstByteMs = clock.now();
      progress.firstByte(host);
    };
    const trying = () => (askedMs = clock.now());
    const session = await open(signal, { firstByte, trying });
    session.firstByteMs = firstByteMs;
    session.askedMs = askedMs;
    return session;
  };
}
