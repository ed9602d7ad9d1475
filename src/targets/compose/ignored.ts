import { POOLER_NAMES, PROXY_MODELS } from '../../cluster/components/router-models.js';
import { tryPyYaml } from '../../cluster/components/patroni/pyyaml.js';
import type { Change } from '../../cluster/topology/changes.js';
import { isMapping } from '../../cluster/topology/pass-through-settings.js';
import type { NodeRef } from '../../infra/remote/remote.js';
import type { Patroni } from '../inspect/patroni.js';
import { runs } from '../inspect/running.js';
import { hasFailed, type ProjectContainer } from './containers.js';
import type { ContainerHost } from './hosts.js';
import { NOT_IN_BOUNDS, NOT_READ } from '../find/ignored.js';

const NO_PART = 'not part of the cluster: left alone';
const FAILED = 'not running: see the log of its container';

/**
 * Services that are no part of the cluster, and poolers, whose settings are not asked for. Without their commands,
 * which may hold a secret.
 */
export function ignoredServices(hosts: readonly ContainerHost[], nodes: readonly { ref: NodeRef }[]): Change[] {
  return hosts.flatMap((host) => {
    const { id, service, inspected } = host.container;
    const pooler = POOLER_NAMES.find((name) => runs(host, name));
    if (pooler !== undefined)
      return [{ at: service, was: PROXY_MODELS[pooler].title, why: NOT_READ, kind: 'equivalent' }];
    const isPart = nodes.some(({ ref }) => ref.id === id);
    return isPart ? [] : [{ at: service, was: inspected.Config.Image, why: NO_PART, kind: 'equivalent' }];
  });
}

/** Services that have ended with an error, such as a proxy that did not start. */
export function failedServices(containers: readonly ProjectContainer[]): Change[] {
  return containers.filter(hasFailed).map(({ service, inspected }) => ({
    at: service,
    was: `exit code ${inspected.State.ExitCode}`,
    why: FAILED,
    kind: 'equivalent',
  }));
}

/** A member, with its variables and those of its files that can be read. */
interface MemberConfig extends Pick<Patroni, 'files' | 'env'> {
  container: ProjectContainer;
}

/**
 * What a run knows, what only says where something is, and what is read only when a cluster is made: keys of a
 * patroni.yml, or Patroni's variables without their prefix.
 */
const KNOWN_OF_MEMBER = new RegExp(
  '^(name|scope|namespace|bootstrap|restapi|superuser|replication|rewind|\\w+[._]hosts?|' +
    'postgresql[._](listen|connect_address|data_dir|bin_dir|authentication))([._]|$)',
);
const VARIABLE = 'PATRONI_';

/**
 * The settings in the members' own files and variables that a run does not consider: the REST API does not tell them.
 * Only their names: a value may hold a secret. What several members have in the same line is listed once.
 */
export function ignoredOfMembers(members: readonly MemberConfig[]): Change[] {
  const all = members.flatMap((member) => ignoredOfMember(member));
  const alike = (one: MemberLine) => all.filter(({ place, was }) => place === one.place && was === one.was);
  const listed = all.filter((line) => alike(line)[0] === line);
  return listed.map((line) => {
    const services = alike(line).map(({ service }) => service);
    return { at: services.join(', ') + line.place, was: line.was, why: NOT_IN_BOUNDS, kind: 'equivalent' };
  });
}

interface MemberLine {
  service: string;
  /** " /etc/patroni.yml:12"; empty for a variable. */
  place: string;
  was: string;
}

function ignoredOfMember({ container: { service }, files, env }: MemberConfig): MemberLine[] {
  const variables = env
    .map(({ name }) => name)
    .filter((name) => !KNOWN_OF_MEMBER.test(name.slice(VARIABLE.length).toLowerCase()))
    .map((was) => ({ service, place: '', was }));
  if (files.length === 0) return [{ service, place: '', was: 'patroni.yml' }, ...variables];
  const lines = files.flatMap(({ ownPath, text }) => {
    const source = tryPyYaml(text);
    return keysIn(source?.value)
      .filter((path) => !KNOWN_OF_MEMBER.test(path.join('.')))
      .map((path) => ({
        service,
        place: ` ${ownPath}:${source?.at(path).line ?? 1}`,
        was: path.join('.') || 'patroni.yml',
      }));
  });
  return [...lines, ...variables];
}

/** The paths of all values in a map of maps. That of anything else is empty. */
function keysIn(value: unknown): string[][] {
  if (!isMapping(value)) return [[]];
  return Object.entries(value).flatMap(([key, below]) => keysIn(below).map((path) => [key, ...path]));
}
