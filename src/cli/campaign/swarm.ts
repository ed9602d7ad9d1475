import { ExitCode, UsageError } from '../../core/errors.js';
import { connectEngine } from '../../infra/docker/engine.js';
import { startTrialSwarm } from '../../infra/setup/trial-swarm.js';
import { interruptible } from '../interrupt.js';
import type { CommandResult } from '../scenarios/list.js';

/**
 * Makes a Swarm of engines in containers on this machine. Prints the address of its manager, for DOCKER_HOST.
 * @throws UsageError for no node; EnvironmentError if an image or an engine is missing.
 */
export async function swarmCommand(nodes: number): Promise<CommandResult> {
  if (nodes === 0) throw new UsageError('expected at least 1 node, got 0', { code: 'NODES' });
  const notify = (text: string) => void process.stderr.write(`${text}\n`);
  const engine = await connectEngine();
  const address = await startTrialSwarm(engine, nodes, { log: notify, signal: interruptible(notify) });
  notify(`a Swarm of ${nodes} is up; \`patroni-chaos down\` removes it. Its manager, for DOCKER_HOST:`);
  return { exitCode: ExitCode.pass, stdout: `${address}\n` };
}
