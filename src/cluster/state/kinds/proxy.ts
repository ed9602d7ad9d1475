import { describeSlots, FREE_SLOTS, type ProxySlots, type SlotLimit } from '../../components/haproxy/slots.js';
import type { StateKind } from '../kind.js';

/** Where no connection can die, the applications' own come and go. A smaller share of the slots is no difference. */
const NOTABLE_SHARE = 0.1;

/** The connections that a user's HAProxy holds. `ProxyRoom` stops before a run that could fill it. */
export const proxy: StateKind = {
  name: 'proxy',
  stakes: ({ proxies = [] }, { disconnects }) => {
    const losesServer = disconnects.length > 0;
    const uncounted = proxies.filter((one) => losesServer && one.mayLeak && !findTightest(one));
    const caveats = groupByReason(uncounted).map(
      ({ names, reason }) =>
        `HAProxy on ${names} may keep dead connections after each failure of a server. Its connection count cannot be read (${reason}), so the harness cannot stop before HAProxy refuses clients. Reload it afterwards.`,
    );
    return [...caveats, ...proxies.flatMap((one) => foretell(one, losesServer))].map((text) => ({ text }));
  },
  compare: ({ proxies: before = [] }, { proxies: after = [] }) => {
    const pairs = after.flatMap((is) =>
      before
        .filter(({ name }) => name === is.name)
        .map((was) => ({ was, is, name: is.name, whyUnknown: is.whyUnknown ?? was.whyUnknown })),
    );
    const lines = [
      ...pairs.flatMap(({ was, is, whyUnknown }) => (whyUnknown === undefined ? describeChange(was, is) : [])),
      ...groupByReason(pairs.filter(({ was, whyUnknown }) => was.mayLeak && whyUnknown !== undefined)).map(
        ({ names, reason }) => `Unknown: could not count the connections in HAProxy on ${names} (${reason}).`,
      ),
    ];
    return lines.length > 0 ? [[...lines, FREE_SLOTS].join(' ')] : [];
  },
};

/** The proxies that cannot be counted for the same reason share one caveat. */
function groupByReason(
  proxies: readonly { name: string; whyUnknown?: string | undefined }[],
): { names: string; reason: string | undefined }[] {
  return [...new Set(proxies.map(({ whyUnknown }) => whyUnknown))].map((reason) => ({
    names: proxies.flatMap(({ name, whyUnknown }) => (whyUnknown === reason ? name : [])).join(', '),
    reason,
  }));
}

function findTightest({ limits }: ProxySlots): SlotLimit | undefined {
  return limits.toSorted((a, b) => a.limit - a.taken - (b.limit - b.taken)).find(({ of }) => of !== 'server');
}

function foretell(slots: ProxySlots, losesServer: boolean): string[] {
  const { name, mayLeak } = slots;
  const tightest = findTightest(slots);
  if (!tightest) return [];
  const leaks = mayLeak && losesServer;
  const dead = `Each failure of a server can leave dead connections in HAProxy, also those of your applications, until you reload it. The harness starts no run that could exhaust its maxconn.`;
  return [
    ...(leaks ? [dead] : []),
    ...(leaks || 2 * tightest.taken > tightest.limit ? [`${describeSlots(name, tightest)}.`] : []),
  ];
}

function describeChange(was: ProxySlots, is: ProxySlots): string[] {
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
