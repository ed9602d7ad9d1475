import { scalarText } from '../../cluster/components/patroni/values.js';
import { UsageError } from '../../core/errors.js';
import { candidatesAmong, listPods, openPod, type PodHost } from './open-pod.js';
import type { KubeAccess } from '../../infra/remote/kube/kubectl.js';
import { hasLabels, type Pod } from '../../infra/remote/kube/pod.js';
import { readPatroni, type Patroni } from '../inspect/patroni.js';

export interface PodPatroni extends Patroni {
  host: PodHost;
}

/**
 * The Patronis of the cluster of that name, and all pods of the namespace.
 * @throws UsageError `NO_PATRONI`; and as openPod and readPatroni.
 */
export async function patronisOf(
  access: KubeAccess,
  name: string,
): Promise<{ scope: string; patronis: [PodPatroni, ...PodPatroni[]]; pods: Pod[] }> {
  const pods = await listPods(access);
  const read = async (pod: Pod): Promise<PodPatroni[]> => {
    const host = await openPod(access, pod);
    return host?.programs[0] ? [{ ...(await readPatroni(host, host.programs[0])), host }] : [];
  };
  const all = (await Promise.all(candidatesAmong(pods, access, name).map(read))).flat();
  const [first, ...others] = membersNamed(all, name);
  if (first) return { scope: scopeOf(first), patronis: [first, ...others], pods };
  const scopes = [...new Set(all.map(scopeOf))];
  const message = `expected a running Patroni of ${name} in the namespace ${access.namespace}, got ${scopes.join(', ') || 'none'}`;
  throw new UsageError(message, { code: 'NO_PATRONI' });
}

function scopeOf({ values }: Patroni): string {
  return scalarText(values['scope']);
}

/** Those of the cluster that a name selects. A scope that is the name itself comes first. */
export function membersNamed(all: readonly PodPatroni[], name: string): PodPatroni[] {
  const exact = all.filter((one) => scopeOf(one) === name);
  return exact.length > 0 ? exact : all.filter((one) => scopesFor(name, [one.host.pod]).includes(scopeOf(one)));
}

/**
 * Crunchy's and Percona's operators add `-ha`, and label the pods with the name. No other scope counts, since the name
 * is also the consent to break the cluster.
 */
export function scopesFor(name: string, pods: readonly Pod[]): string[] {
  const hasSuffix = pods.some((pod) => hasLabels(pod, { 'postgres-operator.crunchydata.com/cluster': name }));
  return hasSuffix ? [name, `${name}-ha`] : [name];
}
