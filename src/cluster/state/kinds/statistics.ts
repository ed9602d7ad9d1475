import { compareMembers, type StateKind } from '../kind.js';

/** Cumulative statistics are not in the WAL. Every cluster has them and they grow again, so they need no consent. */
export const statistics: StateKind = {
  name: 'statistics',
  stakes: (_state, { restarts }) => {
    const text =
      "A crash or a rewind resets a member's table statistics (pg_stat_*) and pg_stat_statements, and a new leader has only its own. Autovacuum relies on these counters.";
    return restarts.length > 0 ? [{ text }] : [];
  },
  compare: (before, after) => {
    const reset = compareMembers([before, after], 'server', (was, is, member) =>
      was.statisticsSince === is.statisticsSince ? [] : [member],
    );
    if (reset.length === 0) return [];
    return [
      `The statistics (pg_stat_*) were reset on ${reset.join(', ')}. A crash also empties pg_stat_statements. Run ANALYZE on the leader, so that autovacuum knows the dead rows.`,
    ];
  },
};
