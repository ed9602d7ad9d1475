import { formatBound, formatDuration } from '../../../core/units.js';
import { findCheck } from '../../checks/index.js';
import { SHORT_PAUSE_MS } from '../../measure/outage/outage.js';
import { describeClient, type ClientOutcome } from '../../measure/routes/clients.js';
import type { RunResult } from '../run-result.js';
import { findClientEnd, findRouteEnd } from '../outage-end.js';
import { isStillDown } from '../../measure/outage/record.js';
import { describeLoadWorstCase, findEndlessWait, findLoadWorstCase } from '../load-outages.js';

/** An outage in words: as the sentence of a heading, and as the figure of a row. */
export interface Told {
  sentence: string;
  measured: string;
}

export interface ToldWrites extends Told {
  /** `isDeciding`: only the worst case misses the limit, so the sentence has it. */
  worst: { text?: string; isDeciding?: boolean };
  /** The number and the sum of several outages. */
  further: string | false;
  /** It lasted until the heal, which the scenario's own limit allows for. The sentence then leaves that limit out. */
  isAllowed: boolean;
}

const UNTIL_HEAL = 'did not come back until patroni-chaos healed the fault';

/** Undefined where no write was acknowledged. */
export function tellWrites(result: RunResult): ToldWrites | undefined {
  const { timings, limitsMs, userOptions, writes, checks, outages, route } = result;
  const totals = timings.writeOutages;
  if (!totals) return undefined;
  const { count, totalMs } = totals;
  const end = findRouteEnd(result);
  // Outages with only a moment between them are compared with the limit as one.
  const ofRoute = outages.filter(({ kind, sender }) => kind === 'route' && sender === (route?.name ?? sender));
  const longestMs = Math.max(totals.longestMs, ...ofRoute.map(({ measuredMs }) => measuredMs));
  const limitMs = limitsMs?.writeOutage;
  const check = findCheck(checks, 'write-outage');
  // A doubt changes no figure.
  const hasPassed = (check?.found ?? check)?.verdict === 'pass';
  // Several short outages can miss a limit together.
  const isOfAll = limitMs !== undefined && longestMs <= limitMs && totalMs > limitMs && !hasPassed;
  const lengthMs = isOfAll ? totalMs : longestMs;
  const bound = end ? 'at least ' : '';
  const length = bound + formatDuration(lengthMs);
  const isPause = lengthMs < SHORT_PAUSE_MS && writes.rejected + writes.indeterminate === 0;
  const [happened, measured] =
    count === 0
      ? ['were never down', 'none']
      : isStillDown(end)
        ? [`had not come back when the run ended, and were down for ${length}`, `${length}, and still down at the end`]
        : end
          ? [`${UNTIL_HEAL}, and were down for ${length}`, `${length}, until the fault was healed`]
          : [`${isPause ? 'paused' : 'were down'} for ${length}`, length];
  const hasOthers = count > 1 && totalMs - longestMs >= SHORT_PAUSE_MS;
  const worstMs = findEndlessWait(result) ? Infinity : (findLoadWorstCase(result)?.outageMs ?? 0);
  const text = describeLoadWorstCase(result, lengthMs);
  const isDeciding = worstMs === Infinity || (limitMs !== undefined && lengthMs <= limitMs && worstMs > limitMs);
  const worst: ToldWrites['worst'] = text === undefined ? {} : { text, isDeciding };
  const busy = timings.isMachineBusy && count > 0 ? ' on a busy machine' : '';
  const isUsers = limitMs === userOptions?.rtoMs;
  const isAllowed = Boolean(end) && hasPassed && limitMs !== undefined && !isUsers;
  const limit = isAllowed ? '' : describeLimit(limitMs, isUsers);
  // Beside an application, plain "writes" would be taken for its own.
  const subject =
    result.isApplicationTest || result.clients?.some(({ service }) => service) ? "The harness's own writes" : 'Writes';
  return {
    sentence: `${subject} ${happened}${busy}${worst.isDeciding ? `, and ${worst.text}` : ''}.${limit}`,
    measured: measured + busy,
    worst,
    isAllowed,
    further: hasOthers && `${count} outages${isOfAll ? '' : `, ${bound}${formatDuration(totalMs)} in all`}`,
  };
}

export function tellClient(client: ClientOutcome, { outages, userOptions }: RunResult): Told {
  const { name, service, state, outageMs, downtime } = client;
  const subject = `The ${service ? 'service' : 'client'} ${name}`;
  if (state === 'not-recovered') return { sentence: `${subject} did not recover.`, measured: 'did not recover' };
  if (state !== 'recovered')
    return {
      sentence: `${subject} ${describeClient(client)}.`,
      measured: state === 'broken' ? describeClient(client) : 'unknown',
    };
  const lengthMs = downtime?.ms ?? outageMs;
  const end = findClientEnd({ outages }, name);
  const measured = lengthMs === 0 ? 'never down' : `down for ${end ? 'at least ' : ''}${formatDuration(lengthMs)}`;
  const happened = `${end ? `${UNTIL_HEAL}, and ` : ''}was ${measured}`;
  return { sentence: `${subject} ${happened}.${describeLimit(userOptions?.rtoMs, true)}`, measured };
}

function describeLimit(limitMs: number | undefined, isUsers: boolean): string {
  return limitMs === undefined ? '' : ` ${isUsers ? 'Your' : "The scenario's"} limit is ${formatBound(limitMs)}.`;
}
