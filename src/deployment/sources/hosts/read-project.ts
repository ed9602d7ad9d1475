import type { HostFacts, NodeFacts } from '../../../cluster/source/host-facts.js';
import type { Change } from '../../../cluster/topology/changes.js';
import { connectEngine } from '../../../infra/docker/engine.js';
import { readComposeFile } from '../../../infra/docker/compose-file.js';
import { requireRunning, runningProject, type ProjectContainer } from '../../../targets/compose/containers.js';
import { openContainers } from '../../../targets/compose/hosts.js';
import type { Host } from '../../../targets/inspect/connect.js';
import { programsNamed } from '../../../targets/inspect/running.js';
import { parseImageName, PROGRAMS } from '../compose/programs.js';
import { OTHER_PROXY, UNKNOWN_PROXY } from '../folder/deployment-tool.js';
import { readHosts, type ReadOptions } from './read-hosts.js';

/** Reads the containers of a running Compose project as hosts. @throws as requireRunning and readHosts */
export async function readProject(path: string, options: ReadOptions): Promise<HostFacts> {
  const engine = await connectEngine();
  const file = await readComposeFile(path, engine);
  const containers = await requireRunning(engine, path, await runningProject(engine, file));
  const hosts = await openContainers(engine, containers.filter(isRunning));
  const facts = await readHosts(hosts, options);
  const nodes = containers.filter(({ id }) => facts.nodes.some(({ host }) => host.ssh.includes(id)));
  const unread = containers.flatMap((container) => describeUnread(container, nodes));
  return {
    ...facts,
    nodes: facts.nodes.map(encloseNode),
    changes: [...facts.changes, ...unread, ...hosts.flatMap(describeHiddenProcess)],
  };
}

/** A process that hides its executable hides its variables too. */
function describeHiddenProcess(host: Host): Change[] {
  if (programsNamed(host, 'patroni').every(({ executable }) => executable !== '')) return [];
  const was = `the variables of Patroni in ${host.name}`;
  const why = 'not read: its process could not be inspected';
  return [{ at: 'not known', was, why, name: host.name, kind: 'unread', overrules: ['patroni'] }];
}

function isRunning({ inspected }: ProjectContainer): boolean {
  return inspected.State.Status === 'running';
}

/** The commands of a runbook for hosts do not work in a container, and neither does `modprobe softdog`. */
function encloseNode({ watchdog, ...node }: NodeFacts): NodeFacts {
  const isAbsent = watchdog?.device === 'missing' || watchdog?.device === 'no-driver';
  return { ...node, isEnclosed: true, watchdog: isAbsent ? { ...watchdog, device: 'not-passed' } : watchdog };
}

/** Returns the doubt about a container that seems to be a part of the cluster, but has no process to read. */
function describeUnread(container: ProjectContainer, nodes: readonly ProjectContainer[]): Change[] {
  const { service, inspected } = container;
  const names = [service, inspected.Path, inspected.Config.Image];
  const doubt = { at: 'not known', was: `the service ${service}`, name: service, kind: 'unread' } as const;
  if (names.some((name) => OTHER_PROXY.test(name))) return [{ ...doubt, ...UNKNOWN_PROXY, affects: 'way' }];
  if (isRunning(container)) return [];
  const isLikeNode = nodes.some(
    (node) => node.inspected.Path === inspected.Path && node.inspected.Image === inspected.Image,
  );
  const [program = isLikeNode ? 'patroni' : undefined] = names.flatMap((name) => parseImageName(name).program ?? []);
  if (program === undefined) return [];
  const was = `the ${inspected.State.Status} service ${service}`;
  return [
    { ...doubt, was, why: 'not read: it does not run', affects: PROGRAMS[program].affects, overrules: [program] },
  ];
}
