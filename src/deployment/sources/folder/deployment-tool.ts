import { DRILL_OPTION } from '../../../cluster/source/facts.js';
import type { Launch } from '../../../cluster/source/source.js';
import type { UsageError } from '../../../core/errors.js';
import type { Sources } from '../import-stack.js';
import type { Entry } from './walk.js';

/** Proxies for PostgreSQL that the twin cannot run. */
export const OTHER_PROXY = /(pgpool|pgcat|pgdog|odyssey)(?!.*exporter)/;
export const UNKNOWN_PROXY: { why: string; option: string } = {
  why: 'patroni-chaos cannot run this kind of proxy',
  option: DRILL_OPTION,
};

/** The folders and files that a command was given. */
export interface Repository {
  /** As the command line names them. */
  roots: readonly string[];
  /** Every file below them. `text` is the start of a YAML file, and empty for any other. */
  files: readonly (Entry & { text: string })[];
  /** The scope that `--cluster` names. */
  cluster?: string | undefined;
  envFile: readonly string[];
  /** The text of the nodes' files that the user gives in place of a project's. */
  givenNodes?: string | undefined;
  inventory?: string | readonly string[] | undefined;
  /** Variables and facts of Ansible that overrule all others. */
  extraVars?: Readonly<Record<string, unknown>> | undefined;
}

/** One Patroni cluster that a tool sets up. */
export interface Project {
  tool: 'compose' | 'ansible';
  /** The arguments that choose this project among several: its Compose file, or `. --inventory prod`. */
  choice: string;
  /** The options in `choice`. */
  choiceOptions: readonly string[];
  deployed: NonNullable<Sources['deployed']> & {
    /** The launches of nodes whose configuration is not in the repository, and the error unless files are named. */
    unconfigured?: { nodes: readonly Launch[]; error: UsageError } | undefined;
  };
  /** The options by which a command finds the running project. */
  place?: { compose: string; map: readonly string[]; cluster?: string | undefined } | undefined;
  /** The files that were read beside those of the launches, such as playbooks, variables and scripts. */
  used: readonly string[];
}

/**
 * Returns each Patroni cluster that a tool deploys from a repository. It starts no process for a repository that shows
 * no sign of one. @throws UsageError or EnvironmentError, if there is one that cannot be read.
 */
export type DeploymentTool = (repository: Repository) => Promise<Project[]>;
