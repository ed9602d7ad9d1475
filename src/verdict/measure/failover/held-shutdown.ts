import { formatDuration } from '../../../core/units.js';
import type { LogLine } from '../../../history/events.js';
import { formatList } from '../../../core/words.js';
import type { Facts } from '../events/facts.js';
import { isSilenced, type Injection } from '../events/injections.js';
import { durationOf, type Interval } from '../../../core/interval.js';
import { findMax, findMin } from '../../../core/extremes.js';

/** The part of a shutdown of PostgreSQL in which it waited for a WAL sender. */
export interface HeldShutdown extends Interval {
  node: string;
  /** What the senders served: `subscriber`, `the consumer of the logical slot "analytics"`. */
  consumers: string[];
}

type Seen = { facts: Facts; injections: readonly Injection[] };
type Shutdown = Omit<HeldShutdown, 'consumers'>;

/** A shorter wait is not worth a mention. */
const LEAST_MS = 5000;
/** The lines of one message, and the ends of senders that time out together, are no further apart. */
const TOGETHER_MS = 1000;

/**
 * The orderly shutdowns that a WAL sender held up for most of their time. A sender ends only once its consumer has
 * confirmed all WAL, or has been silent for wal_sender_timeout (walsender.c, WalSndDone).
 */
export function heldShutdownsOf(seen: Seen): HeldShutdown[] {
  return shutdownsOf(seen.facts).flatMap((shutdown) => {
    if (isCutOff(shutdown, seen)) return [];
    const waits = [loggedWait(shutdown, seen.facts), waitForSilenced(shutdown, seen)];
    const isLong = (wait: HeldShutdown): boolean => durationOf(wait) >= Math.max(LEAST_MS, durationOf(shutdown) / 2);
    return waits.find((wait) => wait !== null && isLong(wait)) ?? [];
  });
}

/** A node that is cut off waits for all its consumers, and nobody waits for it: its key expires meanwhile. */
function isCutOff({ node, fromMs }: Shutdown, { injections }: Seen): boolean {
  return injections.some(
    (one) => one.node === node && isSilenced(one) && one.beganMs <= fromMs && (one.healing?.t ?? Infinity) > fromMs,
  );
}

/** The orderly shutdowns since the first fault. One whose end was not seen lasts until the load ends. */
export function shutdownsOf({ logs, containers, firstFaultMs, load }: Facts): Shutdown[] {
  const lines = logs.filter(({ tag, t }) => tag === 'shutdown' && t >= (firstFaultMs ?? Infinity));
  const isRequest = ({ line }: LogLine): boolean => /received (fast|smart) shutdown/.test(line);
  return lines.filter(isRequest).map(({ node, t: fromMs }) => {
    const ends = [...lines.filter((line) => !isRequest(line)), ...containers.filter(({ action }) => action === 'die')];
    const later = ends.filter((end) => end.node === node && end.t >= fromMs).map(({ t }) => t);
    return { node, fromMs, toMs: findMin([Math.max(fromMs, load.toMs), ...later]) };
  });
}

/** By the server's log: senders that timed out, or a logical one that ended long after the last session. */
function loggedWait({ node, fromMs, toMs }: Shutdown, facts: Facts): HeldShutdown | null {
  const lines = facts.logs.filter(
    (log) => log.tag === 'wal-sender' && log.node === node && log.t >= fromMs && log.t <= toMs,
  );
  const sessionsGoneMs = lines.find(({ line }) => /shutting down/.test(line))?.t ?? Infinity;
  const timeouts = lines.filter(({ line }) => /replication timeout/.test(line));
  const last = timeouts.at(-1) ?? lines.findLast(({ line }) => /released logical/.test(line));
  if (!last || (timeouts.length === 0 && last.t - sessionsGoneMs < LEAST_MS)) return null;
  const ends = timeouts.length === 0 ? [last] : timeouts.filter(({ t }) => last.t - t < TOGETHER_MS);
  const consumers = ends.map((end) => describeConsumer(lines.slice(lines.indexOf(end)), facts));
  return { node, fromMs, toMs: last.t, consumers: [...new Set(consumers)] };
}

/** `lines` begin with the end of a sender. Its slot is in that line, or in the STATEMENT of the same message. */
function describeConsumer(lines: readonly LogLine[], { patroniNodes }: Facts): string {
  const text = lines.slice(0, 2).find(({ line }) => /slot "/i.test(line))?.line ?? '';
  const slot = /slot "+(\w+)/i.exec(text)?.[1];
  if (slot === undefined) return 'a consumer of its WAL without a known slot';
  if (/released logical| LOGICAL /.test(text)) return `the consumer of the logical slot "${slot}"`;
  // Patroni names the slot of a member after it.
  const member = patroniNodes.find((name) => name.toLowerCase().replaceAll(/[.-]/g, '_') === slot);
  return member ?? `the consumer of the physical slot "${slot}"`;
}

/** Without such lines, as when a heal or a kill ends the wait: the consumers that were frozen when it began. */
function waitForSilenced({ node, fromMs, toMs }: Shutdown, { facts, injections }: Seen): HeldShutdown | null {
  const leader = facts.leaderKeys.findLast(({ op, t }) => op === 'put' && t <= fromMs)?.holder;
  const consumers = [...facts.consumerNodes, ...facts.patroniNodes].filter((name) => name !== node);
  const frozen = injections.filter(
    (one) => consumers.includes(one.node) && isSilenced(one) && (one.effective?.t ?? Infinity) <= fromMs,
  );
  const endOf = ({ healing }: Injection): number => Math.min(toMs, healing?.t ?? Infinity);
  const held = frozen.filter((one) => endOf(one) > fromMs && !hadTimedOut(one, { node, fromMs, toMs }, facts));
  if (leader !== node || held.length === 0) return null;
  return { node, fromMs, toMs: findMax(held.map(endOf)), consumers: [...new Set(held.map((one) => one.node))] };
}

/** Whether a sender was gone before the shutdown began. */
function hadTimedOut({ beganMs }: Injection, { node, fromMs }: Shutdown, { logs }: Facts): boolean {
  return logs.some(
    (log) => log.node === node && log.t > beganMs && log.t < fromMs && /replication timeout/.test(log.line),
  );
}

/** A sentence that names the consumers and the setting. */
export function describeHeldShutdown(held: HeldShutdown): string {
  return (
    `The shutdown of ${held.node} waited ${formatDuration(durationOf(held))} for ${formatList(held.consumers)} to ` +
    'confirm the last WAL; wal_sender_timeout bounds the wait for a consumer that is silent.'
  );
}
