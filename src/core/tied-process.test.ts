import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawn } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';

/** As ssh with a frozen connection in a tunnel, it ignores the end of its input. Its child stands for a jump. */
const STUBBORN = `#!/bin/sh
sleep 60 &
echo $$ $! >> "$PIDS"
echo "patroni-chaos-ready 0 boot"
wait`;

const urlOf = (path: string): string => new URL(`../infra/remote/${path}.ts`, import.meta.url).href;

const HARNESS = `
const { connectionTo } = await import('${urlOf('ssh/connection')}');
const { spawnKubectl } = await import('${urlOf('kube/kubectl')}');
const { once } = await import('node:events');
const { writeSync } = await import('node:fs');
const connection = connectionTo({ id: 'db1' });
await connection.login();
const children = [connection.spawn('true'), spawnKubectl({ namespace: 'staging', kubeconfig: '' }, ['exec'])];
await Promise.all(children.map(({ stdout }) => once(stdout, 'data')));
writeSync(1, 'ready');
process.stdin.once('data', () => process.exit());`;

/** A process that has ended may wait for init to collect it. */
function runs(pid: number): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

it.runIf(existsSync('/proc/self')).each(['exit', 'kill -9'])(
  'no ssh and no kubectl outlives the harness after %s',
  async (end) => {
    const folder = mkdtempSync(join(tmpdir(), 'tied-'));
    for (const name of ['ssh', 'kubectl']) writeFileSync(join(folder, name), STUBBORN, { mode: 0o755 });
    const env = {
      ...process.env,
      PATH: `${folder}:${process.env['PATH']}`,
      PIDS: join(folder, 'pids'),
      TMPDIR: folder,
    };
    const harness = spawn(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', HARNESS], { env });
    await once(harness.stdout, 'data');
    const pids = readFileSync(env.PIDS, 'utf8').trim().split(/\s+/).map(Number);
    onTestFinished(() => {
      for (const pid of pids.filter(runs)) process.kill(pid);
      rmSync(folder, { recursive: true });
    });
    expect(pids.filter(runs)).toHaveLength(6);
    if (end === 'exit') harness.stdin.write('\n');
    else harness.kill('SIGKILL');
    await once(harness, 'exit');
    await expect.poll(() => pids.filter(runs), { timeout: 5000 }).toEqual([]);
  },
  60_000,
);
