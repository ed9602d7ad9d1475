import { z } from 'zod';
import { patroniNodes, type StackNode } from '../../../cluster/components/cluster.js';
import { patchConfig, patchTags, type ConfigPatch } from '../../../cluster/components/patroni/change-config.js';
import { patroniMembers, patroniStatus, rawPatroniConfig, restOf } from '../../../cluster/components/patroni/client.js';
import { atSite } from '../../../cluster/components/sites.js';
import { messageOf } from '../../../core/errors.js';
import { firstSuccess, retry, waitFor, type Seen } from '../../../core/wait.js';
import { targetSchema } from '../../faults/target-schema.js';
import { listPassThrough } from '../../../cluster/topology/pass-through-settings.js';
import type { Act, Action } from '../actions.js';
import { inverseOf } from '../config-patch.js';
import { allOf, defineStep } from '../define-step.js';
import { holdAndId, timeoutSchema } from '../fields.js';

/** Settings by which Patroni or PostgreSQL runs a program or loads code. */
const RUNS_CODE =
  /(command|librar(y|ies)|pre_promote|before_stop|bin_dir|create_replica_methods?)$|\.(callbacks|bin_name)\./i;

const tagSchema = z.union([z.string(), z.number(), z.boolean(), z.null()], {
  error: 'expected a string, a number, true, false or null',
});

const schema = z
  .strictObject({
    configure: z
      .looseObject({ tags: z.record(z.string(), tagSchema).optional() })
      .describe("Dynamic configuration as Patroni writes it, or the target's `tags`. null removes a key."),
    target: targetSchema.optional().describe('The node for tags. With two sites, also the cluster for other settings.'),
    keep: z.boolean().default(false).describe('No heal puts the old values back.'),
    timeout: timeoutSchema.prefault('60s'),
    ...holdAndId,
  })
  .superRefine(({ configure: { tags, ...config }, target }, context) => {
    const refuse = (key: string, message: string): void => context.addIssue({ code: 'custom', path: [key], message });
    if (Object.keys(tags ?? config).length === 0) refuse('configure', 'expected at least one setting or tag');
    else if (tags && Object.keys(config).length > 0) refuse('configure', 'expected tags in a step of their own');
    else if (tags && target === undefined) refuse('target', 'expected the node that gets the tags');
  });

type ConfigureStep = z.infer<typeof schema>;

export const configure = defineStep({
  key: 'configure',
  schema,
  traits: ({ configure: patch, target, keep, hold, id }) => {
    const settings = Object.entries(listPassThrough({ patroni: patch, postgresql: {}, tags: {} }));
    return {
      hold: { key: 'hold', until: hold },
      action: {
        label: settings.map(([name, value]) => `${name.replace('postgresql.parameters.', '')}: ${value}`).join(', '),
        effect: 'change',
        id,
        target,
        needsPatroni: true,
        isHealable: !keep,
        isCommand: settings.some(([name]) => RUNS_CODE.test(name)),
        ...('postgresql' in patch && { addOns: { dynamicDefaults: true } }),
        ...(patch.tags ? { tags: patch.tags } : { config: patch }),
      },
    };
  },
  run: async (step, runner) => {
    const action = await runner.action();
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
    await runner.hold(step.hold);
  },
});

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
