import { nodeOf, patroniNodes } from '../../cluster/components/cluster.js';
import { patroniConfig } from '../../cluster/components/patroni/client.js';
import { differences } from '../../cluster/components/patroni/dynamic-settings.js';
import { settleRouters } from '../../cluster/components/routers.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, type Seen } from '../../core/wait.js';
import type { Operation, Side } from '../../scenario/steps/operations.js';
import { withoutApplyDelay } from '../config/apply-delay.js';
import { confirmPassThrough } from '../config/pass-through-settings.js';
import { targetsOf } from '../load/targets.js';
import { awaitWhole } from '../steps/conditions.js';
import type { TwinReading } from './read-twin.js';
import { runOn, type Twin } from './twin.js';

/** Confirms, apart from the runbook's own checks, that the twin has become the stack that the drills expect. @throws if not. */
export async function verifyEffect(operation: Operation, twin: Twin, { nodes, proxies }: TwinReading): Promise<void> {
  const { cluster, stacks, signal } = twin;
  if (operation.do === 'copy-patroni' || operation.do === 'copy-haproxy') {
    const hosts = 'nodes' in operation ? nodes.filter(({ key }) => operation.nodes.includes(key)) : proxies;
    for (const { host, file } of hosts) {
      const text = await runOn(twin, nodeOf(cluster, host.name), 'cat', file.ownPath);
      if (text !== (operation.as === 'after' ? file.after : file.text))
        throw new Error(`${file.path} does not have the expected text`);
    }
  }
  if (operation.do === 'verify-settings') await verifySettings(twin, operation.as);
  if (operation.do === 'verify-routes') {
    await withoutApplyDelay(stacks.after.settings, targetsOf(cluster, undefined), () => awaitWhole(cluster, signal));
    await settleRouters(cluster, signal);
  }
}

/** Every member runs with the timers, parameters and tags of that stack. */
async function verifySettings({ cluster, stacks, signal }: Twin, side: Side): Promise<void> {
  const { settings } = stacks[side];
  const check = async (): Promise<Seen<null>> => {
    if (settings.passThrough)
      await confirmPassThrough(cluster, targetsOf(cluster, undefined).direct, settings.passThrough);
    const each = patroniNodes(cluster).map(async (node) =>
      differences(await patroniConfig(node), settings).map((name) => `${node.name} has another ${name}`),
    );
    const problems = (await Promise.all(each)).flat();
    return problems.length === 0 ? { done: true, value: null } : { done: false, saw: problems.join('; ') };
  };
  const timeoutMs = 2 * timeout('step') + 2000 * settings.loopWait;
  await waitFor(check, { what: 'the settings in force', timeoutMs, intervalMs: 500, signal });
}
