import { durationOf, type Interval } from '../../../core/interval.js';
import { lowerBound } from '../../../core/sorted.js';
import { CANNOT_CONNECT_NOW } from '../../../core/sqlstates.js';
import type { DirectWrite, Probe } from '../../../history/events.js';
import type { Facts } from '../../measure/events/facts.js';
import { shutdownsOf } from '../../measure/failover/held-shutdown.js';
import { TIMEOUT } from '../../measure/outage/outage.js';

/** What a node's PostgreSQL answered to our own sessions, which pass no router. */
export interface Answer {
  kind: 'writes' | 'commits-hang' | 'in-recovery' | 'shutting-down' | 'not-running' | 'silent' | 'error';
  /** With the kind `error`. */
  message?: string | undefined;
}

/** An attempt without an answer for this long hangs, even if it succeeds in the end. */
export const HANG_MS = 1000;
/** PostgreSQL's codes for a session that ends because the server shuts down or has crashed. */
const SERVER_GONE = ['57P01', '57P02', CANNOT_CONNECT_NOW];

/** Returns a node's answer at one moment of an outage; undefined if it was not asked then. */
export function findAnswer(facts: Facts, node: string, ms: number, outage: Interval): Answer | undefined {
  if (shutdownsOf(facts).some((one) => one.node === node && isWithin({ t: ms }, one))) return { kind: 'shutting-down' };
  const probe = findAttempt(facts.probesByNode.get(node) ?? [], ms, outage);
  if (probe && probe.outcome !== 'ok') return readFailure(probe, 'silent');
  if (probe?.inRecovery) return { kind: 'in-recovery' };
  const own = facts.directWrites.filter(({ target }) => target === node);
  const write = findAttempt(own, ms, outage);
  if (!write) return undefined;
  if (write.outcome !== 'ok') return readFailure(write, 'commits-hang');
  // A short outage has no room for a longer hang.
  return { kind: write.t - write.startMs < Math.min(HANG_MS, durationOf(outage) / 2) ? 'writes' : 'commits-hang' };
}

/** The attempt that was under way at that moment, or else the nearest one within the outage. */
function findAttempt<T extends Probe | DirectWrite>(all: readonly T[], ms: number, outage: Interval): T | undefined {
  const index = lowerBound(all, ({ t }) => t >= ms);
  const last: T | undefined = all[index - 1];
  const next: T | undefined = all[index];
  if (next && next.startMs < outage.toMs) return next;
  return last && last.t > outage.fromMs ? last : undefined;
}

function readFailure({ code = '', message }: Probe | DirectWrite, ofTimeout: Answer['kind']): Answer {
  if (code === TIMEOUT || code === 'ETIMEDOUT') return { kind: ofTimeout };
  return isErrorOfRunningServer(code) ? { kind: 'error', message } : { kind: 'not-running' };
}

/** Whether it is an SQLSTATE of a server that goes on running. */
export function isErrorOfRunningServer(code = ''): boolean {
  return /^[\dA-Z]{5}$/.test(code) && /\d/.test(code) && !SERVER_GONE.includes(code);
}

export function isWithin({ t }: { t: number }, { fromMs, toMs }: Interval): boolean {
  return t >= fromMs && t <= toMs;
}
