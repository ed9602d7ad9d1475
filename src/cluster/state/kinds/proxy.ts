import { describeSlots, FREE_SLOTS, type ProxySlots, type SlotLimit } from '../../components/haproxy/slots.js';
import type { StateKind } from '../kind.js';

/** Where no connection can die, the applications' own come and go. A smaller share of the slots is no difference. */
const NOTABLE_SHARE = 0.1;

/** The connections that a user's HAProxy holds. `ProxyRoom` stops before a run that could fill it. */
export const proxy: StateKind = {
  name: 'proxy',
  stakes: ({ proxies = [] }, { disconnects }) =>
    proxies.flatMap((one) => foretell(one, disconnects.length > 0)).map((text) => ({ text })),
  compare: ({ proxies: before = [] }, { proxies: after = [] }) => {
    const lines = after.flatMap((is) => {
      const was = before.find(({ name }) => name === is.name);
      return was ? describeChange(was, is) : [];
    });
    return lines.length > 0 ? [[...lines, FREE_SLOTS].join(' ')] : [];
  },
};

function foretell({ name, mayLeak, limits, whyUnknown }: ProxySlots, losesServer: boolean): string[] {
  const tightest = limits.toSorted((a, b) => a.limit - a.taken - (b.limit - b.taken)).find(({ of }) => of !== 'server');
  const leaks = mayLeak && losesServer;
  if (!tightest) {
    const text = `HAProxy on ${name} may keep dead connections after each failure of a server. Its connection count cannot be read (${whyUnknown}), so the harness cannot stop before HAProxy refuses clients. Reload it afterwards.`;
    return leaks ? [text] : [];
  }
  const dead = `Each failure of a server can leave dead connections in HAProxy, also those of your applications, until you reload it. The harness starts no run that could exhaust its maxconn.`;
  return [
    ...(leaks ? [dead] : []),
    ...(leaks || 2 * tightest.taken > tightest.limit ? [`${describeSlots(name, tightest)}.`] : []),
  ];
}

function describeChange(was: ProxySlots, is: ProxySlots): string[] {
  const whyUnknown = is.whyUnknown ?? was.whyUnknown;
  if (whyUnknown !== undefined)
    return was.mayLeak ? [`Unknown: could not count the connections in HAProxy on ${is.name} (${whyUnknown}).`] : [];
  const [fullest] = is.limits
    .map((now) => ({ now, then: takenIn(was, now) ?? now.taken }))
    .filter(({ now, then }) => now.of !== 'server' && now.taken - then > (is.mayLeak ? 0 : NOTABLE_SHARE * now.limit))
    .toSorted((a, b) => b.now.taken / b.now.limit - a.now.taken / a.now.limit);
  return fullest ? [`${describeSlots(is.name, fullest.now)}, and had ${fullest.then}.`] : [];
}

/** What another reading of the same HAProxy has counted against that limit. */
export function takenIn(other: ProxySlots | undefined, { of, name }: SlotLimit): number | undefined {
  return other?.limits.find((one) => one.of === of && one.name === name)?.taken;
}
