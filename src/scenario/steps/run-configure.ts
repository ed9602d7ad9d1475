import { patroniNodes, type StackNode } from '../../cluster/components/cluster.js';
import { patchConfig, patchTags, type ConfigPatch } from '../../cluster/components/patroni/change-config.js';
import { patroniMembers, patroniStatus, rawPatroniConfig, restOf } from '../../cluster/components/patroni/client.js';
import { atSite } from '../../cluster/components/sites.js';
import { messageOf } from '../../core/errors.js';
import { firstSuccess, retry, waitFor, type Seen } from '../../core/wait.js';
import type { Act, Action } from './actions.js';
import { inverseOf } from './config-patch.js';
import { allOf } from './define-step.js';
import type { ConfigureStep } from './kinds/configure.js';

/** Changes the dynamic configuration, or the tags of each node of the target, and records the outcome. */
export async function runConfigure(step: ConfigureStep, action: Action): Promise<void> {
  const change = async (node?: StackNode): Promise<void> => {
    const act = action.begin(node);
    try {
      act.end(await (node ? changeTags(step, node, action, act) : changeConfig(step, action, act)));
    } catch (error) {
      action.signal.throwIfAborted();
      act.end(messageOf(error), 'the change in force');
    }
  };
  await (step.configure.tags ? allOf(action.nodes.map(change)) : change());
}

async function changeConfig(
  { configure: patch, keep, timeout }: ConfigureStep,
  action: Action,
  act: Act,
): Promise<string> {
  const members = patroniNodes(atSite(action.cluster, action.nodes[0]?.site));
  const at = members.map(restOf);
  const read = async (node: StackNode): Promise<[StackNode, unknown]> => {
    // GET /config answers from a cache, which GET /cluster renews.
    await patroniMembers(node);
    return [node, await rawPatroniConfig(node)];
  };
  const [node, before] = await retry('the configuration', () => firstSuccess(members.map(read)), action.signal);
  const back = inverseOf(patch, before);
  if (!keep)
    act.undoAtHeal(node, { undo: 'restore-config', patch: back, at }, () =>
      action.awaitConfig(members, back, timeout.ms),
    );
  await patchConfig(at, patch, { timeoutMs: timeout.ms, signal: action.signal });
  return action.awaitConfig(members, patch, timeout.ms);
}

async function changeTags(
  step: ConfigureStep,
  node: StackNode,
  { remoteOf, signal }: Action,
  act: Act,
): Promise<string> {
  const [patch, rest] = [step.configure.tags ?? {}, restOf(node)];
  const deadline = { timeoutMs: step.timeout.ms, signal };
  const awaitTags = (wanted: ConfigPatch): Promise<string> =>
    waitFor(() => hasTags(node, wanted), { what: 'the tags in the DCS', intervalMs: 250, ...deadline });
  const back = inverseOf(patch, (await retry(`the tags of ${node.name}`, () => patroniStatus(node), signal)).tags);
  if (!step.keep) act.undoAtHeal(node, { undo: 'restore-config', patch: back, at: rest }, () => awaitTags(back));
  await patchTags(remoteOf(node.ref), rest, patch, deadline);
  return awaitTags(patch);
}

/** Whether the other members can see the tags. Patroni leaves out most that are false (patroni/tags.py). */
async function hasTags(node: StackNode, wanted: ConfigPatch): Promise<Seen<string>> {
  const { tags = {} } = (await patroniMembers(node)).find(({ name }) => name === node.name) ?? {};
  const isThere = Object.entries(wanted).every(([name, value]) => (tags[name] ?? false) === (value ?? false));
  return isThere ? { done: true, value: 'in force' } : { done: false, saw: JSON.stringify(tags) };
}
