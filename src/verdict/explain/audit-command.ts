import { formatFlags, shellQuoted } from '../../core/shell.js';
import type { Scenario } from '../../scenario/file/schema.js';
import { formatUserOptions } from '../../scenario/file/user-options.js';

/** The options that find a running cluster, each with its value. A run's consent to break that cluster is not among them. */
const FINDS_CLUSTER = /--(?:compose|ssh|ssh-config|cluster|kube|context|kubeconfig) (?:'[^']*'|\\'|[^\s'])+/g;

/** The command that audits the configuration of a run against the run's limits. It leaves the user's cluster alone. */
export function formatAuditCommand({ stack: { project, file }, userOptions = {} }: Scenario): string | undefined {
  const { config, rtoMs, rpoMs, clientTimeoutMs } = userOptions;
  const source = project
    ? (project.options.match(FINDS_CLUSTER) ?? []).join(' ')
    : (config?.map(shellQuoted).join(' ') ?? formatFlags({ stack: file }));
  return source === ''
    ? undefined
    : `patroni-chaos audit ${source}${formatUserOptions({ rtoMs, rpoMs, clientTimeoutMs })}`;
}
