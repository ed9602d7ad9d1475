import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import type { AskedProgram } from '../../cluster/components/host.js';
import { patroniConfig } from '../../cluster/components/patroni/client.js';
import { timeout } from '../../core/timeouts.js';
import { sleep, waitFor, within } from '../../core/wait.js';
import { askedPort } from '../inspect/answer.js';
import { armScript, disarmScript, firedScript, leaseScript, releaseScript } from './guard.js';
import type { FaultContext, Injection, Proof, Return } from '../../scenario/faults/fault.js';
import { momentBetweenStamps, timed } from '../../scenario/faults/timing.js';
import { awaitAnswers, type HostScript } from './host-script.js';
import { nodesBeside } from '../../scenario/faults/whole-host.js';
import type { HostAction } from './action.js';
import { powerOff } from './power-switch.js';
import { runOnHost } from './run-script.js';
import { WAS_RESET } from '../../scenario/faults/proofs.js';
import type { UndoTarget } from '../../scenario/faults/undo/define-undo.js';
import type { BootHost } from './boot-host.js';

/** After the leader key has expired: the election, the promotion, and some writes beside the old leader. */
const REACTION_MS = 10_000;
/** A host that was switched off, and has not answered in this time, is still off. */
const OFF_MS = 3000;

/** The scripts of an action as they run on a host with a guard: the undo is armed first. `name` orders the undos. */
export function guarded(
  action: HostAction,
  runId: string,
  name: string,
): Pick<HostAction, 'inject' | 'undo' | 'lapse'> {
  const arm = action.boots ? [] : [armScript(name, action.undo)];
  return {
    inject: [leaseScript(runId), ...arm, action.inject].join('\n'),
    undo: `${action.undo}\n${disarmScript(name)}`,
    ...lapseUnderGuard(action, firedScript(name)),
  };
}

/** The guard may also have started a killed program that its supervisor would have left down. */
export function lapseUnderGuard({ lapse, awaitsSupervisor }: HostAction, fired: string): Pick<HostAction, 'lapse'> {
  return lapse === undefined && !awaitsSupervisor ? {} : { lapse: `${fired}\n${lapse ?? ''}` };
}

/** Runs the script `lapse` of an action, whose `inject` has printed `injected`. Returns its first finding. */
export async function runLapse(
  context: FaultContext,
  where: Pick<StackNode, 'ref'>,
  lapse: string,
  injected: string,
): Promise<string | null> {
  const hit = /^hit ([\d ]+)$/m.exec(injected)?.[1] ?? '';
  return (await runOnHost(context, where, `hit='${hit}'\n${lapse}`, timeout('answer'))).split('\n')[0] || null;
}

/** The injection that runs an action's scripts on a node. With the `tag` of its scene, the host's guard gets the undo. */
export function injectionOf(
  node: StackNode,
  action: HostAction,
  context: FaultContext,
  tag?: string,
): Injection<UndoTarget & (HostScript | BootHost)> {
  const { cluster } = context;
  const { ref } = node;
  const { boots, left, notes = [], resets = [] } = action;
  const scripts = tag === undefined ? action : guarded(action, cluster.runId, tag);
  const bootId = async (): Promise<string | undefined> => (await context.remoteOf(ref).state()).bootId;
  const injectMs = timeout('gracefulStop') + (action.stopMs ?? 0);
  let last: { proof: Proof; bootId: string | undefined; output: string } | undefined;
  const inject = async (): Promise<Proof> => {
    const before = await bootId();
    const output = await runOnHost(context, node, scripts.inject, injectMs);
    const own =
      typeof boots === 'object' ? await switchOff(node, boots, context) : await proofIn(output, node, context);
    const text = boots === 'by-itself' ? await awaitBoot(node, before, context) : own.text;
    const proof: Proof = {
      ...own,
      text: [text, ...notes].join('; '),
      ...(action.isSilent && { isSilent: true }),
      ...(action.withdraws && { startsHold: true, withdraws: true }),
    };
    last = { proof, bootId: before, output };
    return proof;
  };
  const target = { ref, node: node.name, left, asked: askedBy(action, node) };
  const afterHeal = async (patienceMs: number): Promise<Return> => {
    const answers = await awaitAnswers(context, target, patienceMs);
    const wasReset = resets.length > 0 && last && last.bootId !== (await bootId());
    return { isBack: true, text: wasReset ? `${WAS_RESET}; ${answers}` : answers };
  };
  const lapse = async (): Promise<string | null> => {
    const state = context.remoteOf(ref).state();
    if (typeof boots === 'object') {
      const { is } = await within(state, node.name, OFF_MS).catch(() => ({ is: 'unknown' }));
      return is === 'up' ? `something else had switched ${node.name} on` : null;
    }
    const now = await state;
    // A host that its watchdog resets is silent for a while. The reset is the cluster's own answer to the fault.
    const mayBeReset = resets.length > 0 && (now.is !== 'up' || now.bootId !== last?.bootId);
    if (mayBeReset || now.is === 'down' || now.is === 'frozen' || scripts.lapse === undefined) return null;
    // So is the restart of a container whose program was killed or frozen.
    if (now.is === 'up' && now.bootId !== last?.bootId)
      return ref.via === 'docker' && !action.keepsDown ? null : `${node.name} had booted`;
    return runLapse(context, node, scripts.lapse, last?.output ?? '');
  };
  const base = {
    node,
    inject,
    lapse: boots === 'by-itself' ? undefined : lapse,
    afterHeal,
    ...(action.isWholeHost && { alsoHits: nodesBeside(node, cluster) }),
  };
  if (boots) {
    const powerOn = typeof boots === 'object' ? boots.on : undefined;
    return { ...base, slowMs: timeout('hostBoot'), undo: { undo: 'boot-host', ...target, powerOn } };
  }
  const late = tag && releaseScript(cluster.runId);
  // What has stopped may be slow to start, and a host that was reset has to boot first.
  const patienceMs = resets.length > 0 ? timeout('hostBoot') : action.alsoStops && timeout('clientStart');
  return {
    ...base,
    slowMs: Math.max(injectMs, patienceMs ?? 0),
    undo: { undo: 'host-script', ...target, script: scripts.undo, late, patienceMs },
    again: async () => (last && last.bootId === (await bootId()) ? last.proof : inject()),
    ...(action.awaitsSupervisor && { beforeHeal: () => outlastLease(node, left, last?.proof.atMs, context) }),
  };
}

