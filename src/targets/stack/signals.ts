import { signalProcess } from '../../scenario/faults/signal-process.js';
import type { EffectOf } from '../../scenario/faults/effect.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { FaultContext, Injection, Return } from '../../scenario/faults/fault.js';
import { POSTGRESQL_PROCESSES } from '../../cluster/components/patroni/processes.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { keepPatroniDown, keepProxyDown } from './keep-down.js';
import { setAside } from '../../scenario/faults/inject/missing-program.js';
import { patroniStatus } from '../../cluster/components/patroni/client.js';
import { PROCESS_MODELS, type ProcessName } from '../../cluster/components/process-models.js';
import { waitFor, type Seen } from '../../core/wait.js';
import { timeout } from '../../core/timeouts.js';
import { unitSchema, type Unit } from '../../cluster/topology/layout.js';
import { downtimeMs, LONGEST_RESTART_MS } from '../../cluster/topology/twin/unit.js';
import { execute } from '../../infra/remote/remote.js';
import { runScript } from '../../infra/remote/remotes.js';
import { findKey } from '../../core/node-names.js';

/** A supervisor restarts a program within this time. What takes longer is left to the wait for the recovery. */
const RESTART_MS = 3000;

/** The emulated watchdog leaves it for compose/images/patroni/unit. */
const BOOT_MARK = '/run/postgresql/booted';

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
  const unit = unitSchema.safeParse(valueAt(twin?.layout, ['nodes', findKey(node), 'unit'])).data;
  if (isEnded && supervisor && unit) {
    // The user's unit may leave it down.
    const undo = { undo: 'execute', ref: node.ref, node: node.name } as const;
    const injection = signalProcess(node, process, signal, context);
    const downMs = downtimeMs(unit);
    // After a reset while Patroni was down, this mark is left over, and would restart it whatever the unit says.
    const forgetBoot = () => execute(context.remoteOf(node.ref), ['rm', '-f', BOOT_MARK]);
    const { injectAt } = injection;
    return {
      ...injection,
      inject: () => forgetBoot().then(() => injection.inject()),
      ...(injectAt && { injectAt: (ms: number) => forgetBoot().then(() => injectAt(ms)) }),
      undo: { ...undo, command: supervisor.start, proof: 'the supervisor is set to restart Patroni' },
      ...(signal === 'kill' && downMs <= LONGEST_RESTART_MS && { beforeHeal: () => awaitRestart(node, unit, context) }),
    };
  }
  if (signal !== 'keep-down') return signalProcess(node, process, signal, context);
  if (process === 'postmaster') return keepPostgresDown(node, context);
  return process === 'patroni' ? keepPatroniDown(node, context) : keepProxyDown(node, process, context);
}

/** Waits until the unit has started a killed Patroni again, which the heal would otherwise do sooner. */
async function awaitRestart(node: StackNode, unit: Unit, { cluster, remoteOf, signal }: FaultContext): Promise<void> {
  const remote = remoteOf(node.ref);
  const look = async (): Promise<Seen<null>> => {
    const isUp = (await remote.state()).is === 'up';
    const pid = isUp ? (await execute(remote, cluster.topology.supervisor?.pid ?? [])).trim() : '';
    return pid === '-1' ? { done: false, saw: 'it is down' } : { done: true, value: null };
  };
  // systemd first ends what is left of the unit.
  const timeoutMs = downtimeMs(unit) + Math.min(unit.stopTimeoutMs ?? Infinity, timeout('gracefulStop')) + RESTART_MS;
  await waitFor(look, { what: `the restart of Patroni on ${node.name}`, timeoutMs, intervalMs: 1000, signal });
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

/**
 * Whether a program that a signal has ended is back. Only its supervisor starts it, and a user's may not. Patroni has to
 * answer, since its process also runs while it cannot reach its DCS.
 */
async function returnOf(node: StackNode, process: ProcessName, context: FaultContext): Promise<Return> {
  const name = PROCESS_MODELS[process].title ?? process;
  const look = async () => {
    if (process === 'patroni') await patroniStatus(node);
    else await runScript(context, node, 'processes', `pgrep ${PROCESS_MODELS[process].pgrep}`);
    return { done: true as const, value: true };
  };
  const isBack = await waitFor(look, { what: name, timeoutMs: RESTART_MS, intervalMs: 200 }).catch(() => false);
  const [yes, no] = process === 'patroni' ? ['answers again', 'does not answer'] : ['runs again', 'does not run'];
  return { isBack, text: `${name} ${isBack ? yes : no}` };
}
