import { UsageError } from '../../../core/errors.js';
import { findAnsibleProjects } from '../ansible/find-projects.js';
import { findComposeProjects } from '../compose/find-files.js';
import type { DeploymentTool, Project, Repository } from './deployment-tool.js';
import { OPTION_KEYS, type TakenFile } from './file-list.js';
import { findReferencedFiles } from './referenced-files.js';

const TOOLS: readonly DeploymentTool[] = [findComposeProjects, findAnsibleProjects];

/** Returns the cluster that a tool deploys from a repository. @throws UsageError for several, and as the tools. */
export async function findProject(repository: Repository): Promise<Project | undefined> {
  const projects: Project[] = [];
  const errors: unknown[] = [];
  for (const tool of TOOLS)
    await tool(repository).then(
      (own) => projects.push(...own),
      (error: unknown) => errors.push(error),
    );
  // A cluster that cannot be read may be the one that the user means.
  if (errors[0] instanceof Error && projects[0])
    errors[0].message += `\n  For the other cluster here, give: ${projects[0].choice}`;
  if (errors.length > 0) throw errors[0];
  if (projects.length < 2) return projects[0];
  const lines = [`expected the files of one cluster, got those of ${projects.length}:`];
  throw new UsageError([...lines, ...projects.map(({ choice }) => `  ${choice}`)].join('\n  '), {
    code: 'TWO_CLUSTERS',
    hint: 'Give one of these lines in place of the folder.',
  });
}

/** Returns each file that a project was read from, once. */
export async function listProjectFiles({ tool, deployed, used }: Project): Promise<TakenFile[]> {
  const referenced: TakenFile[] = [];
  for (const { program, files, fileSystem } of deployed.launches)
    for (const file of files)
      for (const { path } of await findReferencedFiles(file, fileSystem))
        referenced.push({ path, kind: OPTION_KEYS[program], includedBy: file.path });
  const all: TakenFile[] = [
    ...deployed.launches.flatMap(({ program, files }) =>
      files.map(({ path }) => ({ path, kind: OPTION_KEYS[program] })),
    ),
    ...(deployed.dynamic ? [{ path: deployed.dynamic.path, kind: 'showConfig' as const }] : []),
    ...referenced,
    ...used.map((path) => ({ path, kind: tool })),
  ];
  return all.filter((file, index) => all.findIndex(({ path }) => path === file.path) === index);
}
