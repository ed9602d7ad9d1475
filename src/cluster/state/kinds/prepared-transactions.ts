import { primaryOf, type StateKind } from '../kind.js';

/** They are in the WAL, so they are as safe as any commit, and need no consent. */
export const preparedTransactions: StateKind = {
  name: 'prepared-transactions',
  stakes: (state, { movesLead, crashesLeader }) => {
    const hasAny = (primaryOf(state)?.preparedTransactions ?? []).length > 0;
    const text = 'The cluster has prepared transactions. They survive a crash and a failover, and keep their locks.';
    return hasAny && (movesLead || crashesLeader) ? [{ text }] : [];
  },
  compare: (before, after) => {
    const [was = [], is] = [before, after].map((state) => primaryOf(state)?.preparedTransactions);
    return was
      .filter(({ gid }) => is?.every((one) => one.gid !== gid))
      .map(({ gid, database }) => `The transaction ${gid} in the database ${database} is no longer prepared.`);
  },
};
