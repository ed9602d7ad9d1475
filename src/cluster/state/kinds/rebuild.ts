import { isTruthy, sectionOf } from '../../components/patroni/values.js';
import { shareStakes, type SharedStake, type StateKind } from '../kind.js';
import type { MemberReading, StateReading } from '../reading.js';

/** The consent to a run after which a member may need `patronictl reinit`. */
export const REINIT = 'reinit';

/** What becomes of a member that has WAL which the new leader lacks (Patroni's postgresql/rewind.py). */
export const rebuild: StateKind = {
  name: 'rebuild',
  stakes: (state, { rewinds }) => (rewinds ? shareStakes(state, (member) => predictRebuild(member, state)) : []),
};

function predictRebuild({ server, drift }: MemberReading, { dcs }: StateReading): SharedStake[] {
  // What was not read is left to the kind `unread`.
  if (!drift && !dcs) return [];
  const settings = drift?.onDivergence ?? sectionOf(dcs?.config['postgresql']);
  const isOn = isTruthy(settings['use_pg_rewind']);
  if (isOn && server?.allowsRewind !== false) return [];
  const lack = (members: string): string => {
    if (isOn) return `pg_rewind cannot work on ${members}: it needs wal_log_hints=on or data checksums.`;
    return drift
      ? `use_pg_rewind is off on ${members}.`
      : `use_pg_rewind is not in the dynamic configuration, and the files of ${members} were not read.`;
  };
  if (isTruthy(settings['remove_data_directory_on_diverged_timelines']))
    return [{ text: (members) => `${lack(members)} Patroni replaces a diverged member's data by a new copy.` }];
  return [{ consent: REINIT, text: (members) => `${lack(members)} ${STAYS_OUT}` }];
}

export const STAYS_OUT = 'An old leader can stay out of the cluster until `patronictl reinit` copies all data anew.';
