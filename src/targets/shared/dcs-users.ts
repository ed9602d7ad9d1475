import { folderOf, type KeyPlace } from '../../cluster/components/dcs.js';

/** The keys of Kubernetes' API server. */
const KUBERNETES = /^(registry\/|compact_rev_key$)/;

/** Other Patroni clusters by their scope, and other programs by the first part of their keys. */
export function otherUsers(keys: readonly string[], cluster: KeyPlace): string[] {
  const paths = keys.map((key) => key.replace(/^\/+/, '')).filter((key) => !key.startsWith(`${folderOf(cluster)}/`));
  const folders = paths.flatMap((path) => /^(.+)\/(?:initialize|leader|config|members\/[^/]+)$/.exec(path)?.[1] ?? []);
  const names = paths.map((path) => {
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
  return [...new Set(names)].sort();
}

/** A consent in which Kubernetes also has its present name. Release 0.8.0 asked for the first part of its keys. */
export function withPresentNames(consent: readonly string[]): readonly string[] {
  return consent.includes('registry') && !consent.includes('kubernetes') ? [...consent, 'kubernetes'] : consent;
}
