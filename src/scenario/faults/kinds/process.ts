import { z } from 'zod';
import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { POSTGRESQL_PROCESSES } from '../../../cluster/components/patroni/processes.js';
import { PROCESS_MODELS, PROCESS_NAMES, type ProcessName } from '../../../cluster/components/process-models.js';
import { oneOf } from '../../../core/nearest.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import type { FaultHazards } from '../hazards.js';
import { defineFault, type ParameterProblem } from '../define-fault.js';
import type { FailureMode, FailureSettings } from '../failure-mode.js';
import type { FaultContext, Injection } from '../fault.js';
import { returnOf } from '../comes-back.js';
import { keepPatroniDown, keepProxyDown } from '../keep-down.js';
import { setAside } from '../set-aside.js';
import { hitsFirstProcess, signalProcess, WHOLE_CONTAINER } from '../signal-process.js';
import type { RunningProgram } from '../../../cluster/components/host.js';
import { drillOf, notOnHosts, type HostAction } from '../on-host/action.js';
import { crashPostgres, endProgram, freezeProgram, keepProgramDown } from '../on-host/programs.js';
import { endPatroni, freezeBy, killBy, notOnPods, patroniIn } from '../on-pod/action.js';

const SIGNALS = ['kill', 'stop', 'terminate', 'keep-down'] as const;

interface Signalled {
  process: ProcessName;
  signal: (typeof SIGNALS)[number];
}

/** The names of the processes with that trait: "patroni, postmaster". */
const processesThat = (trait: 'isServedByChildren' | 'canBeKeptDown') =>
  PROCESS_NAMES.filter((name) => PROCESS_MODELS[name][trait]).join(', ');

const HAZARDS: Partial<Record<`${ProcessName} ${Signalled['signal']}`, FaultHazards>> = {
  'patroni stop': { stale: 'patroni-freeze' },
  'patroni keep-down': { stale: 'patroni-kill-stays-down' },
  'patroni kill': { stale: 'dns-outage-patroni-restart' },
  'postmaster stop': { stale: 'postmaster-freeze', stall: 'postmaster-freeze' },
};

