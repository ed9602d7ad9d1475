import type { StackNode } from '../../cluster/components/cluster.js';
import { ENDED_WITH_IT } from '../../scenario/faults/proofs.js';
import { timeout } from '../../core/timeouts.js';
import { sleep, waitFor, type Seen } from '../../core/wait.js';
import { RENEW_EVERY_MS, UNDONE_BY_GUARD } from '../scripts/guard.js';
import { ask } from '../../infra/remote/kube/api.js';
import { type KubeRef, kubeRefOf } from '../../infra/remote/kube/kubectl.js';
import { readPod, seeRunning, statusOf, type Pod } from '../../infra/remote/kube/pod.js';
import { execute } from '../../infra/remote/remote.js';
import type { FaultContext, Injection, Proof } from '../../scenario/faults/fault.js';
import { powerOff } from '../scripts/power-switch.js';
import { runOnHost } from '../scripts/run-script.js';
import { momentBetweenStamps, timed } from '../../scenario/faults/timing.js';
import { answers, awaitAnswer, type AwaitPod } from './await-pod.js';
import { notOnPods, replaces, type PodAction } from './action.js';
import { awaitProgram } from './answer.js';
import { whyNotEvicted, whyNotReplaced } from './replacement.js';
import { guardedIn, guardFolder, reachCommand, removalRequest, toolsContainer, toolsRequest } from './requests.js';
import { outlastLease, proofIn, runLapse } from '../scripts/inject.js';
import type { UndoTarget } from '../../scenario/faults/undo/define-undo.js';
import type { ReleasePod } from './release-pod.js';
import { extractReason } from '../../core/command-failure.js';

type PodNode = StackNode & { ref: KubeRef };
type PodInjection = Injection<UndoTarget & (AwaitPod | ReleasePod)>;
type Places = Parameters<typeof reachCommand>[0];

/** A node of the lab that has not answered in this time is off. */
const LAB_SILENT_MS = 2000;

/**
 * The injection that does an action to a node on Kubernetes. `tag` is unique.
 * @throws NotPossibleError if the pod, as it is now, must not be replaced.
 */
export async function injectionOnPod(
  node: StackNode,
  action: PodAction,
  tag: string,
  context: FaultContext,
): Promise<PodInjection> {
  const asked = { ref: node.ref, program: 'program' in action ? action.program : undefined };
  return {
    ...(await injectionBy(node, action, tag, context)),
    afterHeal: async (patienceMs) => ({ isBack: true, text: await awaitProgram(context, asked, patienceMs) }),
  };
}

async function injectionBy(
  node: StackNode,
  action: PodAction,
  tag: string,
  context: FaultContext,
): Promise<PodInjection> {
  const ref = kubeRefOf(node.ref);
  const own = { ...node, ref };
  const undo = { undo: 'await-pod', ref, node: node.name } as const;
  const slowMs = timeout('hostBoot');
  const pod = ref.pod === undefined ? undefined : await readPod(ref);
  if (pod && replaces(action, node)) await requireReplaceable(ref, pod, action);
  if (action.by === 'lab') {
    const lapse = async (): Promise<string | null> =>
      (await answers(context, ref, LAB_SILENT_MS)) ? `something else had started ${node.name}` : null;
    return {
      node,
      slowMs,
      undo: { ...undo, powerOn: action.on },
      lapse,
      inject: () => switchOff(own, action, context),
    };
  }
  if (!pod) throw new Error(`there is no pod ${ref.id}`);
  if (action.by === 'kill') {
    const inject = async (): Promise<Proof> => {
      const proof = await kill(own, pod, action.script, context);
      // A Patroni without a supervisor is killed only where its container ends with it.
      return action.program === 'patroni' ? { ...proof, text: `${proof.text}; ${ENDED_WITH_IT}` } : proof;
    };
    return { node, slowMs, undo: { ...undo, program: action.program }, inject };
  }
  if ('scripts' in action) return guardedInjection(node, { ref, pod }, action, tag, context);
  const graceMs = 1000 * pod.spec.terminationGracePeriodSeconds;
  return { node, slowMs: slowMs + graceMs, undo, inject: () => remove(own, pod, action.by, context) };
}

