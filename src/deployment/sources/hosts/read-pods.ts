import { volumeOf } from '../../../targets/kube/open-pod.js';
import { ask } from '../../../infra/remote/kube/api.js';
import { type KubeAccess, accessOf } from '../../../infra/remote/kube/kubectl.js';
import { hasLabels, type Labels, type List, type Pod } from '../../../infra/remote/kube/pod.js';
import type { PodLayout } from '../../../cluster/topology/layout.js';
import { dataDirectoryOf, portIn, UNIT } from '../../../targets/inspect/patroni.js';
import { type ReadOptions, readHosts, MEMBERS } from './read-hosts.js';
import type { HostFacts, Notes } from '../../../cluster/source/host-facts.js';
import { lacking, requireRights, TO_AUDIT } from '../../../infra/remote/kube/rights.js';
import { tunnelTo } from '../../../infra/remote/kube/tunnel.js';
import { supervisorOf, withSupervisors } from '../../../targets/kube/supervisor.js';
import { patronisOf, type PodPatroni } from '../../../targets/kube/members.js';
import { DCS_OF_PODS } from '../../../cluster/components/dcs-models.js';
import { usedDcsSection } from '../../../cluster/components/patroni/node-config.js';
import { UsageError } from '../../../core/errors.js';
import { describeRouting } from '../../../targets/kube/find.js';
import { chooseServices, type Routing, type Service } from '../../../targets/kube/services.js';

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
  const [found, budgets] = await Promise.all([patronisOf(access, name), listBudgets(access)]);
  const { scope, patronis } = found;
  const hosts = patronis.map(({ host }) => host);
  const facts = await readHosts(hosts, { ...options, cluster: scope }).finally(() =>
    Promise.all(hosts.map(({ ref }) => tunnelTo(ref).close())),
  );
  const pods = describePods(patronis, budgets);
  const supervisors = await Promise.all(patronis.map(async (one) => [one.host.name, await supervisorOf(one)] as const));
  facts.reasons.set(UNIT, 'what restarts it in a pod is not read');
  const leader = patronis.find(({ host }) => host.name === facts.leader);
  const isInKubernetes = leader && usedDcsSection(leader.values) === DCS_OF_PODS;
  const services =
    isInKubernetes && (await readServices(access, describeRouting(found, leader, access.namespace, name), facts));
  return {
    ...facts,
    ...(services && { services }),
    nodes: facts.nodes.map((node) => ({ ...node, pod: pods.get(node.host.name) })),
    changes: withSupervisors(
      facts.changes.filter(({ was }) => was !== MEMBERS),
      new Map(supervisors),
    ),
  };
}

/** Returns the Services that `drill` would take. Where there is none, that is noted as an open edge. */
async function readServices(access: KubeAccess, routing: Routing, { changes }: Notes): Promise<HostFacts['services']> {
  const note = (why: string): HostFacts['services'] => {
    changes.push({
      at: 'not known',
      was: 'the Service of the leader',
      why,
      kind: 'assumed',
      affects: 'way',
      name: 'service',
    });
    return {};
  };
  if ((await lacking(access, ['list services'])).length > 0)
    return note('assumed: one follows the leader; you lack the right to list services');
  const { items } = await ask<List<Service>>(access, { path: 'services' });
  try {
    return chooseServices(items, routing, []);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return note(
      "assumed: applications find the leader, although no Service selects it by Patroni's label for its role",
    );
  }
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
