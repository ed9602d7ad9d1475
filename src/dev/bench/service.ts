import { execa } from 'execa';
import getPort from 'get-port';
import { packageRoot } from '../../core/paths.js';
import { formatDuration } from '../../core/units.js';
import type { RunResult } from '../../verdict/explain/run-result.js';

const PROBE_MS = 50;

/** Compares a service's outage with what another prober sees, and the length of its run with one without it. */
export async function measureService(): Promise<string> {
  const plain = await runSwitchover([]);
  const port = await getPort();
  const url = `http://127.0.0.1:${port}/orders`;
  const successes: number[] = [];
  const probe = async (): Promise<void> => {
    const response = await fetch(url);
    await response.text();
    if (response.ok) successes.push(performance.now());
  };
  const prober = setInterval(() => void probe().catch(() => undefined), PROBE_MS);
  const options = ['--app', `PORT=${port} node scenarios/tests/support/shop.mjs`, '--url', url];
  const { result, ms } = await runSwitchover(options).finally(() => clearInterval(prober));
  const seenMs = Math.max(...successes.map((at, index) => at - (successes[index - 1] ?? at)));
  return [
    `The service's outage: ${formatDuration(result.clients?.[0]?.outageMs ?? 0)}; by the prober: ${formatDuration(seenMs)}`,
    `The run: ${formatDuration(ms)}; without the service: ${formatDuration(plain.ms)}`,
  ].join('\n');
}

async function runSwitchover(options: readonly string[]): Promise<{ result: RunResult; ms: number }> {
  const args = ['dist/cli/main.js', 'run', 'switchover', '--json', '--out', 'reports/bench', ...options];
  const { stdout, durationMs } = await execa('node', args, { cwd: packageRoot() });
  return { result: JSON.parse(stdout) as RunResult, ms: durationMs };
}
