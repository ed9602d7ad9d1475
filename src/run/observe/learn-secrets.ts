import { patroniNodes } from '../../cluster/components/cluster.js';
import { rawPatroniConfig } from '../../cluster/components/patroni/client.js';
import { listSecrets } from '../../cluster/components/patroni/secret-settings.js';
import { singleSteps } from '../../scenario/file/steps.js';
import { openSuperuserSession } from '../load/superuser-session.js';
import type { ReadyStack } from '../parts/part.js';
import type { RunState } from '../run-state.js';
import { keepNames, rememberSecret } from '../../core/secrets/mask.js';

/** The files also have what is overridden or waits for a restart, and an archive_command that is switched off. */
const COMMANDS = `SELECT name, setting FROM pg_settings WHERE name LIKE '%command' AND setting <> '(disabled)'
  UNION SELECT name, setting FROM pg_file_settings WHERE name ILIKE '%command'`;

/**
 * Remembers the secrets of a user's cluster: those of Patroni's files, the DCS, PostgreSQL's own files and the
 * scenario's `configure` steps. A member that does not answer leaves its secrets to the masking by place.
 */
export async function learnSecrets({ options }: RunState, stack: ReadyStack): Promise<void> {
  const { project, scenario } = options;
  const { nodes, scope, credentials } = stack.cluster;
  keepNames([scope, ...nodes.flatMap(({ name, ip }) => [name, ip])]);
  for (const password of [credentials.superuser, credentials.app]) rememberSecret(password);
  if (!project) return;
  const reads = patroniNodes(stack.cluster).flatMap((node) => [rawPatroniConfig(node), readCommands(stack, node.name)]);
  const read = (await Promise.allSettled(reads)).map((one) => one.status === 'fulfilled' && one.value);
  const patches = singleSteps(scenario.steps).map(({ step }) => 'configure' in step && step.configure);
  const configs = [...(project.patroniConfigs ?? []), ...read, ...patches];
  configs.flatMap(listSecrets).forEach(rememberSecret);
}

async function readCommands({ targets }: ReadyStack, node: string): Promise<object[]> {
  const session = openSuperuserSession(targets, node);
  try {
    const rows = await session.query<{ name: string; setting: string | null }>(COMMANDS);
    return rows.map(({ name, setting }) => ({ [name]: setting }));
  } finally {
    await session.close();
  }
}
