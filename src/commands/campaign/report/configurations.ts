import { formatBound } from '../../../core/units.js';
import type { Campaign, Cell, Round } from '../campaign.js';
import { listClientNames, viewClientLosses } from '../client-comparison.js';
import { describeErasedWrites, describeLosses } from '../lost-writes.js';
import { nameCell } from '../names.js';

type Timers = NonNullable<Round['timers']>;

/** Those that a round found in force. An older campaign has only what was asked for. */
function findTimers({ rounds, settings }: Cell): Timers {
  const ms = (name: string): number => 1000 * Number(settings[name]);
  const asked = { ttlMs: ms('ttl'), loopWaitMs: ms('loopWait'), retryTimeoutMs: ms('retryTimeout') };
  return rounds.find(({ timers }) => timers)?.timers ?? asked;
}

export const TIMERS_TITLE = 'ttl / loop_wait / retry_timeout';

/** "30 / 10 / 10 s". */
export function formatTimers(cell: Cell): string {
  const { ttlMs, loopWaitMs, retryTimeoutMs } = findTimers(cell);
  return `${ttlMs / 1000} / ${loopWaitMs / 1000} / ${formatBound(retryTimeoutMs)}`;
}

/** "ttl 30 s, loop_wait 10 s, retry_timeout 10 s". */
export function describeTimers(cell: Cell): string {
  const { ttlMs, loopWaitMs, retryTimeoutMs } = findTimers(cell);
  return `ttl ${ttlMs / 1000} s, loop_wait ${loopWaitMs / 1000} s, retry_timeout ${retryTimeoutMs / 1000} s`;
}

/** The HA loop of compose/profiles/fast.yaml. */
const FOR_TESTS = { loopWaitMs: 1000, retryTimeoutMs: 3000 };

/** A warning if a configuration has the timers that keep our tests short; otherwise empty. */
export function warnOfShortTimers({ cells, projectOptions }: Pick<Campaign, 'cells' | 'projectOptions'>): string {
  const short = cells.filter((cell) => {
    const { loopWaitMs, retryTimeoutMs } = findTimers(cell);
    return loopWaitMs === FOR_TESTS.loopWaitMs && retryTimeoutMs === FOR_TESTS.retryTimeoutMs;
  });
  if (short.length === 0 || projectOptions !== undefined) return '';
  const which =
    short.length === cells.length ? 'These figures are' : `The figures of ${short.map(nameCell).join(', ')} are`;
  return `${which} for short test timers, which are too tight for production. For Patroni's defaults, add --profile production.`;
}

/** The writes that the built-in load lost, and those of each service or driver that lost any. */
export function describeAllLosses(cell: Cell): string {
  const ofClients = listClientNames({ cells: [cell] })
    .map((name) => ({ name, lossy: viewClientLosses(cell, name) }))
    .filter(({ lossy }) => lossy.rounds.some(({ lostWrites }) => lostWrites > 0))
    .map(({ name, lossy }) => `${name}: ${describeLosses(lossy)}`);
  const others = describeErasedWrites(cell);
  if (ofClients.length + others.length === 0) return describeLosses(cell);
  return [...ofClients, `test load: ${describeLosses(cell)}`, ...others].join('; ');
}
