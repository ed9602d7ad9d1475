import type { Interval } from '../../../core/interval.js';
import type { Facts } from './facts.js';

/** The time from a shutdown or a crash recovery of PostgreSQL until that node took writes again, or the run ended. */
export interface Restart extends Interval {
  node: string;
  /** It began with a shutdown, and not with a crash. */
  isOrderly: boolean;
  /** The node came back as a primary, without a promotion. */
  isInPlace: boolean;
}

/** The restarts by PostgreSQL's log, in the order of their start. Probes and a slow load can miss a quick one. */
export function listRestarts({ logs, endMs }: Facts): Restart[] {
  const restarts: Restart[] = [];
  const underWay = new Map<string, Restart>();
  for (const { node, tag, t } of logs) {
    const current = underWay.get(node);
    if (!current && (tag === 'shutdown' || tag === 'crash-recovery')) {
      const restart = { node, fromMs: t, toMs: endMs, isOrderly: tag === 'shutdown', isInPlace: false };
      restarts.push(restart);
      underWay.set(node, restart);
    } else if (current && (tag === 'accepting' || tag === 'promoting')) {
      current.toMs = t;
      current.isInPlace = tag === 'accepting';
      underWay.delete(node);
    }
  }
  return restarts;
}