/** Roles move, and a StatefulSet or a budget can change after the plan was made. */
async function requireReplaceable({ access }: KubeRef, pod: Pod, { by }: PodAction): Promise<void> {
  const obstacle =
    (await whyNotReplaced(access, pod)) ?? (by === 'eviction' ? await whyNotEvicted(access, pod) : undefined);
  if (obstacle !== undefined) throw notOnPods(obstacle);
}

function until(
  what: string,
  isDone: () => Promise<true | string>,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<null> {
  const look = async (): Promise<Seen<null>> => {
    const saw = await isDone();
    return saw === true ? { done: true, value: null } : { done: false, saw };
  };
  return waitFor(look, { what, timeoutMs, intervalMs: 200, signal });
}

/** In force from the request on. An eviction stands for a restart, so it lasts until the next pod runs. */
async function remove(node: PodNode, pod: Pod, by: 'deletion' | 'eviction', context: FaultContext): Promise<Proof> {
  const { ref, name } = node;
  const { clock, signal } = context;
  const graceS = pod.spec.terminationGracePeriodSeconds;
  const { atMs, uncertaintyMs } = await timed(clock, () => ask(ref.access, removalRequest(by, name, pod.metadata.uid)));
  const hasEnded = async (): Promise<true | string> => {
    const now = await readPod(ref);
    return now?.metadata.uid !== pod.metadata.uid || !statusOf(now, ref.container)?.state.running || 'it still runs';
  };
  await until(`the end of ${name}`, hasEnded, 1000 * graceS + timeout('tearDown'), signal);
  const seconds = (clock.now() - atMs) / 1000;
  const how = seconds >= graceS ? `killed after ${graceS}s: it did not stop in time` : 'stopped gracefully';
  const text = `${how}; the ${by} of its pod ended it after ${seconds.toFixed(1)} s`;
  if (by === 'eviction') await awaitAnswer(context, ref, signal);
  return { atMs, uncertaintyMs, text };
}

/** Where Patroni is the main process of its container, the script ends with it. */
async function kill(node: PodNode, pod: Pod, script: string, context: FaultContext): Promise<Proof> {
  const remote = context.remoteOf(node.ref);
  const bootId = statusOf(pod, node.ref.container)?.containerID;
  let output = '';
  const onOutput = (text: string): void => void (output += text);
  const ran = await timed(context.clock, () =>
    remote.exec(['sh', '-ec', script], { onOutput, timeoutMs: timeout('gracefulStop') }).catch(() => undefined),
  );
  if (ran.value?.exitCode === 0) return proofIn(output, node, context);
  const reason = extractReason(output, [script]);
  if (!/^before /m.test(output)) throw new Error(reason || 'its script did not start');
  const hasEnded = async (): Promise<true | string> => {
    const now = await remote.state();
    return (now.is !== 'unknown' && now.bootId !== bootId) || reason || 'it still runs';
  };
  await until('the end of the process or its container', hasEnded, timeout('answer'), context.signal);
  const { atMs, uncertaintyMs } = /^after /m.test(output) ? await momentBetweenStamps(output, node, context) : ran;
  return { atMs, uncertaintyMs, text: 'it is gone, and its container with it' };
}

async function switchOff(node: PodNode, action: PodAction & { by: 'lab' }, context: FaultContext): Promise<Proof> {
  const { atMs, uncertaintyMs } = await timed(context.clock, () => powerOff(action));
  const isSilent = async (): Promise<true | string> =>
    !(await answers(context, node.ref, LAB_SILENT_MS)) || 'it still answers';
  await until(`the end of ${node.name}`, isSilent, timeout('answer'), context.signal);
  return { atMs, uncertaintyMs, text: action.proof };
}

function guardedInjection(
  node: StackNode,
  { ref, pod }: { ref: KubeRef; pod: Pod },
  action: Extract<PodAction, { scripts: unknown }>,
  tag: string,
  context: FaultContext,
): PodInjection {
  const { inject, renew, release, lapse = '' } = guardedIn(action.scripts, tag);
  const container = action.by === 'rules' ? toolsContainer(tag) : (ref.container ?? '');
  const where = { ref: { ...ref, container } };
  const over = new AbortController();
  let renewing = Promise.resolve();
  const keepLease = async (): Promise<void> => {
    while (
      await sleep(RENEW_EVERY_MS, over.signal).then(
        () => true,
        () => false,
      )
    ) {
      // A pod that has replaced it has no fault. If the lease runs out, the heal says so.
      const now = await readPod(ref).catch(() => undefined);
      if (now?.metadata.uid === pod.metadata.uid)
        await runOnHost(context, where, renew, timeout('answer')).catch(() => undefined);
    }
  };
  const expired = `${guardFolder(tag)}.expired`;
  const program = 'program' in action ? action.program : undefined;
  let proof: Proof | undefined;
  let injected = '';
  const cut = async (places: Places): Promise<Proof> => {
    const output = runOnHost(context, where, inject);
    const hasEnded = Promise.allSettled([output]);
    // The script waits for a stopped packet. Between two idle pods, only our own attempts make one.
    while (!(await Promise.race([hasEnded, sleep(1500)]))) await reachedAmong(ref, places, context);
    const proven = await proofIn(await output, node, context);
    const reached = await reachedAmong(ref, places, context);
    // A network plugin may change an address before the pod's own rules see it.
    if (reached.length > 0) throw new Error(`it still reaches ${reached.join(', ')}`);
    return { ...proven, startsHold: true };
  };
  return {
    node,
    slowMs: timeout('gracefulStop'),
    undo: { undo: 'release-pod', ref, node: node.name, uid: pod.metadata.uid, container, release, expired, program },
    inject: async () => {
      if (action.by === 'rules') await startTools(where.ref, action.image, tag, context.signal);
      renewing = keepLease();
      if (action.by === 'rules') return cut(action.cutFrom);
      if (action.by === 'freeze') return proofIn((injected = await runOnHost(context, where, inject)), node, context);
      return (proof = await kill({ ...node, ref }, pod, inject, context));
    },
    lapse: async () => {
      const now = await readPod(ref);
      const [before, status] = [pod, now].map((one) => one && statusOf(one, container));
      // A restart is how Kubernetes answers a killed or frozen program.
      if (action.by !== 'rules') {
        const isSame = status?.state.running && status.containerID === before?.containerID;
        return isSame ? runLapse(context, where, lapse, injected) : null;
      }
      if (now?.metadata.uid !== pod.metadata.uid) return 'its pod was replaced, and the rules went with it';
      if (status?.state.terminated?.exitCode === 0) return UNDONE_BY_GUARD;
      for (const { name, ref: peer } of action.peers) {
        const { ip } = await context.remoteOf(peer).state();
        if (ip !== undefined && !action.cutFrom.some(({ address }) => address === ip))
          return `${name} came back at another address, ${ip}`;
      }
      return runLapse(context, where, lapse, injected);
    },
    beforeHeal: async () => {
      const { awaitsSupervisor, left } = action.scripts;
      try {
        if (awaitsSupervisor) await outlastLease(node, left, proof?.atMs, context);
      } finally {
        over.abort();
        await renewing;
      }
    },
  };
}

async function startTools(ref: KubeRef, image: string, tag: string, signal: AbortSignal): Promise<void> {
  await ask(ref.access, toolsRequest(ref.pod ?? '', image, tag));
  const what = 'the container that sets the rules';
  await waitFor(() => seeRunning(ref), { what, timeoutMs: timeout('clientStart'), intervalMs: 200, signal });
}

async function reachedAmong(ref: KubeRef, places: Places, { remoteOf }: FaultContext): Promise<string[]> {
  return (
    (
      await execute(remoteOf(ref), reachCommand(places), {
        title: 'a trial of its connections',
        timeoutMs: timeout('answer'),
      })
    ).match(/\S+/g) ?? []
  );
}
