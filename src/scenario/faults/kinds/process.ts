import { z } from 'zod';
import { PROCESS_MODELS, PROCESS_NAMES, type ProcessName } from '../../../cluster/components/process-models.js';
import { oneOf } from '../../../core/nearest.js';
import { defineFault, type ParameterProblem, type TargetSituation } from '../define-fault.js';
import type { FailureMode, FailureSettings } from '../failure-mode.js';
import type { Signal } from '../signal-process.js';

const SIGNALS = ['kill', 'stop', 'terminate', 'keep-down'] as const;

interface Signalled {
  process: ProcessName;
  signal: (typeof SIGNALS)[number];
}

/** The names of the processes with that trait: "patroni, postmaster". */
const processesThat = (trait: 'isServedByChildren' | 'canBeKeptDown') =>
  PROCESS_NAMES.filter((name) => PROCESS_MODELS[name][trait]).join(', ');

const HAZARDS: Partial<Record<`${ProcessName} ${Signalled['signal']}`, string>> = {
  'patroni stop': 'patroni-freeze',
  'patroni keep-down': 'patroni-kill-stays-down',
  'patroni kill': 'dns-outage-patroni-restart',
  'postmaster stop': 'postmaster-freeze',
};

export const processFault = defineFault({
  name: 'process',
  description: 'Sends a signal to one process inside the target.',
  parameters: z.strictObject({
    process: z
      .enum(PROCESS_NAMES)
      .describe(
        'The process that gets the signal. If several processes have that name, only the oldest gets it. ' +
          `As an exception, the signal \`stop\` goes to all processes of ${processesThat('isServedByChildren')}. ` +
          '`postmaster` is the main process of PostgreSQL. `session` is a backend that serves one of the test ' +
          'sessions of patroni-chaos. `consul-agent` is the Consul agent on a Patroni node.',
      ),
    signal: z
      .enum(SIGNALS)
      .describe(
        '`kill` sends SIGKILL, and a supervisor restarts the process. `terminate` sends SIGTERM. `stop` sends SIGSTOP, ' +
          'and the process is resumed when the fault is healed. `keep-down` sends SIGKILL, and prevents a restart ' +
          `until the fault is healed. \`keep-down\` works only for ${processesThat('canBeKeptDown')}.`,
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
    killsOnce: step.signal === 'kill' ? step.process : undefined,
    keepsDown: step.signal === 'keep-down' ? step.process : undefined,
    hazard: HAZARDS[`${step.process} ${step.signal}`],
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
  effect: (step) => ({ kind: 'signal', ...step }),
});

function failureModeOf({ process, signal }: Signalled, { primaryStartTimeoutMs }: FailureSettings): FailureMode | null {
  if (process === 'patroni') {
    return ({ stop: 'frozen', 'keep-down': 'orphaned', terminate: 'graceful', kill: null } as const)[signal];
  }
  if (process !== 'postmaster' || (signal !== 'kill' && signal !== 'keep-down')) return null;
  if (primaryStartTimeoutMs === 0) return 'crash-failover';
  return signal === 'kill' ? 'crash-in-place' : 'crash-unstartable';
}

/** What to do about a process that no signal reaches. */
export const WHOLE_CONTAINER = 'the faults kill, stop and pause hit the whole container';

/**
 * Whether a signal would go to the first process of a container, which the kernel spares from SIGKILL and SIGSTOP that
 * come from inside. In our images that is each program without a supervisor. Only the injection can tell in a project
 * that is not ours, and where one topology has the program both with a supervisor and without.
 */
function hitsFirstProcess(
  process: ProcessName,
  signal: Signal | 'keep-down',
  { supervisor, proxySupervisor = {} }: TargetSituation['topology'],
): boolean {
  const { roles, isServedByChildren } = PROCESS_MODELS[process];
  if (!supervisor || (signal === 'stop' && isServedByChildren)) return false;
  return !roles.includes('patroni') && !(process in proxySupervisor);
}
