import { withValue } from '../../cluster/components/patroni/node-config.js';
import { sectionOf } from '../../cluster/components/patroni/values.js';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { readStackPatroni } from '../programs/patroni/load.js';
import type { TwinPart } from '../program-kind.js';
import { usesSlots } from '../files.js';
import { hasLogicalWal, logicalSlotsOf, type LogicalSlot } from '../programs/patroni/logical-slots.js';
import type { ConsumerSlot } from '../../verdict/hazards/promises.js';
import type { Input, Stack } from './input.js';

const NAME = 'analytics';
const LEAST_PROTECTED_FIRST = ['unprotected', 'failover', 'permanent'];

/** Undefined where the files tell of no logical slot, or none can exist. */
export function consumerSlotOf({ stack, running }: Input): ConsumerSlot | undefined {
  const patroni = readStackPatroni({ stack: stack as TwinPart });
  if (stack.project || stack.layout?.isStandbyCluster || !hasLogicalWal(patroni)) return undefined;
  const rank = ({ kind }: LogicalSlot): number => LEAST_PROTECTED_FIRST.indexOf(kind);
  const [slot] = logicalSlotsOf(patroni).toSorted((a, b) => rank(a) - rank(b));
  if (!slot) return undefined;
  const { kind } = slot;
  // Since 4.1, Patroni leaves failover slots alone by itself. The twin may have an older one.
  const isIgnored = slot.isIgnored || (kind === 'failover' && isSince(running?.patroni ?? '4.1', '4.1'));
  return { kind, isIgnored, isCreated: kind === 'permanent' && usesSlots({ deployment: { patroni } }) };
}

/** The twin with a subscriber. Whether its slot survives is left to the user's own settings. */
export function withConsumer(stack: Stack, { kind, isIgnored, isCreated }: ConsumerSlot): Stack {
  const entry = { type: 'logical', database: 'app', plugin: 'pgoutput' };
  const patroni = {
    ...withValue(sectionOf(stack.patroni), ['slots', NAME], kind === 'permanent' ? entry : null),
    ...(isIgnored && { ignore_slots: [{ name: NAME }] }),
  };
  const subscriberSlot = kind === 'permanent' && !isCreated ? 'unprotected' : kind;
  return { ...stack, subscriber: true, patroni, settings: { ...stack.settings, subscriberSlot } };
}
