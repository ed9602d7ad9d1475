import { z } from 'zod';
import { readTags } from '../../../cluster/components/patroni/tags.js';
import type { Analysis } from '../analysis.js';
import type { Facts } from '../events/facts.js';
import { parseIfJson } from '../../../core/json.js';

/** What Patroni's key `sync` said from `t` on. Without a leader, synchronous mode is not in force. */
export interface SyncKey {
  t: number;
  leader: string | null;
  standbys: string[];
  /** Above 0, a node that the key does not name can win too, by the votes of those that it names. */
  quorum: number;
}

const valueSchema = z.object({
  leader: z.string().nullish(),
  sync_standby: z.string().nullish(),
  quorum: z.number().nullish(),
});

/** Each change of the key. Empty where the DCS was not watched. */
export function listSyncKeys({ dcsKeys }: Facts): SyncKey[] {
  return dcsKeys.filter(({ key }) => key === 'sync').map(({ t, value }) => ({ t, ...parseSyncKey(value) }));
}

function parseSyncKey(value = '{}'): Omit<SyncKey, 't'> {
  const { leader, sync_standby: standbys, quorum } = valueSchema.safeParse(parseIfJson(value)).data ?? {};
  return { leader: leader || null, standbys: (standbys ?? '').split(',').filter(Boolean), quorum: quorum ?? 0 };
}

export function findSyncKey(facts: Facts, ms: number): SyncKey | undefined {
  return listSyncKeys(facts).findLast(({ t }) => t <= ms);
}

/** Whether the key keeps the node out of an election at that time. Patroni logs no reason for that (ha.py). */
export function isLeftOutOfSyncKey(facts: Facts, node: string, ms: number): boolean {
  const key = findSyncKey(facts, ms);
  // Patroni compares the names without case.
  const isNamed = [key?.leader, ...(key?.standbys ?? [])].some((name) => name?.toLowerCase() === node.toLowerCase());
  return key !== undefined && key.leader !== null && key.quorum === 0 && !isNamed;
}

/** The tags that the node had last reported by then. Older histories have only those of the scenario. */
export function findTags({ facts, scenario }: Analysis, node: string, ms: number): Record<string, unknown> {
  if (!facts.members.some(({ tags }) => tags)) return scenario.stack.tags?.[node] ?? {};
  const answers = facts.members.filter((member) => member.node === node && member.reachable);
  return (answers.findLast(({ t }) => t <= ms) ?? answers[0])?.tags ?? {};
}

/** The rule that keeps a node out of an election at that time, however fast the machine is. */
export function findBar(analysis: Analysis, node: string, ms: number): 'nofailover' | 'sync-key' | undefined {
  const { facts } = analysis;
  const reported = Object.entries(findTags(analysis, node, ms)).map(([name, value]) => [
    name,
    value !== 'false' && value,
  ]);
  if (readTags(Object.fromEntries(reported), facts.start?.versions.patroni).nofailover) return 'nofailover';
  return isLeftOutOfSyncKey(facts, node, ms) ? 'sync-key' : undefined;
}
