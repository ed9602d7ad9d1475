import { isDcs } from '../../../cluster/components/dcs-models.js';
import { usedDcsSection } from '../../../cluster/components/patroni/node-config.js';
import { tryPyYaml } from '../../../cluster/components/patroni/pyyaml.js';
import { sectionOf } from '../../../cluster/components/patroni/values.js';
import { maskPlaceholders } from '../../../cluster/source/placeholders.js';
import type { Launch } from '../../../cluster/source/source.js';
import { findClusters, type Cluster } from './clusters.js';
import type { Plan } from './rendering.js';

/**
 * Makes one plan of playbooks that each set up other hosts of the same cluster, which shows by its scope and its DCS.
 * `render` renders several playbooks in their order.
 */
export async function joinPlans(plans: readonly Plan[], render: (plan: Plan) => Promise<Plan[]>): Promise<Plan[]> {
  const groups = new Map<string, Plan[]>();
  for (const [index, plan] of plans.entries()) {
    const scope = findOnlyCluster(plan)?.scope;
    const key = JSON.stringify(scope === undefined || plan.playbooks.length === 0 ? index : [plan.inventory, scope]);
    groups.set(key, [...(groups.get(key) ?? []), plan]);
  }
  const joined: Plan[] = [];
  for (const group of groups.values()) joined.push(...((await tryJoining(group, render)) ?? group));
  return joined;
}

async function tryJoining(group: Plan[], render: (plan: Plan) => Promise<Plan[]>): Promise<Plan[] | undefined> {
  const [first, second] = group;
  const hosts = group.flatMap((plan) => listNodes(findOnlyCluster(plan)).map(({ host }) => host?.name));
  // Playbooks for the same hosts are alternatives.
  if (!first || !second || new Set(hosts).size < hosts.length) return undefined;
  const [whole] = await render({ ...first, playbooks: [...new Set(group.flatMap(({ playbooks }) => playbooks))] });
  const cluster = whole && findOnlyCluster(whole);
  return cluster && sharesDcs(cluster) ? [whole] : undefined;
}

function findOnlyCluster({ result }: Plan): Cluster | undefined {
  const [only, second] = result && !result.invalid ? findClusters(result).clusters : [];
  return second ? undefined : only;
}

function listNodes(cluster: Cluster | undefined): Launch[] {
  return cluster?.deployed.launches.filter(({ program }) => program === 'patroni') ?? [];
}

/** `findClusters` has compared the members that the playbooks set up. Any other DCS is known only by its addresses. */
function sharesDcs(cluster: Cluster): boolean {
  if (cluster.deployed.launches.some(({ program }) => isDcs(program))) return true;
  const [first = [], ...others] = listNodes(cluster).map(listDcsAddresses);
  return others.every((own) => own.some((address) => first.includes(address)));
}

function listDcsAddresses({ files, env, host }: Launch): string[] {
  const sections = files.map(({ text }) => sectionOf(tryPyYaml(maskPlaceholders(text))?.value));
  const written = sections.map((values) => sectionOf(values[usedDcsSection(values) ?? '']));
  const texts = [
    ...written.flatMap(({ host: one, hosts, url, srv }) => [one, hosts, url, srv].flat()),
    ...env.filter(({ name }) => /^PATRONI_\w+_(HOSTS?|URL|SRV)$/.test(name)).map(({ value }) => value),
  ];
  const names = texts.flatMap((text) =>
    typeof text === 'string' ? (text.replaceAll(/\w+:\/\/|:\d+/g, '').match(/[\w.-]+/g) ?? []) : [],
  );
  // Each node may ask the agent or the member on its own host.
  const own = new Set([host?.name, ...(host?.addresses ?? []), 'localhost', '127.0.0.1']);
  return names.length === 0 || names.every((name) => own.has(name)) ? ['its own host'] : names;
}
