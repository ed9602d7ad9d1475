import { isDeepStrictEqual } from 'node:util';
import { escapeIdentifier } from 'pg';
import { patroniNodes, type StackNode } from '../../cluster/components/cluster.js';
import { patroniCluster, patroniStatus } from '../../cluster/components/patroni/client.js';
import { eachSite } from '../../cluster/components/sites.js';
import { messageOf } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { retry, waitFor, WaitTimeout, type Seen } from '../../core/wait.js';
import { readStoredConfig, restoreConfig } from '../config/restore-config.js';
import { openSuperuserSession } from '../load/superuser-session.js';
import type { Targets } from '../load/targets.js';
import type { RunState } from '../run-state.js';
import type { StackPool } from '../stack/stack-pool.js';
import type { PartHooks } from './part.js';

const SELECT_FILES = `SELECT
  (SELECT coalesce(json_object_agg(name, setting), '{}') FROM pg_file_settings WHERE sourcefile LIKE '%.auto.conf') AS altered,
  pg_read_file(current_setting('hba_file')) AS rules`;

/** What a node is set to, apart from the dynamic configuration. The keys are for a message. */
type NodeSettings = Record<string, unknown> & { 'ALTER SYSTEM': Record<string, string> };

/** After a test on a shared cluster, puts its settings back. Where that fails, the next test gets a new cluster. */
export function sharedSettings(
  { options: { attach, scenario }, cleanup, signal }: RunState,
  stacks: Pick<StackPool, 'replace'>,
): PartHooks {
  const giveUp = async (error: unknown): Promise<void> => {
    const why = error instanceof WaitTimeout ? error.saw : messageOf(error);
    const next = attach ? 'Undo that, or run `patroni-chaos down` and `up`.' : 'The next test gets a new, empty one.';
    process.emitWarning(`The cluster could not be reset after "${scenario.title}": ${why}. ${next}`);
    if (!attach) await stacks.replace();
  };
  return {
    stackReady: async ({ cluster, targets }) => {
      const restores = await Promise.all(
        eachSite(cluster).map((site) => rememberSettings(patroniNodes(site), targets)),
      );
      cleanup.add('the settings of the shared cluster', async () => {
        // The stack of such a run is replaced in any case.
        if (signal.aborted && !attach) return;
        await Promise.all(restores.map((restore) => restore())).catch(giveUp);
      });
    },
  };
}

/** Returns what restores them. That throws if a difference stays. */
async function rememberSettings(members: readonly StackNode[], targets: Targets): Promise<() => Promise<void>> {
  const config = await readStoredConfig(members);
  const read = (node: StackNode): Promise<NodeSettings> =>
    retry(`the settings of ${node.name}`, () => readNode(node, targets));
  const nodes = await Promise.all(members.map(async (node) => ({ node, before: await read(node) })));
  return async () => {
    await restoreConfig(members, config);
    await Promise.all(nodes.map(({ node, before }) => restoreNode(node, before, targets)));
  };
}

async function restoreNode(node: StackNode, before: NodeSettings, targets: Targets): Promise<void> {
  const look = async (): Promise<Seen<null>> => {
    const now = await readNode(node, targets);
    const changed = Object.keys(before).filter((key) => !isDeepStrictEqual(before[key], now[key]));
    if (changed.length === 0) return { done: true, value: null };
    const added = Object.keys(now['ALTER SYSTEM']).filter((name) => !(name in before['ALTER SYSTEM']));
    for (const name of added) await query(node, targets, `ALTER SYSTEM RESET ${escapeIdentifier(name)}`);
    if (added.length > 0) await query(node, targets, 'SELECT pg_reload_conf()');
    return { done: false, saw: `${node.name} differs in ${changed.join(', ')}` };
  };
  await waitFor(look, { what: `the settings of ${node.name}`, timeoutMs: timeout('answer'), intervalMs: 500 });
}

async function readNode(node: StackNode, targets: Targets): Promise<NodeSettings> {
  const [status, { scheduled_switchover }, [files]] = await Promise.all([
    patroniStatus(node, timeout('answer')),
    patroniCluster(node, timeout('answer')),
    query<{ altered: Record<string, string>; rules: string }>(node, targets, SELECT_FILES),
  ]);
  return {
    'ALTER SYSTEM': files?.altered ?? {},
    'pg_hba.conf': files?.rules,
    tags: status.tags ?? {},
    'pause mode': status.pause === true,
    'a pending restart': status.pending_restart === true,
    'a scheduled switchover': scheduled_switchover,
    versions: [status.patroni.version, status.server_version],
  };
}

function query<Row extends object>({ name }: StackNode, targets: Targets, text: string): Promise<Row[]> {
  const session = openSuperuserSession(targets, name);
  return session.query<Row>(text).finally(() => session.close());
}
