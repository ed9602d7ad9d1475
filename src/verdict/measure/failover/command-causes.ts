import { isDcs } from '../../../cluster/components/dcs-models.js';
import { majorityOf } from '../../../cluster/components/dcs.js';
import { CANNOT_CONNECT_NOW } from '../../../core/sqlstates.js';
import { faultOf, traitsOf } from '../../../scenario/faults/registry.js';
import type { FaultStage } from '../../../history/events.js';
import type { StepStage } from '../../../history/step-stage.js';
import type { Scenario } from '../../../scenario/file/schema.js';
import { singleSteps } from '../../../scenario/file/steps.js';
import { stepTraits } from '../../../scenario/steps/registry.js';
import type { Facts } from '../events/facts.js';
import { hits, injectionsOf, type Injection } from '../events/injections.js';
import { lastBefore } from '../../../core/sorted.js';
import { streamsAgain } from '../rejoin/streaming.js';
import { handoversOf } from './failovers.js';
import { holderAt, isPrimary } from './leader.js';

/** An `exec` or `sql` step on one node. */
interface Command {
  began: StepStage;
  ended: StepStage | undefined;
  undone: StepStage | undefined;
  waitsForFailover: boolean;
  asksForFailover: boolean;
  /** It was over before the next step began. */
  isForeground: boolean;
}

/** A node that lost the leader key, or stopped serving. */
interface Departure {
  node: string;
  /** Since when it had led. */
  sinceMs: number;
  atMs: number;
}

/** A leader that takes writes has acknowledged one within this time. */
const WRITES_WITHIN_MS = 1000;

/**
 * The injections of a run in order of time, with each `exec` or `sql` step that caused a failover. Nothing is known of
 * what a command does, so it is the cause only where no fault can be.
 */
export function causesOf(facts: Facts, scenario: Scenario): Injection[] {
  const faults = injectionsOf(facts.faults, scenario);
  const commands = commandsOf(facts, scenario);
  if (commands.length === 0) return faults;
  const failovers = failoversIn(facts);
  const departures = failovers.length > 0 || faults.length > 0 ? failovers : firstToStop(facts, commands);
  const caused = departures.flatMap((departure) => {
    const command = commandBehind(departure, commands, facts);
    if (!command || isOfFault(departure, command, faults, facts)) return [];
    return [asInjection(command, departure, commands, facts)];
  });
  return caused.length === 0 ? faults : [...faults, ...caused].sort((a, b) => a.beganMs - b.beganMs);
}

function commandsOf({ steps: stages }: Facts, scenario: Scenario): Command[] {
  const steps = singleSteps(scenario.steps);
  return stages.flatMap((began) => {
    const step = steps[began.step]?.step;
    if (began.stage !== 'began' || !step || !('background' in step)) return [];
    const { hold, action } = stepTraits(step);
    const find = (name: StepStage['stage']): StepStage | undefined =>
      stages.find((one) => one.action === began.action && one.stage === name);
    return {
      began,
      ended: find('ended'),
      undone: find('undone'),
      waitsForFailover: hold?.until === 'until-failover',
      asksForFailover: 'exec' in step && /\b(switchover|failover)\b/.test(action?.label ?? ''),
      isForeground: !step.background,
    };
  });
}

function failoversIn({ leaderKeys, firstFaultMs }: Facts): Departure[] {
  const handovers = handoversOf(leaderKeys, holderAt(leaderKeys, firstFaultMs ?? 0), firstFaultMs ?? 0);
  return handovers.flatMap(({ before, lost }, index) =>
    before === null ? [] : { node: before, sinceMs: handovers[index - 1]?.taken?.t ?? 0, atMs: lost.t },
  );
}

/** Codes of a probe that finds PostgreSQL down. A time-out may be that of a busy machine. */
export const NOT_SERVING = ['ECONNREFUSED', 'ECONNRESET', 'CLOSED', CANNOT_CONNECT_NOW];

/** In a run without a fault or a failover: the first node that refused a probe after a command had run on it. */
function firstToStop({ probes }: Facts, commands: readonly Command[]): Departure[] {
  const probe = probes.find(
    ({ code = '', target, t }) =>
      NOT_SERVING.includes(code) && commands.some(({ began }) => began.node === target && began.t <= t),
  );
  return probe ? [{ node: probe.target, sinceMs: 0, atMs: probe.t }] : [];
}

/** The likeliest one among those that began while the node still served. */
function commandBehind(departure: Departure, commands: readonly Command[], facts: Facts): Command | undefined {
  const { node, sinceMs, atMs } = departure;
  const earlier = commands.filter(({ began }) => began.t >= sinceMs && began.t <= atMs);
  const served = facts.probesByNode.get(node)?.findLast((probe) => probe.t <= atMs && isPrimary(probe));
  const inTime = earlier.filter(({ began }) => began.t <= (served?.t ?? atMs) + WRITES_WITHIN_MS);
  const onNode = inTime.filter(({ began }) => began.node === node);
  return (
    earlier.findLast((command) => hasAskedFor(departure, command, facts)) ??
    inTime.findLast(({ waitsForFailover }) => waitsForFailover) ??
    onNode.findLast(({ began }) => began.name === 'exec') ??
    onNode.at(-1) ??
    inTime.at(-1)
  );
}

