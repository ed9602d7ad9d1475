import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot, scenariosDirectory } from '../../core/paths.js';

const CLI = join(packageRoot(), 'dist', 'cli', 'main.js');
/** `down` in this scope removes the engines of a benchmark, and no other stack that was kept. */
const SCOPE = { PATRONI_CHAOS_SCOPE: 'queue-bench' };

/** Starts a command of the compiled command line. */
export function startCli(args: readonly string[], environment: Readonly<Record<string, string>> = {}) {
  return execa('node', [CLI, ...args], { env: environment, reject: false });
}

/**
 * Makes a Swarm of engines on this machine for as long as `use` takes. `nodes` are their addresses, for DOCKER_HOST;
 * the first one manages it. After a Ctrl-C: `PATRONI_CHAOS_SCOPE=queue-bench npx patroni-chaos down`.
 */
export async function withTrialSwarm<T>(count: number, use: (nodes: readonly string[]) => Promise<T>): Promise<T> {
  const made = await startCli(['swarm', String(count)], SCOPE);
  if (made.exitCode !== 0) throw new Error(made.stderr);
  try {
    return await use(nodesOf(made.stdout.trim(), count));
  } finally {
    await startCli(['down'], SCOPE);
  }
}

/** The addresses of a trial Swarm's nodes, the manager first. The folder of its socket has those of the others. */
export function nodesOf(manager: string, count: number): string[] {
  return Array.from({ length: count }, (_none, index) => manager.replace(/node1(?=\.sock$)/, `node${index + 1}`));
}

/**
 * Writes a scenario of the catalogue to `folder`, with the smallest stack and load: two cores carry three of those, but
 * not three of the default. There the writes were down for 0.9 s longer.
 */
export async function smallScenario(
  name: string,
  folder: string,
  { writers, readers }: { writers: number; readers: number },
): Promise<string> {
  const text = await readFile(join(scenariosDirectory(), `${name}.yaml`), 'utf8');
  const load = `load: { writesPerSecond: 20, writers: ${writers}, readers: ${readers} }`;
  const file = join(folder, `${name}.yaml`);
  const small = text.replace(/^load:.*\n/m, '').replace('topology: haproxy', 'topology: minimal');
  await writeFile(file, `${small}${load}\n`);
  return file;
}
