import { scalarText } from '../../cluster/components/patroni/values.js';
import { UsageError } from '../../core/errors.js';
import { candidatesAmong, listPods, openPod, volumeOf, type PodHost } from './open-pod.js';
import { ask } from '../../infra/remote/kube/api.js';
import { type KubeAccess, accessOf } from '../../infra/remote/kube/kubectl.js';
import { hasLabels, type Labels, type List, type Pod } from '../../infra/remote/kube/pod.js';
import type { PodLayout } from '../../cluster/topology/layout.js';
import { dataDirectoryOf, portIn, readPatroni, type Patroni, UNIT } from '../import/hosts/read-node.js';
import { type ReadOptions, readHosts, MEMBERS } from '../import/hosts/read-hosts.js';
import type { HostFacts } from '../../cluster/deployment/host-facts.js';
import { requireRights, TO_AUDIT } from '../../infra/remote/kube/rights.js';
import { tunnelTo } from '../../infra/remote/kube/tunnel.js';
import { supervisorOf, withSupervisors } from './supervisor.js';

export interface PodPatroni extends Patroni {
  host: PodHost;
}

/** A PodDisruptionBudget. */
export interface Budget {
  spec: {
    selector?: { matchLabels?: Labels; matchExpressions?: { key: string; operator: string; values?: string[] }[] };
  };
  status?: { disruptionsAllowed: number };
}

/** A pod is read as a host is. It has no unit, no proxy and no member of a DCS, so nothing is said of those. */
export async function readPods(options: ReadOptions): Promise<HostFacts> {
  const { access, cluster: name } = await accessOf(options);
  await requireRights(access, TO_AUDIT);
  const [{ scope, patronis }, budgets] = await Promise.all([patronisOf(access, name), listBudgets(access)]);
  const hosts = patronis.map(({ host }) => host);
  // Every user of this machine can connect to a tunnel, and a REST API may have no login.
  const facts = await readHosts(hosts, { ...options, cluster: scope }).finally(() =>
    Promise.all(hosts.map(({ ref }) => tunnelTo(ref).close())),
  );
  const pods = describePods(patronis, budgets);
  const supervisors = await Promise.all(patronis.map(async (one) => [one.host.name, await supervisorOf(one)] as const));
  facts.reasons.set(UNIT, 'what restarts it in a pod is not read');
  for (const subject of ["etcd's heartbeat and election", 'members of the DCS'])
    facts.reasons.set(subject, 'not readable from a pod');
  facts.reasons.set('client route', 'the twin has no Services');
  return {
    ...facts,
    nodes: facts.nodes.map((node) => ({ ...node, pod: pods.get(node.host.name) })),
    changes: withSupervisors(
      facts.changes.filter(({ was }) => was !== MEMBERS),
      new Map(supervisors),
    ),
  };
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

async function listBudgets(access: KubeAccess): Promise<Budget[]> {
  const path = `/apis/policy/v1/namespaces/${access.namespace}/poddisruptionbudgets`;
  return (await ask<List<Budget>>(access, { path })).items;
}

function selects({ spec: { selector } }: Budget, pod: Pod): boolean {
  if (!selector || !hasLabels(pod, selector.matchLabels ?? {})) return false;
  return (selector.matchExpressions ?? []).every(({ key, operator, values }) => {
    const value = pod.metadata.labels?.[key];
    const isMatch = value !== undefined && (values?.includes(value) ?? true);
    return isMatch === (operator === 'In' || operator === 'Exists');
  });
}

/** What the rules need to know of each member's pod, by its name. */
export function describePods(patronis: readonly PodPatroni[], budgets: readonly Budget[]): Map<string, PodLayout> {
  const pods = patronis.map(({ host }) => host.pod);
  const nodes = [...new Set(pods.map(({ spec }) => spec.nodeName))];
  // One that lets all of its members go is as good as none.
  const hasBudget = budgets.some(
    (budget) => pods.filter((pod) => selects(budget, pod)).length > (budget.status?.disruptionsAllowed ?? Infinity),
  );
  const layoutOf = (patroni: PodPatroni): PodLayout => {
    const { host } = patroni;
    const volume = volumeOf(host, dataDirectoryOf(patroni));
    const probe = host.container.livenessProbe;
    const asked = [probe?.httpGet?.path, ...(probe?.exec?.command ?? [])].join(' ');
    const port = host.container.ports?.find(
      ({ name }) => name !== undefined && name === probe?.tcpSocket?.port,
    )?.containerPort;
    const needsPostgres =
      /pg_isready|psql|(^|:\d+)\/(health|readiness|primary|master|leader|replica|read-only|read-write)?(\?|\s|$)/.test(
        asked,
      ) || (port ?? probe?.tcpSocket?.port) === portIn(patroni, 'postgresql');
    return {
      node: nodes.indexOf(host.pod.spec.nodeName) + 1,
      hasBudget,
      losesData: !volume || (volume.emptyDir ?? volume.ephemeral) !== undefined,
      gracePeriodMs: 1000 * host.pod.spec.terminationGracePeriodSeconds,
      ...(probe && {
        liveness: {
          afterMs: 1000 * probe.periodSeconds * probe.failureThreshold,
          needsPostgres,
          ...(asked.includes('/liveness') && { asksPatroni: true }),
        },
      }),
    };
  };
  return new Map(patronis.map((patroni) => [patroni.host.name, layoutOf(patroni)]));
}
