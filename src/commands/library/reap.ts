import { messageOf } from '../../core/errors.js';
import { isAlive } from '../../core/process-identity.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { healKeptStack } from '../../run/stack/attach-stack.js';
import { sweep } from '../../run/stack/prepare-engine.js';
import type { Remains } from './reaper.js';

/** The program of reaper.ts. It does at once what the next run would do, and writes the reports of the ended one. */
async function reap(pid: number, { isAttached, attachTo, directory }: Remains): Promise<void> {
  const look = (): Seen<null> =>
    isAlive({ pid, startTicks: 0 }) ? { done: false, saw: 'it runs' } : { done: true, value: null };
  await waitFor(look, { what: `the end of process ${pid}`, timeoutMs: timeout('answer') });
  const engine = await connectEngine();
  await (isAttached ? healKeptStack(engine, log, attachTo) : sweep(engine, log));
  if (directory === undefined) return;
  const { rewriteReports } = await import('../../run/output/rejudge.js');
  await rewriteReports(directory);
}

function log(line: string): void {
  process.stdout.write(`patroni-chaos: ${line}\n`);
}

// The terminal may be closed by now.
process.stdout.on('error', () => undefined);
const [pid, remains = '{}'] = process.argv.slice(2);
await reap(Number(pid), JSON.parse(remains) as Remains).catch((error: unknown) => {
  log(`could not clean up after the tests: ${messageOf(error)}. Run \`patroni-chaos heal\`.`);
});
