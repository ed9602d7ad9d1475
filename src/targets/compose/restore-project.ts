import type Docker from 'dockerode';
import { COMPOSE_PROJECT } from '../../infra/docker/labels.js';
import { removeResources, withLabels } from '../../infra/docker/sweep.js';
import { requireDocker } from '../../infra/remote/docker.js';
import { defineUndo, nothingLeft } from '../../scenario/faults/undo/define-undo.js';

/** What a compose project has on the engine. */
export interface ProjectResources {
  containers: string[];
  /** Those of the containers that run. */
  running: string[];
  networks: string[];
  volumes: string[];
}

export interface RestoreProject {
  undo: 'restore-project';
  project: string;
  /** What was there before we started it. */
  before: ProjectResources;
}

/** Takes down what we started of a project that is not ours: what was there before stays, stopped if it was stopped. */
export const restoreProject = defineUndo<RestoreProject>({
  name: 'restore-project',
  order: 'any-time',
  restoresProject: true,
  undo: async (remotes, { project, before }) => {
    const docker = requireDocker(remotes.docker, `the project ${project}`);
    const now = await projectResources(docker, project);
    const added = (kind: 'containers' | 'networks' | 'volumes') => now[kind].filter((id) => !before[kind].includes(id));
    const started = before.containers.filter((id) => now.running.includes(id) && !before.running.includes(id));
    await Promise.all(started.map((id) => docker.getContainer(id).stop()));
    const resources = { containers: added('containers'), networks: added('networks'), volumes: added('volumes') };
    await removeResources(docker, { run: project, ...resources });
    return `what was started of ${project} is gone`;
  },
  leftover: nothingLeft,
});

/** Everything on the engine that belongs to a compose project. */
export async function projectResources(docker: Docker, project: string): Promise<ProjectResources> {
  const { containers, networks, volumes } = await withLabels(docker, [`${COMPOSE_PROJECT}=${project}`]);
  return {
    containers: containers.map(({ Id }) => Id),
    running: containers.filter(({ State }) => State === 'running').map(({ Id }) => Id),
    networks: networks.map(({ Id }) => Id),
    volumes: volumes.map(({ Name }) => Name),
  };
}
