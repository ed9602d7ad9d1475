import { EnvironmentError, NotPossibleError } from '../../../core/errors.js';
import { wallMsOf } from '../../docker/container-log.js';
import type { LogLine, NodeState, Remote } from '../remote.js';
import { READ_COMMAND, throughShell } from '../shell.js';
import { follow } from './api.js';
import { spawnIn, type KubeRef } from './kubectl.js';
import { readPod, statusOf } from './pod.js';
import { extractReason } from '../../../core/command-failure.js';

/** kubectl ends with 0 or 1 also when it has lost its connection. So the command's own 0 and 1 travel as these. */
const [ZERO, ONE] = [250, 251];
const COMMAND = `${READ_COMMAND}; code=$?; exit $((code < 2 ? ${ZERO} + code : code))`;
/** Only root can become another user. Elsewhere the container's user is the only one. */
const AS_USER = '[ "$(id -u)" != 0 ] || set -- runuser -u "$0" -- "$@"; exec "$@"';

/** The API or a Service. */
const WITHOUT_POD: Remote = {
  exec: () => Promise.reject(new NotPossibleError('no command runs on the API or a Service')),
  state: () => Promise.resolve({ is: 'up' }),
  clock: () => Promise.resolve({ offset: 0, unc: 0 }),
};

/** A container of a pod, by the user's own kubectl. The name is followed: a pod that replaces it is the same node. */
export function kubeRemote(ref: KubeRef): Remote {
  if (ref.pod === undefined) return WITHOUT_POD;
  const { name, exec, clock } = throughShell({
    name: ref.pod,
    spawn: () => Promise.resolve(spawnIn(ref, ['sh', '-c', COMMAND])),
    ownError: /command terminated with exit code \d+\n/,
    exitCodeOf: (code, stderr, hasStarted) => {
      if (code !== null && code > 1 && hasStarted) return code === ZERO || code === ONE ? code - ZERO : code;
      const said = (hasStarted ? extractReason(stderr) : stderr.trim()) || 'the connection was lost';
      throw new EnvironmentError(`cannot run a command in ${ref.id}: ${said}`, { code: 'HOST_UNREACHABLE' });
    },
  });
  // Nothing ends a stream from a node that has died. The next container of that name does.
  let boot = { id: '', over: new AbortController() };
  const untilNextBoot = (signal: AbortSignal): AbortSignal => AbortSignal.any([signal, boot.over.signal]);
  return {
    name,
    exec: (argv, { user = 'root', signal, ...options } = {}) =>
      exec(user === 'root' ? argv : ['sh', '-c', AS_USER, user, ...argv], {
        ...options,
        signal: signal && untilNextBoot(signal),
      }),
    clock,
    state: async (): Promise<NodeState> => {
      const state = await stateOf(ref);
      if (state.bootId === undefined || state.bootId === boot.id) return state;
      if (boot.id !== '') boot.over.abort(new Error(`${ref.id} has restarted`));
      boot = { id: state.bootId, over: boot.id === '' ? boot.over : new AbortController() };
      return state;
    },
    logs: (sinceWallMs, signal) => logOf(ref, sinceWallMs, untilNextBoot(signal)),
  };
}

/** As the kubelet has last reported it. So the pods of a dead node are still up. */
export async function stateOf(ref: KubeRef): Promise<NodeState> {
  try {
    const pod = await readPod(ref);
    const { state, containerID: bootId = '' } = statusOf(pod, ref.container) ?? {};
    return state?.running ? { is: 'up', bootId, ...(pod?.status.podIP && { ip: pod.status.podIP }) } : { is: 'down' };
  } catch {
    return { is: 'unknown' };
  }
}

async function logOf(ref: KubeRef, sinceMs: number, signal: AbortSignal): Promise<AsyncIterable<LogLine>> {
  const since = new Date(sinceMs).toISOString().replace(/\.\d+/, '');
  const query = `container=${ref.container}&follow=true&timestamps=true&sinceTime=${since}`;
  const lines = await follow(ref.access, `pods/${ref.pod}/log?${query}`, signal);
  async function* read(): AsyncGenerator<LogLine> {
    for await (const line of lines) {
      const wallMs = wallMsOf(line);
      if (wallMs > sinceMs) yield { wallMs, text: line.slice(line.indexOf(' ') + 1) };
    }
  }
  return read();
}
