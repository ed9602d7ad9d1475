import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../core/paths.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import type { RunResult } from '../../judge/run-result.js';
import type { Lab } from '../../lab/lab.js';
import { usualPorts } from '../../user-compose/usual-ports.js';

const MAIN = join(packageRoot(), 'dist', 'cli', 'main.js');

/**
 * Shares no code with the harness: every 50 ms a new psql commits through the hosts' proxies in turn, and prints the
 * time of its success. It ends with its input.
 */
const CLIENT = `(cat >/dev/null; kill $$) <&0 &
while :; do for host in "$@"; do
  (timeout 1 psql -XAtqw -h "$host" -U postgres -c "SELECT pg_logical_emit_message(true, 'bench', '')" >/dev/null 2>&1 && date +%s%3N) &
  sleep 0.05
done; done`;

/** Drills a lab, and compares each outage with that of an independent client. Needs psql, and an engine on this machine. */
export async function compareDrills(scenarios: readonly string[]): Promise<string> {
  const cli = (...args: string[]) => execa('node', [MAIN, ...args], { reject: false });
  try {
    const lab = JSON.parse((await cli('lab', 'up', '--name', 'bench', '--json')).stdout) as Lab;
    const hosts = ['--ssh', lab.hosts.map(({ name }) => name).join(','), '--ssh-config', lab.sshConfig];
    return await withTemporaryFolder(async (out) => {
      const beganMs = performance.now();
      await cli('import', ...hosts, '-o', join(out, 'stack.yaml'));
      const lines = [`import --ssh: ${((performance.now() - beganMs) / 1000).toFixed(1)} s`];
      for (const scenario of scenarios) {
        const addresses = lab.hosts.map(({ address }) => address);
        const client = execa('bash', ['-c', CLIENT, 'bash', ...addresses], {
          env: { PGPASSFILE: lab.passwordFile, PGPORT: String((await usualPorts())('haproxy', 'readWrite')) },
          reject: false,
        });
        const run = await cli('run', scenario, ...hosts, '--allow-faults', lab.cluster, '--out', out, '--json').finally(
          () => client.stdin.end(),
        );
        const { verdict, timings } = JSON.parse(run.stdout) as RunResult;
        const times = (await client).stdout
          .split('\n')
          .map(Number)
          .toSorted((a, b) => a - b);
        const theirs = Math.max(...times.slice(1).map((time, index) => time - (times[index] ?? time)));
        lines.push(`${scenario} (${verdict}): drill ${timings.writeOutageMs?.toFixed(0)} ms, psql ${theirs} ms`);
      }
      return lines.join('\n');
    });
  } finally {
    await cli('lab', 'down', '--name', 'bench');
  }
}
