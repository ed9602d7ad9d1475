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
  return [...new Set(findOwners(keys, cluster).map(({ name }) => name))].sort();
}

/**
 * The Citus clusters that a consent names by the numbers of their groups, as release 0.8.0 asked for. That takes all
 * groups of a cluster, and no other user of the DCS may go by one of these numbers.
 */
export function resolveCitusGroups(keys: readonly string[], cluster: KeyPlace, consent: readonly string[]): string[] {
  const owners = findOwners(keys, cluster);
  const isNamed = ({ name, group }: Owner): boolean =>
    group !== undefined &&
    group !== cluster.scope &&
    consent.includes(group) &&
    owners.every((other) => other.name === name || (other.group ?? other.name) !== group);
  return otherUsers(keys, cluster).filter((name) => owners.filter((one) => one.name === name).every(isNamed));
}

/** The user of a key, with the number of its group if it is a Citus cluster. */
interface Owner {
  name: string;
  group?: string | undefined;
}

function findOwners(keys: readonly string[], cluster: KeyPlace): Owner[] {
  const paths = keys.map((key) => key.replace(/^\/+/, '')).filter((key) => !key.startsWith(`${folderOf(cluster)}/`));
  const folders = paths.flatMap((path) => /^(.+)\/(?:initialize|leader|config|members\/[^/]+)$/.exec(path)?.[1] ?? []);
  return paths.map((path) => {
    const group = folders.find((one) => path.startsWith(`${one}/`));
    if (group === undefined && KUBERNETES.test(path)) return { name: 'kubernetes' };
    // The groups of Citus are numbered folders below the scope, and its coordinator's is 0.
    const parent = /^(.+)\/\d+$/.exec(group ?? '')?.[1];
    const folder = parent !== undefined && folders.includes(`${parent}/0`) ? parent : group;
    const scope = folder?.split('/').at(-1);
    // Consent for our own cluster must not cover its namesake in another namespace.
    const name = scope ?? path.split('/')[0] ?? '';
    return {
      name: name === cluster.scope ? (folder ?? `/${name}`) : name,
      group: folder === group ? undefined : group?.split('/').at(-1),
    };
  });
}

/** A consent in which Kubernetes also has its present name. Release 0.8.0 asked for the first part of its keys. */
export function withPresentNames(consent: readonly string[]): readonly string[] {
  return consent.includes('registry') && !consent.includes('kubernetes') ? [...consent, 'kubernetes'] : consent;
}