/** The programs whose answer ends the heal of an action. */
export function askedBy({ hits = [], hitsPostgres }: HostAction, node: StackNode): AskedProgram[] {
  const postgres = hitsPostgres && node.ports.get('postgres');
  return [
    ...[...new Set(hits)].flatMap(({ name, ports = [] }) => (ports.length > 0 ? [{ name, ports }] : [])),
    ...(postgres ? [{ name: 'postmaster' as const, ports: [askedPort(postgres)] }] : []),
  ];
}

export async function proofIn(output: string, node: StackNode, context: FaultContext): Promise<Proof> {
  return { ...(await momentBetweenStamps(output, node, context)), text: /^proof (.*)$/m.exec(output)?.[1] ?? '' };
}

async function switchOff(node: StackNode, power: { off: string; on: string }, context: FaultContext): Promise<Proof> {
  const { atMs, uncertaintyMs } = await timed(context.clock, () => powerOff(power));
  // A command that merely takes long is no proof: the connection itself has to be lost.
  const isSilent = async () =>
    (await context.remoteOf(node.ref).state()).is === 'up'
      ? { done: false as const, saw: 'it still answers' }
      : { done: true as const, value: null };
  await waitFor(isSilent, { what: `the end of ${node.name}`, timeoutMs: timeout('tearDown'), signal: context.signal });
  return { atMs, uncertaintyMs, text: 'switched off by your command; it no longer answers' };
}

function awaitBoot(
  node: StackNode,
  before: string | undefined,
  { remoteOf, clock, signal }: FaultContext,
): Promise<string> {
  const beganMs = clock.now();
  const hasBooted = async () => {
    const { is, bootId } = await remoteOf(node.ref).state();
    const value = `rebooted within ${((clock.now() - beganMs) / 1000).toFixed(1)} s`;
    return is === 'up' && bootId !== before
      ? { done: true as const, value }
      : { done: false as const, saw: `it is ${is}` };
  };
  return waitFor(hasBooted, {
    what: `the boot of ${node.name}`,
    timeoutMs: timeout('hostBoot'),
    intervalMs: 500,
    signal,
  });
}

/**
 * If no supervisor has started the program again, a heal before the leader key has expired would hide what follows: a
 * second primary. No one would have healed it that soon.
 */
export async function outlastLease(
  node: StackNode,
  left: string,
  sinceMs: number | undefined,
  context: FaultContext,
): Promise<void> {
  if (sinceMs === undefined || node.role !== 'patroni') return;
  const untilMs = sinceMs + (await leaseMsOf(context.cluster)) + REACTION_MS;
  while (context.clock.now() < untilMs && (await runOnHost(context, node, left)) !== '')
    await sleep(1000, context.signal);
}

async function leaseMsOf(cluster: Cluster): Promise<number> {
  const { ttl, loop_wait: loopWait } = await Promise.any(patroniNodes(cluster).map((node) => patroniConfig(node)));
  return (ttl + 2 * loopWait) * 1000;
}
