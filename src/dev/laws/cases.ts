import * as fc from 'fast-check';
import type { HistoryEvent } from '../../history/events.js';
import type { Interval } from '../../core/interval.js';
import { addHarm, listHit, placeHarm, type Harm } from './harms.js';
import { CLIENTS, isClient, listRequests, READ_PORTS, ROUTES, type Sender } from './recordings.js';
import { buildHistory, setups, share, type Limits, type Role, type Setup } from './testing/setups.js';

/** What is drawn at random. The functions below make a case of it whose right verdict is known. */
export interface Draw extends Omit<Harm, 'lengthMs'> {
  setup: Setup;
  /** How far the harm goes beyond the least that its case needs. */
  extraMs: number;
}

export interface Case {
  setup: Setup;
  harm: Harm;
  /** The history before the harm, and with it. */
  sound: readonly HistoryEvent[];
  harmed: readonly HistoryEvent[];
  limits: Limits;
}

const WRITERS = [...ROUTES, ...CLIENTS];
const VICTIMS: Record<Harm['kind'], readonly Sender[]> = {
  outage: [...WRITERS, ...READ_PORTS],
  hang: [...WRITERS, ...READ_PORTS],
  swallowed: CLIENTS,
  refused: CLIENTS,
  throttled: CLIENTS,
  cached: CLIENTS,
  dropped: WRITERS,
  lag: ['haproxy'],
  stranded: CLIENTS,
  'second primary': ['haproxy'],
};
/** The roles that a client needs to suffer a harm. The first replaces any other. */
const ROLES: Partial<Record<Harm['kind'], readonly Role[]>> = {
  swallowed: ['unchecked'],
  refused: ['stored', 'unchecked'],
  throttled: ['stored', 'unchecked'],
  cached: ['unchecked'],
  dropped: ['stored', 'driver'],
  stranded: ['stored', 'driver'],
};

export const DOWNTIMES = ['outage', 'hang', 'swallowed', 'refused'] as const;
export const LOSSES = ['lag', 'stranded'] as const;

/** The slowest sender has 400 ms between two requests, so each end of a harm is known only that well. */
export const ERROR_MS = 1000;
/** The unused parts of the leader key and of a proxy's check interval count towards the RTO too. */
const RTO_MARGIN_MS = 2000;
/** Outages with less time between them may be taken for one. */
const APART_MS = 6000;
/** A recorded run cannot wait for a service to prove its recovery, as a real one would. */
const PROOF_MS = 24_000;

export function draw(kinds: readonly Harm['kind'][], among?: readonly Sender[]): fc.Arbitrary<Draw> {
  const pairs = kinds.flatMap((kind) => VICTIMS[kind].map((victim) => ({ kind, victim })));
  const chosen = fc.constantFrom(...pairs.filter(({ victim }) => among?.includes(victim) ?? true));
  return fc.tuple(chosen, setups, share, fc.nat(8000)).map(([harm, setup, place, extraMs]) => {
    return { ...harm, setup: fitSetup(setup, harm), place, extraMs };
  });
}

function fitSetup(setup: Setup, { kind, victim }: Pick<Harm, 'kind' | 'victim'>): Setup {
  const roles = { ...setup.roles };
  const possible = ROLES[kind] ?? ['stored', 'unchecked', 'driver'];
  if (isClient(victim) && !possible.includes(roles[victim])) roles[victim] = possible[0] ?? 'stored';
  // Only a dead leader leaves enough time for a client to be stranded.
  // The limit on reads is a scenario's own, and that of a built-in one is about its first route on our own stack.
  const own = victim.endsWith('reads') && { kind: undefined };
  return { ...setup, ...own, roles, recording: kind === 'stranded' ? 'two-faults' : setup.recording };
}

/** A case whose recording keeps all limits, and whose harm alone exceeds one of them. */
export function exceedLimit({ setup, extraMs, ...drawn }: Draw): Case {
  const sound = buildHistory(setup);
  const limits = findSafeLimits(sound);
  let lengthMs = 2 * ERROR_MS + extraMs / 2;
  if (drawn.kind === 'dropped') limits.rpoMs = 0;
  else if (drawn.kind === 'lag' || drawn.kind === 'stranded') limits.rpoMs = lengthMs - ERROR_MS;
  else if (drawn.kind !== 'second primary') lengthMs += drawn.victim.endsWith('reads') ? limits.readsMs : limits.rtoMs;
  const harm = { ...drawn, lengthMs };
  const harmed = addHarm(sound, harm);
  if (drawn.kind !== 'lag' && drawn.kind !== 'stranded') fc.pre(hasFullEffect(sound, harm));
  return { setup, harm, sound, harmed, limits };
}

