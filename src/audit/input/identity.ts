import { memberName, valueAt } from '../../cluster/components/patroni/node-config.js';
import { parseInteger } from '../../cluster/components/patroni/values.js';
import { UNKNOWN_SCOPE, type Identity } from '../../run/rehearsal/script/site.js';
import { decidedText } from '../../cluster/source/addresses.js';
import type { Input } from '../../deployment/input/input.js';

/** HAProxy's names for its servers need not be those of the members, so they only count. */
export function identifyCluster({ imported, stack }: Input): Identity {
  const [cluster, nodes] = [imported?.source.cluster, imported?.deployment.nodes.files];
  const [first] = nodes?.values() ?? [];
  const group = parseInteger(valueAt(first?.values, ['citus', 'group'])) ?? undefined;
  if (cluster) {
    const { scope, members, systemId } = cluster;
    return { scope, members: members.map(({ name }) => name), size: members.length, systemId, group };
  }
  const files = [...(nodes ?? [])].flatMap(([node, { values }]) =>
    (stack.layout?.nodes[node]?.cluster ?? 1) === 1 ? [values] : [],
  );
  return {
    scope: decidedText(files[0]?.['scope']) ?? UNKNOWN_SCOPE,
    members: [...new Set(files.flatMap((values) => decidedText(memberName(values)) ?? []))],
    size: stack.nodes,
    systemId: undefined,
    group,
  };
}
