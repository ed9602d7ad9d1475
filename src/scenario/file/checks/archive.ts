import { valueAt } from '../../../cluster/components/patroni/node-config.js';
import { parseBoolean } from '../../../cluster/components/patroni/values.js';
import type { Scenario } from '../schema.js';
import type { Issue } from './issue.js';

/** Settings that would keep the stack's WAL archive from working. */
export function archiveIssues({ stack }: Scenario): Issue[] {
  if (!stack.archive) return [];
  const sections = [['postgresql'], ...Object.keys(stack.local ?? {}).map((node) => ['local', node, 'parameters'])];
  const conflicts = sections.flatMap((section) => [
    [...section, 'archive_command'],
    [...section, 'archive_library'],
    ...(parseBoolean(valueAt(stack, [...section, 'archive_mode'])) === false ? [[...section, 'archive_mode']] : []),
  ]);
  const issue = (path: string[], why: string): Issue[] =>
    valueAt(stack, path) === undefined
      ? []
      : [
          {
            path: ['stack', ...path],
            atKey: true,
            message: `expected either archive or ${path.at(-1)}, got both: ${why}`,
          },
        ];
  return [
    ...conflicts.flatMap((path) => issue(path, 'the archive sets it')),
    ...issue(['postgresqlUpgrade'], 'the repository is not upgraded'),
  ];
}
