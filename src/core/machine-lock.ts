import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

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
 * Acquires the lock `name` among the processes of this user on this machine; returns its release. The lock is a socket,
 * which the kernel closes when its owner dies. A waiter is connected to it and learns at once that it is free. Up to
 * `holders` processes hold the lock at a time.
 * @throws the signal's reason when it is aborted.
 */
export async function acquireLock(
  name: string,
  { onWait, signal, holders = 1 }: { onWait: () => void; signal?: AbortSignal; holders?: number },
): Promise<() => void> {
  const names = Array.from({ length: holders }, (_one, index) => (index ? `${name}-${index}` : name));
  for (let isFirst = true; ; isFirst = false) {
    const addresses = await Promise.all(names.map(findAddress));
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
    waiter.on('error', () => waiter.destroy()).on('close', () => waiters.delete(waiter));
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

/**
 * Linux's abstract sockets and the pipes of Windows vanish with their owner. Elsewhere a killed owner leaves a file.
 * Two waiters that both deleted it could both get the lock, so it stays, and all of them take the next number.
 */
async function findAddress(name: string): Promise<string> {
  // Not os.userInfo(): it throws for a uid without an account, as in `docker run --user`.
  const own = `patroni-chaos-${process.geteuid?.() ?? process.env['USERNAME']}-${name}`;
  if (process.platform === 'linux') return `\0${own}`;
  if (process.platform === 'win32') return `\\\\.\\pipe\\${own}`;
  // On macOS, the path of a socket has at most 103 bytes.
  const hash = createHash('sha256').update(own).digest('hex').slice(0, 12);
  for (let number = 0; ; number += 1) {
    const path = join(tmpdir(), `patroni-chaos-${hash}.${number}.lock`);
    if (!(await isAbandoned(path))) return path;
  }
}

/** Whether the file of a socket is there, and nothing listens at it. */
async function isAbandoned(path: string): Promise<boolean> {
  const socket = connect(path);
  try {
    await once(socket, 'connect');
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED';
  } finally {
    socket.destroy();
  }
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
