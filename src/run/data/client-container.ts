import type Docker from 'dockerode';
import { nodeOf, portOf, type Cluster } from '../../cluster/components/cluster.js';
import { runCommand, type CommandOptions, type CommandResult } from '../../infra/docker/exec.js';
import { forceRemove } from '../../infra/docker/force-remove.js';
import { PROJECT, PROJECT_LABEL, ROLE_LABEL, RUN_LABEL } from '../../infra/docker/labels.js';
import { isolatedNamespace } from '../../infra/docker/isolation.js';
import { containerIdOf } from '../../infra/remote/docker.js';

/** Runs PostgreSQL's client programs. A user's SQL can call a shell, so it runs neither on the host nor in a node. */
export interface ClientContainer {
  /** Runs a command whose libpq connects to that node, as the application's user. */
  run(node: string, command: readonly string[], options: CommandOptions): Promise<CommandResult>;
  remove(): Promise<void>;
}

/** Starts it on the stack's network from the image of a node, so that the programs have the server's version. */
export async function startClientContainer(docker: Docker, cluster: Cluster, like: string): Promise<ClientContainer> {
  const { Image } = await docker.getContainer(containerIdOf(nodeOf(cluster, like))).inspect();
  const Labels = { [PROJECT_LABEL]: PROJECT, [RUN_LABEL]: cluster.runId, [ROLE_LABEL]: 'helper' };
  const namespace = cluster.topology.isIsolated ? await isolatedNamespace(docker, cluster, Labels) : undefined;
  const container = await docker.createContainer({
    Image,
    Entrypoint: ['sleep', 'infinity'],
    Healthcheck: { Test: ['NONE'] },
    WorkingDir: '/tmp',
    Labels,
    HostConfig: { NetworkMode: namespace?.mode ?? cluster.network.name, CapDrop: ['ALL'] },
  });
  const remove = async (): Promise<void> => {
    await forceRemove(container);
    await namespace?.remove();
  };
  await container.start().catch(async (error: unknown) => {
    await remove();
    throw error;
  });
  const { user, database = user } = cluster.topology.accounts.app;
  const login = { PGUSER: user, PGDATABASE: database, PGPASSWORD: cluster.credentials.app, PGCONNECT_TIMEOUT: '10' };
  const run: ClientContainer['run'] = (name, command, options) => {
    const node = nodeOf(cluster, name);
    const address = { PGHOST: node.ip, PGPORT: String(portOf(node, 'postgres').container) };
    const environment = { ...login, ...address, ...options.environment };
    return runCommand(docker, container.id, command, { ...options, environment });
  };
  return { run, remove };
}
