import { join } from 'node:path';
import { execa } from 'execa';
import { EnvironmentError } from '../../../core/errors.js';
import { packageRoot } from '../../../core/paths.js';
import type { Cleanup } from '../../../core/cleanup.js';
import { timeout } from '../../../core/timeouts.js';
import type { QueueAddress } from './address.js';

const CLI = join(packageRoot(), 'dist', 'cli', 'main.js');
/** A worker that was killed earlier is not replaced: the next one would end in the same way. */
const SHORTEST_LIFE_MS = 60_000;

/** Workers on this machine, each a process of its own, as `worker` starts them elsewhere. */
export interface LocalWorkers {
  /** @throws EnvironmentError `WORKERS_GONE` with the last words of one, if none is left. */
  check: () => void;
  /** Ends one worker, which gives its round back, but never the last one. */
  retireOne: () => void;
}

/** `cleanup` ends them: each gives its round back and takes its stack down. */
export function startWorkers(
  { count, flags }: { count: number; flags: readonly string[] },
  { url, ownPassword }: QueueAddress,
  cleanup: Cleanup,
  notify: (text: string) => void,
): LocalWorkers {
  const gone: string[] = [];
  const unset = Object.keys(process.env).flatMap((name) => (name.startsWith('PG') ? [[name, ''] as const] : []));
  const env = ownPassword === undefined ? {} : { ...Object.fromEntries(unset), PGPASSWORD: ownPassword };
  const forceKillAfterDelay = 2 * timeout('tearDown');
  const workers = new Set<{ stop: () => void; ended: Promise<void> }>();
  const active = new Set<() => void>();
  let isOver = false;
  const start = () => {
    const startedMs = performance.now();
    // By the channel a worker announces its long waits, and learns that this process was killed.
    const options = { env, reject: false, stdout: 'ignore', ipc: true, forceKillAfterDelay } as const;
    const worker = execa('node', [CLI, 'worker', '--queue', url, ...flags], options);
    worker.nodeChildProcess.on('message', (line) => typeof line === 'string' && notify(line));
    const stop = (): void => void worker.kill('SIGTERM');
    active.add(stop);
    const ended = worker.then(({ exitCode, signal, stderr }) => {
      const isRetired = !active.delete(stop);
      if (isRetired) return;
      const last = stderr.split('\n').slice(-5).join('\n') || (signal ?? `exit code ${exitCode ?? 'none'}`);
      if (!isOver) notify(`a worker has ended: ${last}`);
      const wasKilled = signal !== undefined && performance.now() - startedMs > SHORTEST_LIFE_MS;
      if (wasKilled && !isOver) start();
      else gone.push(last);
    });
    workers.add({ stop, ended });
  };
  for (let started = 0; started < count; started += 1) start();
  cleanup.add('the workers of this machine', async () => {
    isOver = true;
    for (const { stop } of workers) stop();
    await Promise.all([...workers].map(({ ended }) => ended));
  });
  const check = () => {
    const [last] = gone;
    if (last === undefined || active.size > 0) return;
    throw new EnvironmentError(`all workers have ended: ${last}`, { code: 'WORKERS_GONE' });
  };
  const retireOne = (): void => {
    const [, stop] = active;
    if (!stop) return;
    active.delete(stop);
    stop();
    notify(`This machine is too busy for ${active.size + 1} clusters at a time, so it goes on with ${active.size}.`);
  };
  return { check, retireOne };
}
