import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import { PROCESS_MODELS, type ProcessName } from '../../cluster/components/process-models.js';
import type { StackNode } from '../../cluster/components/cluster.js';
import { runScript } from '../../infra/remote/remotes.js';
import { SIGKILLED } from './containers.js';
import type { FaultContext, Injection, Proof } from './fault.js';
import { insideNode } from './lapse.js';
import { NOTHING_TO_HIT } from './optional.js';
import { momentOfStamp } from './timing.js';
import { WHOLE_CONTAINER } from './kinds/process.js';

export type Signal = 'kill' | 'terminate' | 'stop';
const SIGNALS: Readonly<Record<Signal, string>> = { kill: 'KILL', terminate: 'TERM', stop: 'STOP' };

/**
 * Sends SIGKILL, SIGTERM or SIGSTOP to a process of a node, from a helper in its PID namespace. Then checks the state
 * of the process: a signal that hits nothing, or PID 1 of its own namespace, fails silently.
 */
export function signalProcess(node: StackNode, process: ProcessName, signal: Signal, context: FaultContext): Injection {
  const bootId = async (): Promise<string | undefined> => (await context.remoteOf(node.ref).state()).bootId;
  let stopped = { pid: '', bootId: undefined as string | undefined };
  const inject = async (wait = '') => {
    const script = runScript(context, node, 'processes', wait + signalScript(process, signal));
    const output = await script.catch((error: unknown) => endedWithContainer(error, signal));
    const [, pid = '', state = ''] = /^done [\d.]+ pid (\d+) (.*)$/m.exec(output) ?? [];
    if (signal === 'stop') stopped = { pid, bootId: await bootId() };
    return { ...(await momentOfStamp(output, 'done', node, context)), text: `${process} (pid ${pid}) is ${state}` };
  };
  if (signal !== 'stop') {
    // The helper takes up to seconds to start, so it is the one that waits.
    const injectAt = async (ms: number): Promise<Proof> => {
      const { offset } = await context.remoteOf(node.ref).clock();
      const epochUs = Math.round(1000 * (context.clock.toWall(ms) + offset));
      return inject(`while [ "\${EPOCHREALTIME/[.,]/}" -lt ${epochUs} ]; do sleep 0.02; done`);
    };
    return { node, undo: { undo: 'nothing', ref: node.ref, node: node.name }, inject, injectAt };
  }
  return {
    node,
    undo: { undo: 'continue-process', ref: node.ref, node: node.name, process },
    inject,
    again: onceThere(`${process} on ${node.name}`, inject, context),
    // A process that is gone was ended by its supervisor, a watchdog or PostgreSQL: that is their answer to the fault.
    lapse: insideNode(node, context, async () => {
      if (stopped.bootId !== (await bootId())) return null;
      const script = `if grep -qs '^State:.[RSD]' /proc/${stopped.pid}/status; then echo lapsed; fi`;
      const output = await runScript(context, node, 'processes', script);
      return /^lapsed$/m.test(output) ? `something else had continued ${process}` : null;
    }),
  };
}

/**
 * The output of a script that the kernel killed with its PID namespace, just after its signal: the process was what
 * kept the container running. @throws the error of any other failure.
 */
function endedWithContainer(error: unknown, signal: Signal): string {
  const sent = new RegExp(`exit code ${SIGKILLED}\\): sending ([\\d.]+ pid \\d+)$`).exec(messageOf(error))?.[1];
  if (sent === undefined || signal === 'stop') throw error;
  return `done ${sent} gone, and its container with it`;
}

/** Retries an injection in a container that was just started, until the process that it needs is there. */
export function onceThere(what: string, inject: () => Promise<Proof>, context: FaultContext): () => Promise<Proof> {
  const attempt = async () => ({ done: true as const, value: await inject() });
  return () =>
    waitFor(attempt, { what, timeoutMs: timeout('faultEffective') - 1000, intervalMs: 200, signal: context.signal });
}

function signalScript(process: ProcessName, signal: Signal): string {
  const { pgrep, isServedByChildren, forksAsInit } = PROCESS_MODELS[process];
  const isStop = signal === 'stop';
  // SIGTERM asks for a graceful end, which takes its time: an agent of Consul first tells the others that it leaves.
  const rounds = signal === 'terminate' ? 1000 : 100;
  const [expected, state] = isStop ? ['^State:.T', 'stopped (state T)'] : ['^State:.Z', 'dead'];
  const [which, pids] = isStop && isServedByChildren ? ['-n', `$(pgrep ${pgrep})`] : ['-o', '"$pid"'];
  return `
pid=$(pgrep ${which} ${pgrep}) || { echo "${NOTHING_TO_HIT} process ${process}" >&2; exit 1; }
${forksAsInit ? `if [ "$pid" = 1 ]; then pid=$(pgrep -o -P 1 ${pgrep} || echo 1); fi` : ''}
if [ "$pid" = 1 ]; then
  echo "${process} is the first process of its container, which ignores signals: ${WHOLE_CONTAINER}" >&2
  exit 1
fi
echo "sending $EPOCHREALTIME pid $pid"
kill -${SIGNALS[signal]} ${pids}
at=$EPOCHREALTIME
for round in $(seq ${rounds}); do
  if [ ! -e /proc/$pid ]; then ${isStop ? 'break' : 'echo "done $at pid $pid gone"; exit 0'}; fi
  if grep -q '${expected}' /proc/$pid/status; then echo "done $at pid $pid ${state}"; exit 0; fi
  sleep 0.01
done
grep '^State' /proc/$pid/status >&2
exit 1`;
}

/** Continues every stopped process of that name, if any, and proves that none is stopped any more. */
export function continueScript(process: ProcessName): string {
  const { pgrep } = PROCESS_MODELS[process];
  return `
for pid in $(pgrep ${pgrep} || true); do kill -CONT "$pid" || true; done
sleep 0.02
for pid in $(pgrep ${pgrep} || true); do
  if grep -q '^State:.T' /proc/$pid/status; then echo "pid $pid is still stopped" >&2; exit 1; fi
done`;
}

/** Prints the number of stopped processes of that name. */
export function countStoppedScript(process: ProcessName): string {
  const { pgrep } = PROCESS_MODELS[process];
  return `
count=0
for pid in $(pgrep ${pgrep} || true); do
  if grep -q '^State:.T' /proc/$pid/status; then count=$((count + 1)); fi
done
echo $count`;
}
