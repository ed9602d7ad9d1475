import { ignoredLogicalSlots } from './slots.js';
import { parseBoolean, scalarText } from '../../../cluster/components/patroni/values.js';
import type { Setting } from '../../../cluster/source/edit.js';
import type { PatroniDeployment } from './load.js';
import type { ConsumerSlot } from '../../../verdict/hazards/promises.js';

/** A logical slot of which the files tell. */
export interface LogicalSlot extends Pick<ConsumerSlot, 'kind' | 'isIgnored'> {
  /** Empty where they tell only that there are some. */
  name: string;
  /** The primary has it. */
  exists?: true;
  setting: Setting;
}

export function hasLogicalWal({ shared }: PatroniDeployment): boolean {
  return scalarText(shared.parameters['wal_level']).toLowerCase() === 'logical';
}

/** `wal_level: logical` alone tells of no slot. `sync_replication_slots` and an output plugin have no use without one. */
export function logicalSlotsOf(patroni: PatroniDeployment): LogicalSlot[] {
  const { layout, shared, instances } = patroni;
  const isSynced = [shared, ...instances.map(({ config }) => config)].some(({ parameters }) =>
    parseBoolean(parameters['sync_replication_slots']),
  );
  const listed = (layout.logicalSlots ?? []).map(({ name, isValid, onPrimary }, index): LogicalSlot => {
    if (onPrimary)
      return {
        name,
        exists: true,
        kind: onPrimary.isFailover ? 'failover' : 'unprotected',
        isIgnored: onPrimary.isIgnored,
        setting: { of: 'dynamic', path: ['slots'] },
      };
    const setting = { of: 'layout', path: `logicalSlots.${index}` } as const;
    return { name, kind: isValid ? 'permanent' : 'unprotected', isIgnored: false, setting };
  });
  if (!hasLogicalWal(patroni)) return listed;
  const ignored = ignoredLogicalSlots(shared.dynamic['ignore_slots'])
    .filter((name) => !listed.some((slot) => name === '' || name === slot.name))
    .map((name): LogicalSlot => {
      const setting = { of: 'dynamic', path: ['ignore_slots'] } as const;
      return { name, kind: isSynced ? 'failover' : 'unprotected', isIgnored: true, setting };
    });
  // The twin has no pg_failover_slots, and so nothing to say of the slots that it copies.
  if (layout.slotLibrary === 'copies') return listed;
  if (listed.length + ignored.length > 0 || (!isSynced && !layout.slotLibrary)) return [...listed, ...ignored];
  const parameter = isSynced ? 'sync_replication_slots' : 'shared_preload_libraries';
  const setting = { of: 'dynamic', path: ['postgresql', 'parameters', parameter] } as const;
  // An entry with only a name may be for any slot.
  const isIgnored = shared.dynamic['ignore_slots'] !== undefined;
  return [{ name: '', kind: isSynced ? 'failover' : 'unprotected', isIgnored, setting }];
}
