import { signalProcess } from '../../scenario/faults/signal-process.js';
import type { EffectOf } from '../../scenario/faults/effect.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { FaultContext, Injection } from '../../scenario/faults/fault.js';
import { POSTGRESQL_PROCESSES } from '../../cluster/components/patroni/processes.js';
import { returnOf } from './comes-back.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { keepPatroniDown, keepProxyDown } from './keep-down.js';
import { setAside } from '../../scenario/faults/inject/missing-program.js';

type Signalled = EffectOf<'signal'>;

/** A signal to a process in a container. */
export function signalInContainer(node: StackNode, step: Signalled, context: FaultContext): Injection {
  const injection = injectionOf(node, step, context);
  // PostgreSQL's processes come back if their cluster wants them, which the recovery shows.
  const isProgram = step.process !== 'postmaster' && !(step.process in POSTGRESQL_PROCESSES);
  if (step.signal === 'stop' || !isProgram) return injection;
  // A user's container may end with its program.
  const mayEnd = context.cluster.isUserProject && injection.undo.undo === 'nothing';
  const undo = mayEnd ? ({ undo: 'start-container', ref: node.ref, node: node.name } as const) : injection.undo;
  return { ...injection, undo, afterHeal: () => returnOf(node, step.process, context) };
}

function injectionOf(node: StackNode, { process, signal }: Signalled, context: FaultContext): Injection {
  const { twin, supervisor } = context.cluster.topology;
  const isEnded = process === 'patroni' && (signal === 'kill' || signal === 'terminate');
  if (isEnded && supervisor && valueAt(twin?.layout, ['nodes', node.name, 'unit'])) {
    // The user's unit may leave it down.
    const undo = { undo: 'execute', ref: node.ref, node: node.name } as const;
    const injection = signalProcess(node, process, signal, context);
    return {
      ...injection,
      undo: { ...undo, command: supervisor.start, proof: 'the supervisor is set to restart Patroni' },
    };
  }
  if (signal !== 'keep-down') return signalProcess(node, process, signal, context);
  if (process === 'postmaster') return keepPostgresDown(node, context);
  return process === 'patroni' ? keepPatroniDown(node, context) : keepProxyDown(node, process, context);
}

/** SIGKILL of PostgreSQL, which then cannot be started. Patroni goes on. */
function keepPostgresDown(node: StackNode, context: FaultContext): Injection {
  const missing = setAside(node, 'postgres', context);
  return {
    ...missing,
    inject: async () => {
      const { text } = await missing.inject();
      const proof = await signalProcess(node, 'postmaster', 'kill', context).inject();
      return { ...proof, text: `${proof.text}, and ${text}` };
    },
  };
}
