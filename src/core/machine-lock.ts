import { once } from 'node:events';
import { createServer, connect, type Socket } from 'node:net';

/** Runs `work` while holding the lock `name`. One process of this user on this machine holds it at a time. */
export async function withLock<T>(name: string, onWait: () => void, work: () => Promise<T>): Promise<T> {
  const release = await acquireLock(name, { onWait });
  try {
    return await work();
  } finally {
    release();
  }
}

/**
 * Acquires the lock `name` among the processes of this user on this machine; returns its release. The lock is a socket
 * in Linux's abstract namespace: the kernel closes it when its owner dies, so it is never stale. A waiter is connected
 * to it and learns at once that it is free. Outside Linux there is no lock: set-up installs nothing there, and the
 * engine copes with two identical builds. Up to `holders` processes hold the lock at a time.
 * @throws the signal's reason when it is aborted.
 */
export async function acquireLock(
  name: string,
  { onWait, signal, holders = 1 }: { onWait: () => void; signal?: AbortSignal; holders?: number },
): Promise<() => void> {
  if (process.platform !== 'linux') return () => undefined;
  const addresses = Array.from({ length: holders }, (_one, index) => addressOf(index ? `${name}-${index}` : name));
  for (let isFirst = true; ; isFirst = false) {
    for (const address of addresses) {
      const release = await listenAt(address);
      if (release) return release;
    }
    if (isFirst) onWait();
    await untilOneIsFree(addresses, signal);
    signal?.throwIfAborted();
  }
}

/** Listens at the address; returns the release, or null when another process listens there. */
async function listenAt(address: string): Promise<(() => void) | null> {
  const waiters = new Set<Socket>();
  const server = createServer((waiter) => {
    waiters.add(waiter);
    waiter.on('error', () => waiter.destroy());
  });
  try {
    server.listen(address);
    await once(server, 'listening');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return null;
    throw error;
  }
  return () => {
    server.close();
    for (const waiter of waiters) waiter.destroy();
  };
}

function addressOf(name: string): string {
  // Not os.userInfo(): it throws for a uid without an account, as in `docker run --user`.
  return `\0patroni-chaos-${process.geteuid?.()}-${name}`;
}

/** Waits until one of the addresses is free, or the signal is aborted. */
function untilOneIsFree(addresses: readonly string[], signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const sockets = addresses.map((address) => connect(address));
    const settle = (): void => {
      signal?.removeEventListener('abort', settle);
      for (const socket of sockets) socket.destroy();
      resolve();
    };
    // Refused or reset means free as well.
    for (const socket of sockets) socket.on('error', settle).once('close', settle);
    signal?.addEventListener('abort', settle);
    if (signal?.aborted) settle();
  });
}
