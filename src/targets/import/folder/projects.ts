import { UsageError } from '../../../core/errors.js';
import type { DeploymentTool, Project, Repository } from './deployment-tool.js';
import { OPTION_KEYS, type TakenFile } from './file-list.js';

const TOOLS: readonly DeploymentTool[] = [];

/** Returns the cluster that a tool deploys from a repository. @throws UsageError for several, and as the tools. */
export async function findProject(repository: Repository): Promise<Project | undefined> {
  const projects: Project[] = [];
  for (const tool of TOOLS) projects.push(...(await tool(repository)));
  if (projects.length < 2) return projects[0];
  const lines = [`expected the files of one cluster, got those of ${projects.length}:`];
  throw new UsageError([...lines, ...projects.map(({ choice }) => `  ${choice}`)].join('\n  '), {
    code: 'TWO_CLUSTERS',
    hint: 'Give one of these lines in place of the folder.',
  });
}

/** Returns each file that a project was read from, once. */
export function listProjectFiles({ tool, deployed, used }: Project): TakenFile[] {
  const all: TakenFile[] = [
    ...deployed.launches.flatMap(({ program, files }) =>
      files.map(({ path }) => ({ path, kind: OPTION_KEYS[program] })),
    ),
    ...(deployed.dynamic ? [{ path: deployed.dynamic.path, kind: 'showConfig' as const }] : []),
    ...used.map((path) => ({ path, kind: tool })),
  ];
  return all.filter((file, index) => all.findIndex(({ path }) => path === file.path) === index);
}
