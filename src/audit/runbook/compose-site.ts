import { isDeepStrictEqual } from 'node:util';
import type { ComposeSite } from '../../run/rehearsal/script/site.js';
import type { Input } from '../../deployment/input/input.js';
import type { Leftover } from '../patch/file-edits.js';

/** Whether Compose starts a node. A runbook then has no use for ssh and systemctl. */
export function isInCompose({ imported }: Input): boolean {
  return imported?.deployment.nodes.network.machines.some(({ launch }) => launch?.compose) ?? false;
}

/**
 * Returns the project in which each node is a service of its own. With several projects or a scaled service there is
 * none, since no one command reaches exactly one node. `left` are the edits that the operator makes.
 */
export function findProject({ imported, stack }: Input, left: readonly Leftover[] = []): ComposeSite | undefined {
  const { launches = [] } = imported?.source ?? {};
  const { machines = [] } = imported?.deployment.nodes.network ?? {};
  const services = new Map(
    machines.flatMap(({ node, launch }) => (launch?.compose ? [[node, launch.compose.name] as const] : [])),
  );
  const { options } = machines[0]?.launch?.compose ?? {};
  const isOneProject = launches.every(({ compose }) => isDeepStrictEqual(compose?.options, options));
  if (!options || !isOneProject || new Set(services.values()).size !== stack.nodes) return undefined;
  const atStart = left.filter(({ isInitial }) => !isInitial);
  const names = launches.flatMap(({ compose }) => compose?.name ?? []);
  return {
    options,
    services,
    shared: names.filter((name, index) => names.indexOf(name) < index),
    recreates: {
      nodes: atStart.some(({ edit }) => edit.of !== 'proxy'),
      proxies: atStart.some(({ edit }) => edit.of === 'proxy'),
    },
  };
}
