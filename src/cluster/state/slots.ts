import { scalarText, sectionOf } from '../components/patroni/values.js';
import type { DcsState, Slot } from './reading.js';

/** The name of the slot that Patroni keeps for a member (dcs/__init__.py, slot_name_from_member_name). */
export function slotOfMember(name: string): string {
  const spell = (char: string): string =>
    '-.'.includes(char) ? '_' : `u${String(char.codePointAt(0)).padStart(4, '0')}`;
  return name
    .toLowerCase()
    .replaceAll(/[^a-z\d_]/gu, spell)
    .slice(0, 63);
}

/** Whose a slot is: Patroni's for a member, Patroni's by the setting `slots`, or made by hand. */
export function ownerOfSlot(
  { name }: Pick<Slot, 'name'>,
  { members, config }: DcsState,
): 'member' | 'permanent' | 'user' {
  if (members.some((member) => slotOfMember(member.name) === name)) return 'member';
  const permanent = ['slots', 'permanent_slots', 'permanent_replication_slots'].map((key) => sectionOf(config[key]));
  const usesSlots = !/^(false|off|no|0)$/i.test(scalarText(sectionOf(config['postgresql'])['use_slots']));
  return usesSlots && permanent.some((slots) => Object.hasOwn(slots, name)) ? 'permanent' : 'user';
}
