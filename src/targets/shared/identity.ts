import type { StackNode } from '../../cluster/components/cluster.js';
import { isLeader, patroniStatus } from '../../cluster/components/patroni/client.js';
import type { ProjectDescription } from '../../cluster/topology/project.js';
import { UsageError } from '../../core/errors.js';
import { retry } from '../../core/wait.js';
import { upgradeProject } from './upgrade-project.js';

/** The options that decide where the name of a host or a namespace leads. */
const WAY = /--(?:ssh-config|context|kubeconfig) (?:'[^']*'|\S)+/g;

/** Asks the members which cluster they are, and which of them leads. `places` is as in a project's `identity`. */
export async function identify(
  members: readonly { node: StackNode }[],
  places: string[],
): Promise<Pick<ProjectDescription, 'identity' | 'leader'>> {
  const asked = members.map(({ node }) => retry(`the status of ${node.name}`, () => patroniStatus(node)));
  const statuses = await Promise.all(asked);
  const systemId = statuses.map((status) => status.database_system_identifier).find(Boolean);
  const leader = members[statuses.findIndex(isLeader)]?.node.name;
  return { ...(systemId !== undefined && { identity: { systemId, places } }), ...(leader !== undefined && { leader }) };
}

/** A game day or a campaign that is resumed: its directory, and the cluster that it began on. */
interface Begun {
  directory: string;
  project: ProjectDescription;
}

/**
 * Refuses to resume work on another cluster than it began on, however alike their names and settings are.
 * @throws UsageError `RESUME`
 */
export async function requireSameCluster(begun: Begun, now: ProjectDescription): Promise<void> {
  const project = await upgradeProject(begun.project, begun.directory, now);
  const difference = differenceOf(project, now);
  if (difference === undefined) return;
  throw new UsageError(`expected to resume on the same cluster, got another: ${difference}`, {
    code: 'RESUME',
    hint: `It began with ${project.options}. For this cluster, start again without --resume.`,
  });
}

function differenceOf(project: ProjectDescription, now: ProjectDescription): string | undefined {
  if (project.name !== now.name) return `it is ${now.name}, not ${project.name}`;
  const is = now.identity;
  const was = project.identity;
  if (was && !was.wasDown && was.systemId !== is?.systemId)
    return `its system identifier is ${is?.systemId ?? 'unknown'}, not ${was.systemId}`;
  if (!was?.places.length || !is) return differenceOfNames(project, now);
  // A cluster that was restored from a backup of another has the same system identifier.
  if (is.places.some((place) => was.places.includes(place))) return undefined;
  return `it may be a copy, since it is at ${is.places.join(', ')}, not at ${was.places.join(', ')}`;
}

/** Where nothing tells the place, the cluster has to be named as it was. */
function differenceOfNames(begun: ProjectDescription, now: ProjectDescription): string | undefined {
  const namesOf = ({ file, namespace = '', hosts = [], options }: ProjectDescription): string =>
    [file, namespace, ...(namespace === '' ? hosts.toSorted() : []), ...(options.match(WAY) ?? [])].join();
  return namesOf(begun) === namesOf(now) ? undefined : `only its options identify it, and they are now ${now.options}`;
}
