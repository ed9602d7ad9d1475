import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { readEnvFile, variablesOf } from '../../../cluster/source/env-file.js';
import { UsageError } from '../../../core/errors.js';
import { shellQuoted } from '../../../core/shell.js';
import type { Project, Repository } from '../folder/deployment-tool.js';
import { headOf } from '../folder/walk.js';
import { findClusters } from './clusters.js';
import { joinPlans } from './join-plans.js';
import { GAP_CAUSES, INVALID, type Plan, type Rendering } from './rendering.js';

const PLAYBOOK = /^ {0,4}(- +\{? *| +)(hosts: *\S|(ansible\.builtin\.)?import_playbook:)|^[- ] hosts:/m;
const WRITING_TASK = /^[ -]+(\{.*)?(ansible\.\w+\.)?(template|copy|blockinfile):[^]*\b(dest|path)[:=]/m;
const NODE_FILE = /^[ \t]*restapi:|PATRONI_SCOPE|^[ \t]*loop_wait:[^]*data_dir:/m;
const FROM_HOSTS = 'read the hosts with --ssh HOSTS.';

/** Returns each cluster that a repository's playbooks set up. @throws as `DeploymentTool` */
export async function findAnsibleProjects(repository: Repository): Promise<Project[]> {
  const inventory = [repository.inventory ?? []].flat();
  const lists = repository.files.filter(({ text }) => /^ *- /.test(/^(?!---|\s*#|\s*$).*/m.exec(text)?.[0] ?? ''));
  const playbooks = lists.filter(({ isNamed, text }) => isNamed && PLAYBOOK.test(text)).map(({ path }) => path);
  const isAsked = inventory.length + playbooks.length > 0;
  if (!isAsked && !deploysPatroni(lists, repository.files)) return [];
  const folders = repository.roots.filter((root) => statSync(root).isDirectory());
  if (folders.length === 0 && inventory.length === 0) return [];
  const missing = inventory.find((path) => !existsSync(path));
  if (missing !== undefined)
    throw new UsageError(`expected an inventory, got ${missing}, which is not there`, { code: 'FILE_MISSING' });
  if (folders.length === 0 || lists.length === 0)
    throw new UsageError('expected a folder with playbooks or a role beside --inventory, got none', INVALID);
  const environment = (await Promise.all(repository.envFile.map(readEnvFile))).flat();
  const variables = inventory.flatMap((path) =>
    statSync(path).isDirectory() ? [] : ['group_vars', 'host_vars'].map((name) => join(dirname(path), name)),
  );
  // Plain files need neither Docker nor the time to load its client.
  const { render, withSandbox } = await import('./sandbox.js');
  const roots = [...repository.roots, ...inventory, ...variables];
  const request = {
    playbooks,
    variables: repository.extraVars,
    inventory,
    environment: environment.length > 0 ? variablesOf(environment) : undefined,
  };
  const rendering = await withSandbox(roots, async (sandbox) => {
    const first = await render(sandbox, request);
    const renderPlan = async (one: Plan): Promise<Plan[]> =>
      (await render(sandbox, { ...request, playbooks: one.playbooks, inventory: one.inventory })).plans;
    return { ...first, plans: await joinPlans(keepNamedRoles(first.plans, folders), renderPlan) };
  });
  const projects = chooseProjects(rendering, folders, repository.cluster);
  return playbooks.length > 0 ? projects.map(allowMoreNodes) : projects;
}

/** A role that the command line names is the one to read, also if it has others below it. */
function keepNamedRoles(plans: readonly Plan[], folders: readonly string[]): readonly Plan[] {
  const named = plans.filter(({ roles }) =>
    roles.some((role) => folders.some((one) => resolve(one) === resolve(role))),
  );
  return named.length > 0 ? named : plans;
}

/** A playbook that was named, and that sets up one node, may be one of a playbook for each host. */
function allowMoreNodes(project: Project): Project {
  const nodes = project.deployed.launches.filter(({ program }) => program === 'patroni');
  return nodes.length > 1 ? project : { ...project, deployed: { ...project.deployed, isComplete: false } };
}

/** Whether a task seems to write a file of Patroni. */
function deploysPatroni(lists: Repository['files'], files: Repository['files']): boolean {
  const tasks = lists.flatMap(({ text }) => (WRITING_TASK.test(text) ? text : [])).join('\n');
  if (tasks === '') return false;
  if (/\bdest[:=].*patroni\.ya?ml/.test(tasks) || NODE_FILE.test(tasks)) return true;
  return files.some(({ path }) => {
    const head = (/\.j2$|(^|\/)(templates|files)\//.test(path) || tasks.includes(basename(path))) && headOf(path);
    return head && 'text' in head && NODE_FILE.test(head.text);
  });
}

/** Returns the distinct clusters of all plans. @throws UsageError with the reason, if there is none. */
function chooseProjects(rendering: Rendering, folders: readonly string[], wanted?: string): Project[] {
  const { plans } = rendering;
  const hasOneSequence = new Set(plans.map(({ playbooks, roles }) => [playbooks, roles].join())).size === 1;
  const formatChoice = ({ playbooks, roles, inventory }: Plan, ...more: string[]): string => {
    const operands = hasOneSequence ? folders : roles.length > 0 ? roles : [...folders, ...playbooks];
    return [...operands, ...inventory.flatMap((path) => ['--inventory', path]), ...more].map(shellQuoted).join(' ');
  };
  const skipped = plans.filter(({ inventory, result }) => inventory.length > 0 && !result);
  if (skipped.length > 0)
    throw new UsageError(
      ['expected one playbook and one inventory, got these:', ...skipped.map((plan) => formatChoice(plan))].join(
        '\n    ',
      ),
      { code: 'TWO_CLUSTERS', hint: 'Give one of these lines in place of the folder.' },
    );
  const invalid = plans.find(({ result }) => result?.invalid)?.result?.invalid;
  if (invalid)
    throw new UsageError(
      `${invalid.join(':')}: expected a file that ansible-core 2.19 reads, got one that it refuses`,
      {
        ...INVALID,
        hint: '`ansible-playbook --syntax-check` gives the reason. To read others, name a playbook after the folder, or give --inventory.',
        advises: ['--inventory'],
      },
    );
  const all = plans.flatMap((plan) =>
    (plan.result ? findClusters(plan.result).clusters : []).map(({ name, deployed, used }, _index, { length }) => ({
      name,
      tool: 'ansible' as const,
      choice: formatChoice(plan, ...(length > 1 ? ['--cluster', name] : [])),
      choiceOptions: [...(plan.inventory.length > 0 ? ['--inventory'] : []), ...(length > 1 ? ['--cluster'] : [])],
      deployed,
      used: [...plan.playbooks, ...plan.inventory, ...used],
    })),
  );
  if (all.length === 0) throw explainNoCluster(rendering);
  const chosen = all.filter(({ name }) => name === (wanted ?? name));
  if (chosen.length === 0)
    throw new UsageError(
      `expected --cluster ${[...new Set(all.map(({ name }) => name))].join(' or ')}, got ${wanted}`,
      { ...INVALID, advises: ['--cluster'] },
    );
  return [...new Map(chosen.map((project) => [JSON.stringify(project.deployed), project])).values()];
}

function explainNoCluster({ plans, inventories }: Rendering): UsageError {
  const refuse = (message: string, hint: string, lacksInventory = false): UsageError =>
    new UsageError(message, { ...INVALID, hint, advises: lacksInventory ? ['--inventory', '--ssh'] : ['--ssh'] });
  const plan = plans.find(({ result }) => result) ?? plans[0];
  if (!plan)
    return refuse(
      'expected a playbook or a role that installs Patroni, got none',
      `Name the playbook after the folder, or ${FROM_HOSTS}`,
    );
  const { result, inventory, playbooks, roles } = plan;
  const subject = [...playbooks, ...roles].join(', ');
  const example = inventories.find((path) => !inventory.includes(path));
  const giveInventory = `Give an INI or YAML inventory with --inventory FILE${example ? `, like ${example}` : ''}, or ${FROM_HOSTS} Inventory scripts and plugins are not run.`;
  if (!result) return refuse(`expected an Ansible inventory for ${subject}, got none`, giveInventory, true);
  const [gap] = findClusters(result).gaps;
  const message = `expected ${subject} to give a host of ${inventory.join(', ')} a configuration of Patroni, got none`;
  const reasons = [
    ...(gap ? [`${gap.at?.join(':') ?? subject}: ${gap.name}: ${GAP_CAUSES[gap.cause]}`] : []),
    ...(result.unmatched.length > 0 ? [`no host matches ${[...new Set(result.unmatched)].join(', ')}`] : []),
  ];
  const otherwise = `Name another playbook after the folder, or ${FROM_HOSTS}`;
  if (gap?.cause === 'rival' && gap.at) {
    const hint = `In place of the folder, give the patroni.yml of each node as it runs, or ${shellQuoted(gap.at[0])} if it has only placeholders. Or ${FROM_HOSTS}`;
    return refuse([message, ...reasons].join('\n    '), hint);
  }
  const isUnmatched = result.unmatched.length > 0;
  return refuse([message, ...reasons].join('\n    '), isUnmatched ? giveInventory : otherwise, isUnmatched);
}
