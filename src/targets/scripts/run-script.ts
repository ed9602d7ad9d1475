import { timeout } from '../../core/timeouts.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { Remotes } from '../../infra/remote/remotes.js';

/** Runs a script as root; returns what it printed. @throws Error with its last lines when it fails, and as `exec`. */
export async function runOnHost(
  { remoteOf }: Remotes,
  { ref }: { ref: NodeRef },
  script: string,
  timeoutMs = timeout('step'),
): Promise<string> {
  const { exitCode, stdout, stderr } = await remoteOf(ref).exec(['sh', '-ec', script], { timeoutMs });
  if (exitCode === 0) return stdout.trim();
  const said = `${stdout}\n${stderr}`
    .split('\n')
    .filter((line) => line !== '' && !/^(before|after|hit|proof) /.test(line));
  throw new Error(
    exitCode === null ? `no answer within ${timeoutMs} ms` : said.slice(-3).join('; ') || `exit code ${exitCode}`,
  );
}
