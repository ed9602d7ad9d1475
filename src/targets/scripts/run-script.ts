import { timeout } from '../../core/timeouts.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { Remotes } from '../../infra/remote/remotes.js';
import { describeFailure } from '../../core/command-failure.js';

/** Runs a script as root; returns what it printed. @throws Error with the reason when it fails, and as `exec`. */
export async function runOnHost(
  { remoteOf }: Remotes,
  { ref }: { ref: NodeRef },
  script: string,
  timeoutMs = timeout('step'),
): Promise<string> {
  const result = await remoteOf(ref).exec(['sh', '-ec', script], { timeoutMs });
  if (result.exitCode === 0) return result.stdout.trim();
  throw new Error(result.exitCode === null ? `no answer within ${timeoutMs} ms` : describeFailure(result, [script]));
}
