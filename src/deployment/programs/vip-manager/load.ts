import { parseEndpoints } from '../../../cluster/source/addresses.js';
import type { Instance } from '../../deployment.js';
import { locateLine, type SourceFile } from '../../../cluster/source/source.js';
import { addCopies, IN_ORDER, note, toInstance, type Placed, type VipContext } from '../vip/context.js';
import {
  entriesOf,
  readVipManager,
  type VipManagerConfig,
} from '../../../cluster/components/vip-manager/config-file.js';
import type { ParsedVipManager } from './parse.js';
import { resolveEntries } from './resolve.js';

/** Places each vip-manager, and resolves its addresses, key and member. */
export function resolveVipManagers(
  all: readonly ParsedVipManager[],
  version: string | undefined,
  context: VipContext,
): Instance<VipManagerConfig>[] {
  return placeVipManagers(all, context).map((one) =>
    toInstance(one, readVipManager(resolveEntries(one, context), version)),
  );
}

function placeVipManagers(all: readonly ParsedVipManager[], context: VipContext): Placed<ParsedVipManager>[] {
  const { hosts, findings, isComplete } = context;
  const named = all.map(({ entries }) => {
    const { value, dcsType, endpoints } = readVipManager(entries);
    if (dcsType.value === 'patroni') return hosts.at(parseEndpoints(endpoints[0]?.value)[0]?.host ?? '');
    return hosts.network.machines.find(({ name }) => name !== undefined && name === value?.value)?.node;
  });
  // Where two files name one member, one of them is a copy by mistake.
  const unique = named.map((node) => (named.indexOf(node) === named.lastIndexOf(node) ? node : undefined));
  const placed = hosts.place(all, {
    signs: [(one) => unique[all.indexOf(one)]],
    guess: (_one, taken) => hosts.nodes.find((node) => !taken.includes(node)) ?? '',
  });
  for (const { host, entries } of placed) {
    if (host.origin.kind === 'assumption')
      findings.assume('hosts of vip-manager', IN_ORDER, { kind: 'guess', guess: 'vip-manager' });
    if (host.value === '' && entries[0])
      note(findings, entries[0], { was: 'vip-manager', why: 'left out: each node has another file', kind: 'left-out' });
  }
  const others = hosts.nodes.filter(
    (node) =>
      all.length > 0 &&
      !isComplete &&
      !placed.some(({ host }) => host.value === node) &&
      !hosts.network.machine(node).onHost,
  );
  return addCopies(
    placed.filter(({ host }) => host.value !== ''),
    others,
    context,
  );
}

export function readStackVipManager(file: SourceFile, version: string | undefined): VipManagerConfig {
  return readVipManager(
    entriesOf(file.text).map((entry) => ({ ...entry, ...locateLine(file, entry.line) })),
    version,
  );
}
