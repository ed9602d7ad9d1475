import { compareMembers, consentName, type Stake, type StateKind } from '../kind.js';
import type { MemberReading, Sender, StateReading } from '../reading.js';
import { slotOfMember } from '../../components/patroni/slot-name.js';

/** Receivers of WAL that are no members: subscribers, standby clusters, pg_receivewal. */
export const receivers: StateKind = {
  name: 'receivers',
  stakes: (state, { rewinds, disconnects }) =>
    state.members.flatMap((member) =>
      foreignOf(member.senders ?? [], state).flatMap((sender): Stake[] => {
        const title = `${titleOf(sender)} receives WAL from ${member.name}, and is not a member.`;
        if (rewinds && !waitsForStandbys(sender, member)) {
          const text = `${title} It can keep changes that the cluster loses in a forced failover.`;
          return [{ consent: consentName('receiver', nameOf(sender)), text }];
        }
        const text = `${title} It can lose its connection, and has to reconnect by itself.`;
        return disconnects.includes(member.name) ? [{ text }] : [];
      }),
    ),
  compare: (before, after) => {
    const namesIn = (state: StateReading): string[] =>
      state.members.flatMap(({ senders = [] }) => foreignOf(senders, state).map(nameOf));
    const missingIn = (state: StateReading, senders: Sender[]): Sender[] =>
      foreignOf(senders, before).filter((sender) => !namesIn(state).includes(nameOf(sender)));
    return compareMembers([before, after], 'senders', (was, is, member) => [
      ...missingIn(after, was).map((sender) => `${titleOf(sender)} no longer receives WAL from ${member}.`),
      ...missingIn(before, is).map((sender) => `${titleOf(sender)} now receives WAL from ${member}.`),
    ]);
  },
};

/** A base backup belongs to the kind `jobs`. */
function foreignOf(senders: readonly Sender[], { members, dcs }: StateReading): Sender[] {
  // PostgreSQL cuts an application_name after 63 bytes.
  const isMember = ({ name, slot }: Sender): boolean =>
    [...members, ...(dcs?.members ?? [])].some(
      (one) => one.name.slice(0, 63) === name || slotOfMember(one.name) === slot,
    );
  const isOfBackup = ({ state, slot }: Sender): boolean => state === 'backup' || /^pg_basebackup_\d+$/.test(slot ?? '');
  return senders.filter((sender) => !isMember(sender) && !isOfBackup(sender));
}

const nameOf = ({ name, slot, address }: Sender): string => name || (slot ?? address ?? 'local');
const titleOf = (sender: Sender): string =>
  `The client ${nameOf(sender)}${sender.address ? ` at ${sender.address}` : ''}`;

/** PostgreSQL 17 sends nothing through a failover slot that the standbys of this setting lack. */
function waitsForStandbys({ slot }: Sender, { slots = [], configuration }: MemberReading): boolean {
  const isFailover = slots.some((one) => one.name === slot && one.isFailover);
  return isFailover && Boolean(configuration?.inForce['synchronized_standby_slots']);
}
