import { readTags } from '../../components/patroni/tags.js';
import { compareMembers, consentName, primaryOf, type Impact, type Stake, type StateKind } from '../kind.js';
import type { DcsState, MemberReading, Slot, StateReading } from '../reading.js';
import { isSpared, ownerOfSlot } from '../slots.js';

/** Replication slots that are not those of members. Their consumers cannot get back what such a slot held. */
export const slots: StateKind = {
  name: 'slots',
  stakes: (state, impact) =>
    state.members.flatMap((member) => (member.slots ?? []).flatMap((slot) => stakeOf(slot, member, state, impact))),
  compare: (before, after) => {
    const isListed = (slot: Slot): boolean =>
      !slot.isTemporary && [before.dcs, after.dcs].every((dcs) => !dcs || ownerOfSlot(slot, dcs) !== 'member');
    const ofPrimary = primaryOf(after)?.slots ?? [];
    return compareMembers([before, after], 'slots', (was, is, member) => {
      // Patroni and PostgreSQL make the copies on replicas anew by themselves.
      const isCopy = ({ name }: Slot): boolean =>
        member !== primaryOf(after)?.name &&
        ofPrimary.some((slot) => slot.name === name && (slot.isFailover || ownerOf(slot, after.dcs) === 'permanent'));
      const own = (list: Slot[]): Slot[] => list.filter((slot) => isListed(slot) && !isCopy(slot));
      const changed = own(was).flatMap((slot) => {
        const now = is.find(({ name }) => name === slot.name);
        if (!now) return [`${titleOf(slot)} is gone from ${member}.`];
        return now.isInvalid && !slot.isInvalid ? [`${titleOf(slot)} on ${member} has become invalid.`] : [];
      });
      const added = own(is).filter((slot) => !was.some(({ name }) => name === slot.name));
      return [...changed, ...added.map((slot) => `${titleOf(slot)} is new on ${member}.`)];
    });
  },
};

const titleOf = ({ type, name }: Slot): string => `The ${type} slot ${name}`;
const ownerOf = (slot: Slot, dcs: DcsState | undefined): string | undefined => dcs && ownerOfSlot(slot, dcs);

function stakeOf(slot: Slot, member: MemberReading, state: StateReading, impact: Impact): Stake[] {
  const { dcs } = state;
  const primary = primaryOf(state);
  if (!dcs || slot.isTemporary || slot.isInvalid) return [];
  const owner = ownerOfSlot(slot, dcs);
  // Patroni makes a physical slot of its own on every new leader.
  if (owner === 'member' || (owner === 'permanent' && slot.type === 'physical')) return [];
  const original = primary?.slots?.find(({ name }) => name === slot.name) ?? slot;
  const isCopied = owner === 'permanent' || original.isFailover || (slot.type === 'logical' && copiesSlots(member));
  const consent = consentName('slot', slot.name);
  const title = `${titleOf(slot)} on ${member.name}`;
  if (isCopied) {
    const lacking = member === primary && impact.movesLead ? candidatesWithout(slot, owner, state) : [];
    const text = `${title} has no usable copy on ${lacking.join(', ')}. After a failover there, its consumer would miss changes.`;
    return lacking.length > 0 ? [{ consent, text, mayPass: true }] : [];
  }
  if (!isSpared(slot, dcs)) {
    const text = `${title} is unknown to Patroni, which drops it when it next checks its slots.`;
    return impact.reloads.length + impact.disconnects.length > 0 ? [{ consent, text }] : [];
  }
  const isHit = impact.replaces.includes(member.name) || (member === primary && impact.movesLead);
  return isHit ? [{ consent, text: `${title} is not copied. A new leader lacks it, and a rewind removes it.` }] : [];
}

function copiesSlots({ configuration }: MemberReading): boolean {
  return configuration?.inForce['shared_preload_libraries']?.includes('pg_failover_slots') ?? false;
}

/** The replicas that could lead, and would not have the slot then. One that was not read is left to the kind `unread`. */
function candidatesWithout({ name, isFailover }: Slot, owner: string, state: StateReading): string[] {
  const isUsable = (copy: Slot): boolean =>
    copy.name === name &&
    !copy.isTemporary &&
    !copy.isInvalid &&
    (owner === 'permanent' || !isFailover || copy.isSynced);
  const mayLead = (member: MemberReading): boolean =>
    !readTags(state.dcs?.members.find((one) => one.name === member.name)?.tags).nofailover;
  return state.members
    .filter((member) => member !== primaryOf(state) && mayLead(member) && member.slots?.some(isUsable) === false)
    .map((member) => member.name);
}