/** A case whose limits leave room for its harm, and whose victim has time to recover. */
export function keepLimits({ setup, extraMs, ...drawn }: Draw): Case {
  const sound = buildHistory(setup);
  const harm = { ...drawn, lengthMs: ERROR_MS + extraMs / 2 };
  const lastMs = listRequests(sound, harm.victim).at(-1)?.t ?? 0;
  const isLoss = harm.kind === 'lag' || harm.kind === 'stranded';
  fc.pre(isLoss || placeHarm(sound, harm).toMs < lastMs - (isClient(harm.victim) ? PROOF_MS : APART_MS));
  const harmed = addHarm(sound, harm);
  // A swallowed error costs as much time as a reported one.
  const visible = harm.kind === 'swallowed' ? addHarm(sound, { ...harm, kind: 'refused' }) : harmed;
  const limits = { ...findSafeLimits(visible), rpoMs: (isLoss ? harm.lengthMs : 0) + ERROR_MS };
  return { setup, harm, sound, harmed, limits };
}

/**
 * Whether the harm fits into the history, and found something to spoil. One that is over before the steady phase is
 * part of the cluster's start, in which the run still waits for the proxy to let its servers in.
 */
function hasFullEffect(events: readonly HistoryEvent[], harm: Harm): boolean {
  const { fromMs, toMs } = placeHarm(events, harm);
  const steadyMs = events.find((event) => event.kind === 'phase' && event.phase === 'steady')?.t ?? 0;
  const successes = listHit(events, harm).filter(({ outcome }) => outcome === 'ok');
  return toMs - fromMs > harm.lengthMs - 1 && toMs > steadyMs && successes.length > 1;
}

/** Limits that the history keeps under any reasonable way to measure it. */
export function findSafeLimits(events: readonly HistoryEvent[]): Limits & { rtoMs: number; readsMs: number } {
  const measure = (senders: readonly Sender[]): number =>
    Math.ceil(Math.max(...senders.map((sender) => measureTroubleMs(events, sender)))) + ERROR_MS;
  return { rtoMs: measure(WRITERS) + RTO_MARGIN_MS, readsMs: measure(READ_PORTS) };
}

/** The longest stretch in which a sender had failures, slow answers or no answer, with short breaks included. */
function measureTroubleMs(events: readonly HistoryEvent[], sender: Sender): number {
  const troubles: Interval[] = [];
  let previousMs: number | undefined;
  for (const { startMs, t, outcome } of listRequests(events, sender)) {
    const fromMs = Math.min(startMs, previousMs ?? startMs);
    if (outcome !== 'ok' || t - fromMs > ERROR_MS) troubles.push({ fromMs, toMs: t });
    if (outcome === 'ok') previousMs = t;
  }
  let longestMs = 0;
  let stretch = { fromMs: -Infinity, toMs: -Infinity };
  for (const { fromMs, toMs } of troubles.sort((a, b) => a.fromMs - b.fromMs)) {
    if (fromMs > stretch.toMs + APART_MS) stretch = { fromMs, toMs };
    stretch.toMs = Math.max(stretch.toMs, toMs);
    longestMs = Math.max(longestMs, stretch.toMs - stretch.fromMs);
  }
  return longestMs;
}

/** Whether the harm begins before the first fault. No failure has caused it then, so it need not miss a limit. */
export function precedesFault({ sound, harm }: Case): boolean {
  return placeHarm(sound, harm).fromMs < (sound.find(({ kind }) => kind === 'fault')?.t ?? 0);
}

/** Whether only the database's log shows the harm, and the statements there may be those of another service. */
export function isAnonymous({ setup, harm }: Case): boolean {
  return harm.kind === 'swallowed' && Object.values(setup.roles).filter((role) => role === 'unchecked').length > 1;
}
