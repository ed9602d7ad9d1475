import { EnvironmentError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { retry, sleep, waitFor, type Seen } from '../../core/wait.js';
import {
  changePatroniConfig,
  rawPatroniConfig,
  type PatroniConfig,
  patroniMembers,
  restOf,
  synchronousStandbys,
} from '../../cluster/components/patroni/client.js';
import { differences, dynamicConfig } from '../../cluster/components/patroni/dynamic-settings.js';
import { withNamesOf } from '../../cluster/components/patroni/versions.js';
import type { StackSettings } from '../../cluster/components/settings.js';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { sectionOf } from '../../cluster/components/patroni/values.js';

/**
 * Applies settings to a running cluster, as far as Patroni can change them at runtime. Returns when every member has
 * read them and had time to act on them, and enough replicas are synchronous.
 * @throws EnvironmentError `WAIT_TIMEOUT` with the last state, or `STACK_UNFIT`.
 */
export async function reconfigure(cluster: Cluster, settings: StackSettings, signal: AbortSignal): Promise<void> {
  const members = patroniNodes(cluster);
  const [first] = members;
  if (!first) throw new Error('a stack without a Patroni node');
  // After a loss of the DCS's majority, a member may not answer for some seconds. Both requests can be repeated.
  const before = await retry(`the settings of ${first.name}`, () => storedConfig(first), signal);
  const isChanged = differences(before, settings).length > 0;
  if (isChanged) {
    const change = () =>
      changePatroniConfig(restOf(first), withNamesOf(cluster.versions.patroni, dynamicConfig(settings)));
    const { status, body } = await retry(`${first.name} to take the settings`, change, signal);
    if (status >= 300) throw new EnvironmentError(`Patroni refused the settings: ${body}`, { code: 'STACK_UNFIT' });
  }
  const look = async (): Promise<Seen<null>> => {
    // Each member reports the configuration that it has read itself (patroni/api.py, do_GET_config).
    const lacking = await Promise.all(
      members.map(async (node) => [node.name, differences(await storedConfig(node), settings)] as const),
    );
    const text = lacking.filter(([, names]) => names.length > 0).map(([name, names]) => `${name}: ${names.join(', ')}`);
    if (text.length > 0) return { done: false, saw: `not yet read by ${text.join('; ')}` };
    const { named, never } = synchronousStandbys(await patroniMembers(first));
    const { synchronousMode: mode, synchronousNodeCount: count } = settings;
    const wanted = mode && !before.standby_cluster ? Math.min(count, members.length - 1 - never) : 0;
    // With a quorum Patroni names more than that, and not those that must not lead (patroni/postgresql/sync.py).
    const isNamed = mode === 'quorum' ? named >= wanted : named === wanted;
    return isNamed ? { done: true, value: null } : { done: false, saw: `${named} of ${wanted} synchronous` };
  };
  await waitFor(look, { what: 'the settings of this run', timeoutMs: timeout('recovered'), signal });
  // A member reads its configuration at the start of an HA cycle and has applied it by the end.
  if (isChanged) await sleep(2000 * Math.max(before.loop_wait, settings.loopWait), signal);
}

/** With the synchronous_mode that a standby cluster ignores until its promotion. */
async function storedConfig(node: StackNode): Promise<PatroniConfig> {
  const stored = sectionOf(await rawPatroniConfig(node));
  const { synchronous_mode } = readDynamicConfig({ ...stored, standby_cluster: null });
  return { ...readDynamicConfig(stored), synchronous_mode };
}
