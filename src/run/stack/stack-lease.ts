import { randomInt } from 'node:crypto';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { sleep } from '../../core/wait.js';
import { ownerState, parseRunLabel } from '../../infra/docker/labels.js';
import { locateKeptStack } from './kept-stack.js';

/** The labels of the runs that use a kept stack, or are about to. A killed run does not count. */
export function listStackUsers(stackId: string): string[] {
  const folder = locateKeptStack(stackId);
  return (existsSync(folder) ? readdirSync(folder) : []).filter((name) => {
    const owner = parseRunLabel(name);
    return owner !== null && ownerState(owner) !== 'dead';
  });
}

/**
 * Waits until the run with the label `user` is the only one on a kept stack, and returns the release. Each contender
 * writes its file before it looks for others, so two never both find none.
 * @throws the signal's reason, or EnvironmentError `STACK_IN_USE` at the deadline
 */
export async function leaseStack(
  stackId: string,
  user: string,
  { signal, log }: { signal: AbortSignal; log: (line: string) => void },
): Promise<() => void> {
  const folder = locateKeptStack(stackId);
  const release = (): void => rmSync(join(folder, user), { force: true });
  const deadlineMs = performance.now() + timeout('clusterSlot');
  for (let isFirst = true; ; isFirst = false) {
    if (!existsSync(folder)) throw new EnvironmentError('the running stack was removed', { code: 'NO_RUNNING_STACK' });
    writeFileSync(join(folder, user), '');
    const other = listStackUsers(stackId).find((label) => label !== user);
    if (other === undefined) return release;
    release();
    const holder = `process ${parseRunLabel(other)?.pid}`;
    if (isFirst) log(`waiting for the run of ${holder} to leave the running stack`);
    if (performance.now() > deadlineMs) {
      const hint = `If that run has ended, delete ${join(folder, other)}.`;
      throw new EnvironmentError(`the running stack is still used by ${holder}`, { code: 'STACK_IN_USE', hint });
    }
    // Two that have seen each other must not meet again.
    await sleep(randomInt(100, 300), signal);
  }
}
