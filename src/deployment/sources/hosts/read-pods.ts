import { volumeOf } from '../../../targets/kube/open-pod.js';
import { ask } from '../../../infra/remote/kube/api.js';
import { type KubeAccess, accessOf } from '../../../infra/remote/kube/kubectl.js';
import { hasLabels, type Labels, type List, type Pod } from '../../../infra/remote/kube/pod.js';
import type { PodLayout } from '../../../cluster/topology/layout.js';
import { dataDirectoryOf, portIn, UNIT } from '../../../targets/inspect/patroni.js';
import { type ReadOptions, readHosts, MEMBERS } from './read-hosts.js';
import type { HostFacts } from '../../../cluster/source/host-facts.js';
import { requireRights, TO_AUDIT } from '../../../infra/remote/kube/rights.js';
import { tunnelTo } from '../../../infra/remote/kube/tunnel.js';
import { supervisorOf, withSupervisors } from '../../../targets/kube/supervisor.js';
import { patronisOf, type PodPatroni } from '../../../targets/kube/members.js';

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
          ...(probe.terminationGracePeriodSeconds && { gracePeriodMs: 1000 * probe.terminationGracePeriodSeconds }),
          ...(asked.includes('/liveness') && { asksPatroni: true }),
        },
      }),
    };
  };
  return new Map(patronis.map((patroni) => [patroni.host.name, layoutOf(patroni)]));
}