export const processFault = defineFault({
  name: 'process',
  description: 'A signal to a process inside the target.',
  parameters: z.strictObject({
    process: z
      .enum(PROCESS_NAMES)
      .describe(
        `The signal goes to the oldest process of that name; for ${processesThat('isServedByChildren')}, stop goes to all of them. ` +
          'postmaster is the main process of PostgreSQL, session serves the load, and consul-agent runs beside Patroni.',
      ),
    signal: z
      .enum(SIGNALS)
      .describe(
        'kill: SIGKILL; its supervisor restarts it. terminate: SIGTERM. stop: SIGSTOP, continued by the heal. ' +
          `keep-down (${processesThat('canBeKeptDown')}): SIGKILL, and it is not started before the heal.`,
      ),
  }),
  targets: 'any',
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'heal',
  breaks: 'target',
  variants: [
    ...SIGNALS.map((signal) => ({ with: { process: 'patroni' as const, signal } })),
    { with: { process: 'postmaster', signal: 'kill' } },
    { with: { process: 'postmaster', signal: 'stop' } },
    { with: { process: 'checkpointer', signal: 'kill' } },
    { with: { process: 'walsender', signal: 'terminate' }, on: 'leader' },
    { with: { process: 'walreceiver', signal: 'stop' }, on: 'replica' },
  ],
  traits: (step) => ({
    container: 'runs',
    // The server still answers if Patroni, another PostgreSQL process or one backend is hit.
    nodeSilent: step.process === 'postmaster',
    ...(PROCESS_MODELS[step.process].isServer ? { stopsService: true as const } : {}),
    silencesReceiver: step.process === 'walreceiver' && step.signal === 'stop',
    takesNodeAway: false,
    canMoveLeader: true,
    healable: true,
    undoneInRunningNode: step.signal === 'keep-down',
    stackable: false,
    exclusiveKey: step.process,
    answer: null,
    killsPatroni: step.process === 'patroni' && (step.signal === 'kill' || step.signal === 'keep-down'),
    hazards: HAZARDS[`${step.process} ${step.signal}`] ?? {},
    failureMode: (settings) => failureModeOf(step, settings),
  }),
  problems: ({ process, signal, target }, { role, topology }) => {
    const problems: ParameterProblem[] = [];
    const { roles, canBeKeptDown, waitsForClients } = PROCESS_MODELS[process];
    if (signal === 'keep-down' && !canBeKeptDown) {
      const why = `since only ${processesThat('canBeKeptDown')} can be kept down`;
      const message = `expected kill, terminate or stop for ${process}, ${why}, got keep-down`;
      problems.push({ key: 'signal', message });
    }
    if (signal === 'terminate' && waitsForClients) {
      const why = 'since on SIGTERM it waits until its last client has left';
      problems.push({ key: 'signal', message: `expected kill or stop for ${process}, ${why}, got terminate` });
    }
    if (role && !roles.includes(role)) {
      const runs = PROCESS_NAMES.filter((candidate) => PROCESS_MODELS[candidate].roles.includes(role));
      problems.push({
        key: 'process',
        message: `expected a process that ${target} runs (${oneOf(runs)}), got ${process}`,
      });
    } else if (role && hitsFirstProcess(process, signal, topology)) {
      const why = `the first one of a container ignores signals; ${WHOLE_CONTAINER}`;
      problems.push({ key: 'process', message: `expected a process with a supervisor, got ${process}: ${why}` });
    }
    return problems;
  },
  onHost: (node, step, { cluster }) => {
    const { process, signal } = step;
    const name = process === 'postmaster' ? 'patroni' : process;
    const running = [node.program, ...(drillOf(node, cluster)?.host.programs ?? [])];
    const program = running.find((one) => one?.name === name);
    if (!cluster.drill && (!program?.unit || process === 'postmaster')) return null;
    if (!program) throw notOnHosts(`no signal goes to ${process} there`);
    if (program.virtualIps) throw notOnHosts(`a signal to ${process} could leave its virtual IP on two hosts`);
    if (process !== 'postmaster') return signalProgram(program, signal);
    if (signal === 'keep-down') throw notOnHosts('keeping PostgreSQL down would change its files');
    return signal === 'stop' ? freezeProgram(program, 'postmaster') : crashPostgres(program);
  },
  onPod: (node, { process, signal }, scene) => {
    const patroni = patroniIn(node);
    if (process !== 'patroni' && process !== 'postmaster') throw notOnPods(`no signal goes to ${process} there`);
    if (signal === 'keep-down') throw notOnPods('nothing keeps a process down in a pod');
    if (process === 'patroni' && patroni.isInit && signal !== 'terminate')
      throw notOnPods(`Patroni is PID 1 in ${node.name}, and so ignores that signal`);
    if (scene.pods.obstacles.signal !== undefined) throw notOnPods(scene.pods.obstacles.signal);
    if (signal === 'stop') return freezeBy(freezeProgram(patroni, process === 'patroni' ? 'itself' : process), process);
    if (process === 'postmaster') return killBy(crashPostgres(patroni).inject, process);
    return endPatroni(node, signal === 'kill' ? 'KILL' : 'TERM', scene);
  },
  prepare: (nodes, step, context) => nodes.map((node) => prepareOne(node, step, context)),
});

function prepareOne(node: StackNode, step: Signalled, context: FaultContext): Injection {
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
    return { ...injection, undo: { ...undo, command: supervisor.start, proof: 'Patroni is wanted up again' } };
  }
  if (signal !== 'keep-down') return signalProcess(node, process, signal, context);
  if (process === 'postmaster') return keepPostgresDown(node, context);
  return process === 'patroni' ? keepPatroniDown(node, context) : keepProxyDown(node, process, context);
}

function signalProgram(program: RunningProgram, signal: Signalled['signal']): HostAction {
  if (signal === 'stop') return freezeProgram(program);
  return signal === 'keep-down' ? keepProgramDown(program) : endProgram(program, signal === 'kill' ? 'KILL' : 'TERM');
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

function failureModeOf({ process, signal }: Signalled, { primaryStartTimeoutMs }: FailureSettings): FailureMode | null {
  if (process === 'patroni') {
    return ({ stop: 'frozen', 'keep-down': 'orphaned', terminate: 'graceful', kill: null } as const)[signal];
  }
  if (process !== 'postmaster' || (signal !== 'kill' && signal !== 'keep-down')) return null;
  if (primaryStartTimeoutMs === 0) return 'crash-failover';
  return signal === 'kill' ? 'crash-in-place' : 'crash-unstartable';
}
