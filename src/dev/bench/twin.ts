import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { packageRoot } from '../../core/paths.js';
import { withTemporaryFolder } from '../../core/temporary-folder.js';
import type { RunResult } from '../../judge/run-result.js';

/**
 * Neither the checks of the profile nor those that `import` assumes without a file. A run knows the sections of a stack
 * by these names.
 */
const HAPROXY = fileURLToPath(new URL('twin.haproxy.cfg', import.meta.url));
const CHECKS = readFileSync(HAPROXY, 'utf8');
const ORIGINAL = { topology: 'haproxy', profile: 'fast', settings: { loopWait: 2 }, haproxy: CHECKS };
/** Where HAProxy asks Patroni. */
const [, REST_PORT = ''] = /check port (\d+)/.exec(CHECKS) ?? [];

/** The write outage of `leader-kill` on a stack, and on the one that `import` makes from it while it runs. */
export async function measureTwin(): Promise<Record<'original' | 'twin', RunResult>> {
  return withTemporaryFolder(measureIn);
}

async function measureIn(folder: string): Promise<Record<'original' | 'twin', RunResult>> {
  const file = (name: string) => join(folder, name);
  await writeFile(file('original.yaml'), stringify(ORIGINAL));
  const up = JSON.parse(await chaos('up', '--stack', file('original.yaml'), '--json')) as Up;
  try {
    const rest = up.nodes.find(({ name }) => name === 'patroni1')?.ports[REST_PORT] ?? '';
    await chaos('import', `http://${rest}`, '--haproxy', HAPROXY, '--output', file('twin.yaml'));
  } finally {
    await chaos('down');
  }
  const leaderKill = async (stack: string) => {
    const options = ['--stack', file(stack), '--json', '--out', folder];
    return JSON.parse(await chaos('run', 'leader-kill', ...options)) as RunResult;
  };
  return { original: await leaderKill('original.yaml'), twin: await leaderKill('twin.yaml') };
}

interface Up {
  nodes: { name: string; ports: Partial<Record<string, string>> }[];
}

/** A command as users type it. Its scope keeps `down` away from stacks of theirs. */
async function chaos(...args: string[]): Promise<string> {
  const env = { PATRONI_CHAOS_SCOPE: `twin-${process.pid}` };
  const main = join(packageRoot(), 'dist', 'cli', 'main.js');
  const { stdout, stderr } = await execa('node', [main, ...args], { env, reject: false });
  if (stdout === '') throw new Error(`${args.join(' ')}: ${stderr}`);
  return stdout;
}