/** Whether the key went while a command such as `patronictl switchover` ran, or in the HA cycle after it. */
function hasAskedFor(
  { atMs }: Departure,
  { asksForFailover, isForeground, ended }: Command,
  { config }: Facts,
): boolean {
  return asksForFailover && isForeground && atMs <= (ended?.t ?? Infinity) + (config?.patroni.loopWaitMs ?? 0);
}

/** Whether a fault on the leader or on a majority of the DCS may have cost the key. */
function isOfFault(departure: Departure, command: Command, faults: readonly Injection[], facts: Facts): boolean {
  const { node, sinceMs, atMs } = departure;
  const { config, start } = facts;
  // A healed fault can cost the key for ttl more. But the leader still served when this command began.
  const isMeant = command.waitsForFailover || hasAskedFor(departure, command, facts);
  const overMs = Math.max(sinceMs, isMeant ? command.began.t : 0, atMs - (config?.patroni.ttlMs ?? 0));
  const inForce = faults.filter(
    ({ beganMs, healed, failed }) => beganMs <= atMs && (healed?.t ?? Infinity) >= overMs && !failed?.isPassedOver,
  );
  if (inForce.some(({ beganMs }) => beganMs > command.began.t) && !command.waitsForFailover) return true;
  const takesLead = ({ step }: Injection): boolean =>
    step === null ||
    traitsOf(step).takesNodeAway ||
    (config !== null && traitsOf(step).failureMode(config.patroni) !== null);
  // An operation has no heal before the end of the run, and is over long before.
  const isOver = ({ step, beganMs }: Injection): boolean =>
    step !== null && faultOf(step).returnsFrom === 'injection' && beganMs < sinceMs;
  const onLeader = inForce.filter((fault) => hits(fault, node) && !isOver(fault));
  if (onLeader.some(takesLead)) return true;
  if (hasAskedFor(departure, command, facts)) return false;
  const mayHarm = ({ step, healed }: Injection): boolean =>
    step !== null && faultOf(step).breaks !== 'operation' && (healed?.t ?? Infinity) > command.began.t;
  if (onLeader.some(mayHarm)) return true;
  const members = (start?.nodes ?? []).filter(({ role }) => isDcs(role));
  const hit = members.filter(({ name }) => inForce.some((fault) => hits(fault, name)));
  // A fault through one member, such as a full quota, may stop them all.
  const stopsAll = inForce.some(
    ({ step }) => step !== null && traitsOf(step).stopsFailover === true && !('operation' in step),
  );
  return stopsAll || (hit.length > 0 && members.length - hit.length < majorityOf(members.length));
}

function asInjection(command: Command, departure: Departure, commands: readonly Command[], facts: Facts): Injection {
  const { began, ended = began } = command;
  const { node, atMs } = departure;
  const known = {
    kind: 'fault',
    injection: -began.action,
    fault: began.name,
    target: began.node ?? node,
    node,
  } as const;
  const stage = (name: FaultStage['stage'], { id, src }: StepStage, t: number): FaultStage => ({
    ...known,
    stage: name,
    id,
    src,
    t,
    unc: 0,
  });
  const repair = repairOf(command, departure, commands, facts);
  return {
    id: known.injection,
    fault: known.fault,
    target: known.target,
    node,
    beganMs: began.t,
    effective: stage('effective', began, began.t),
    healing: repair && stage('healing', repair.event, repair.fromMs),
    healed: repair ? stage('healed', repair.event, repair.event.t) : stage('healed', ended, atMs),
    failed: null,
    step: null,
    command: began,
    seenMode: null,
    healIsAStep: false,
  };
}

/**
 * What let the node come back: the command's undo, or a later `exec` on it that found its Patroni down and was the last
 * to do so. Null: it came back without, or not at all.
 */
function repairOf(
  { began, undone }: Command,
  { node, atMs }: Departure,
  commands: readonly Command[],
  facts: Facts,
): { fromMs: number; event: StepStage } | null {
  const backMs = streamsAgain(facts, node, atMs, null)?.atMs ?? Infinity;
  const undoMs = undone?.sinceMs ?? undone?.t ?? Infinity;
  if (undone && undoMs < backMs) return { fromMs: undoMs, event: undone };
  const states = facts.members.filter((state) => state.node === node);
  const isDownAt = (ms: number): boolean => lastBefore(states, ({ t }) => t > ms)?.reachable === false;
  const later = commands.findLast(
    ({ began: { name, node: own, t } }) => name === 'exec' && own === node && t > began.t && t < backMs && isDownAt(t),
  );
  return later?.ended ? { fromMs: later.began.t, event: later.ended } : null;
}
