import { consentName, primaryOf, type Stake, type StateKind } from '../kind.js';
import { MOST_ROWS, type UnloggedRelation } from '../reading.js';

/** PostgreSQL resets unlogged relations whenever it starts in recovery, as it does after a crash and as a standby. */
export const unlogged: StateKind = {
  name: 'unlogged',
  stakes: (state, { movesLead, crashesLeader }) => {
    const relations = movesLead || crashesLeader ? (primaryOf(state)?.unlogged ?? []) : [];
    return relations.map((relation): Stake => {
      const { kind, database, name, owner } = relation;
      const fate = kind === 'table' ? 'has rows. It is emptied' : 'is in use. It is reset';
      return {
        consent: consentName(owner === null ? kind : 'table', `${database}.${owner ?? name}`),
        text: `${titleOf(relation)} ${fate} when the leader steps down or crashes.`,
        losesRows: true,
      };
    });
  },
  compare: (before, after) => {
    const [was, is] = [primaryOf(before)?.unlogged, primaryOf(after)?.unlogged];
    if (!was) return [];
    const isRead = ({ database }: UnloggedRelation): boolean => !after.unread.some((one) => one.database === database);
    return was.flatMap((relation) => {
      const { kind, database, name, count } = relation;
      if (!is || !isRead(relation)) return [`${titleOf(relation)} could not be read again.`];
      const now = is.find((one) => one.database === database && one.name === name)?.count;
      if (now !== undefined && now >= count) return [];
      if (kind === 'sequence')
        return [`${titleOf(relation)} was at ${count}, and ${now ? `is at ${now}` : 'was reset'}.`];
      return [`${titleOf(relation)} had ${formatRows(count)}, and ${now ? `has ${formatRows(now)}` : 'is empty'}.`];
    });
  },
};

const titleOf = ({ kind, database, name }: UnloggedRelation): string =>
  `The unlogged ${kind} ${name} in the database ${database}`;

function formatRows(count: number): string {
  return `${count.toLocaleString('en-US')}${count < MOST_ROWS ? '' : ' or more'} ${count === 1 ? 'row' : 'rows'}`;
}
