import { consentName, primaryOf, type Impact, type Stake, type StateKind } from '../kind.js';
import type { StateReading, Unread } from '../reading.js';

const TITLES: Readonly<Record<Unread['part'], string>> = {
  dcs: 'the leader and the schedules',
  server: 'the role',
  slots: 'the slots',
  senders: 'the receivers of WAL',
  receiver: 'the replication',
  archiver: 'the archiver',
  configuration: 'the settings',
  commits: 'the value of synchronous_commit',
  drift: 'the configuration files',
  preparedTransactions: 'the prepared transactions',
  subscriptions: 'the subscriptions',
  jobs: 'the running backups',
  databases: 'the databases',
  unlogged: 'the unlogged tables',
};

/** What could not be read may hold anything that the other kinds protect. */
export const unread: StateKind = {
  name: 'unread',
  stakes: (state, impact) =>
    gapsOf(state, (one) => isAtStake(one, state, impact)).map(({ place, what, reason, hasRows }): Stake => ({
      consent: consentName('unread', place),
      text: `Could not read ${what} (${reason}), so what can be lost there is unknown.`,
      mayPass: true,
      ...(hasRows && { losesRows: true }),
    })),
  compare: (before, after) => [
    ...gapsOf(after, () => true).map(({ what, reason }) => `Unknown: could not read ${what} afterwards (${reason}).`),
    ...gapsOf(before, (one) => !after.unread.some((other) => placeOf(other) === placeOf(one))).map(
      ({ what, reason }) => `Unknown: could not read ${what} beforehand (${reason}).`,
    ),
  ],
};

function isAtStake({ part, member }: Unread, state: StateReading, impact: Impact): boolean {
  if (part === 'unlogged' && member === primaryOf(state)?.name) return impact.movesLead || impact.crashesLeader;
  const hit = [...impact.reloads, ...impact.disconnects];
  return part !== 'archiver' && part !== 'commits' && (member === undefined ? hit.length > 0 : hit.includes(member));
}

const placeOf = ({ database, member }: Unread): string => database ?? member ?? 'dcs';

/** One for each database or member, however many of its parts are missing. */
function gapsOf(
  state: StateReading,
  counts: (one: Unread) => boolean,
): { place: string; what: string; reason: string; hasRows: boolean }[] {
  const all = state.unread.filter(counts);
  return all
    .filter((one) => one === all.find((other) => placeOf(other) === placeOf(one)))
    .map((first) => {
      const { database, member, reason } = first;
      const parts = all.filter((one) => placeOf(one) === placeOf(first)).map(({ part }) => part);
      const listed = parts.includes('server') ? 'the state' : parts.map((part) => TITLES[part]).join(', ');
      const where = database === undefined ? member : `the database ${database}`;
      return {
        place: placeOf(first),
        what: where ? `${listed} of ${where}` : listed,
        reason,
        hasRows: parts.includes('unlogged'),
      };
    });
}
