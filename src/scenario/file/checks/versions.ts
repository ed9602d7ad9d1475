import { versionProblems } from '../../../cluster/topology/versions.js';
import type { Scenario } from '../schema.js';
import type { Issue, StackContext } from './issue.js';
import { settingsAsked } from './settings-asked.js';

/** What the scenario asks of the versions that it names, and they cannot do. */
export function versionIssues(scenario: Scenario, context: StackContext): Issue[] {
  const { stack } = scenario;
  const { topology } = context;
  return versionProblems({ settings: settingsAsked(scenario, context), topology }).map(({ name, message }) => ({
    path: ['stack', ...(name in stack.settings ? ['settings', name] : name in stack ? [name] : ['suite'])],
    message,
  }));
}
