import type { StackNode } from '../../cluster/components/cluster.js';
import { folderOf, type Dcs, type KeyPlace } from '../../cluster/components/dcs.js';
import { messageOf } from '../../core/errors.js';

/** The keys that a DCS shows. Without `whyUnlisted`, it is known to have no other users than theirs. */
export async function listKeys(
  dcs: Dcs,
  node: StackNode,
  cluster: KeyPlace,
): Promise<{ keys: readonly string[]; whyUnlisted: string | undefined }> {
  let keys: string[] = [];
  try {
    keys = await dcs.allKeys(node);
    return { keys, whyUnlisted: await dcs.explainHiddenUsers?.(node, cluster) };
  } catch (error) {
    return { keys, whyUnlisted: `its keys could not be listed (${messageOf(error).trim()})` };
  }
}

/** The keys of Kubernetes' API server. */
const KUBERNETES = /^(registry\/|compact_rev_key$)/;

/** Other Patroni clusters by their scope, and other programs by the first part of their keys. */
export function otherUsers(keys: readonly string[], cluster: KeyPlace): string[] {
  return [...new Set(findOwners(keys, cluster))].sort();
}

function findOwners(keys: readonly string[], cluster: KeyPlace): string[] {
  const paths = keys.map((key) => key.replace(/^\/+/, '')).filter((key) => !key.startsWith(`${folderOf(cluster)}/`));
  const folders = paths.flatMap((path) => /^(.+)\/(?:initialize|leader|config|members\/[^/]+)$/.exec(path)?.[1] ?? []);
  return paths.map((path) => {
    const group = folders.find((one) => path.startsWith(`${one}/`));
    if (group === undefined && KUBERNETES.test(path)) return 'kubernetes';
    // The groups of Citus are numbered folders below the scope, and its coordinator's is 0.
    const parent = /^(.+)\/\d+$/.exec(group ?? '')?.[1];
    const folder = parent !== undefined && folders.includes(`${parent}/0`) ? parent : group;
    const scope = folder?.split('/').at(-1);
    // Consent for our own cluster must not cover its namesake in another namespace.
    const name = scope ?? path.split('/')[0] ?? '';
    return name === cluster.scope ? (folder ?? `/${name}`) : name;
  });
}
