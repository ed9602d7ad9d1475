import { consentName, primaryOf, type StateKind } from '../kind.js';
import type { ServerParts } from '../reading.js';

/** The cluster as a subscriber. It confirms rows to the publisher before its own replicas have them. */
export const subscriptions: StateKind = {
  name: 'subscriptions',
  stakes: (state, { rewinds }) =>
    (primaryOf(state)?.subscriptions ?? [])
      .filter(({ isEnabled }) => isEnabled && rewinds)
      .map((one) => ({
        consent: consentName('subscription', `${one.database}.${one.name}`),
        text: `${titleOf(one)} can miss rows after a forced failover, since the publisher does not resend rows that the old leader had confirmed.`,
        losesRows: true,
      })),
  compare: (before, after) => {
    const [was = [], is] = [before, after].map((state) => primaryOf(state)?.subscriptions);
    return (is ? was : []).flatMap((one) => {
      const now = is?.find((other) => titleOf(other) === titleOf(one));
      if (now?.isEnabled === one.isEnabled) return [];
      return [`${titleOf(one)} is ${now ? `now ${now.isEnabled ? 'enabled' : 'disabled'}` : 'gone'}.`];
    });
  },
};

function titleOf({ name, database }: ServerParts['subscriptions'][number]): string {
  return `The subscription ${name} in the database ${database}`;
}
