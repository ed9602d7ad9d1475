import { readDynamicConfig } from '../components/patroni/dynamic-config.js';
import { SLOT_KEYS } from '../components/patroni/ignored.js';
import { sectionOf } from '../components/patroni/values.js';
import type { DcsState, Slot } from './reading.js';
import { slotOfMember } from '../components/patroni/slot-name.js';

/** Whose a slot is: Patroni's for a member, Patroni's by the setting `slots`, or made by hand. */
export function ownerOfSlot(
  { name }: Pick<Slot, 'name'>,
  { members, config }: DcsState,
): 'member' | 'permanent' | 'user' {
  if (members.some((member) => slotOfMember(member.name) === name)) return 'member';
  const permanent = SLOT_KEYS.map((key) => sectionOf(config[key]));
  const usesSlots = readDynamicConfig(config).postgresql.use_slots;
  return usesSlots && permanent.some((slots) => Object.hasOwn(slots, name)) ? 'permanent' : 'user';
}

/** Whether `ignore_slots` matches it (postgresql/slots.py, ignore_replication_slot). */
export function isSpared(slot: Slot, { config }: DcsState): boolean {
  const matchers: unknown = config['ignore_slots'];
  const matches = (matcher: unknown): boolean =>
    (['name', 'type', 'database', 'plugin'] as const).every((key) => {
      const wanted = sectionOf(matcher)[key];
      return !wanted || wanted === slot[key];
    });
  return Array.isArray(matchers) && matchers.some(matches);
}
