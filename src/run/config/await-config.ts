import { isDeepStrictEqual } from 'node:util';
import type { StackNode } from '../../components/cluster.js';
import type { ConfigPatch } from '../../components/patroni/change-config.js';
import { rawPatroniConfig } from '../../components/patroni/client.js';
import { readDynamicConfig } from '../../components/patroni/dynamic-config.js';
import { patched, valueAt } from '../../components/patroni/node-config.js';
import { RECOVERY_PARAMETER } from '../../components/patroni/parameters.js';
import { scalarText, sectionOf } from '../../components/patroni/values.js';
import { sleep, waitFor, type Seen } from '../../core/wait.js';
import { withoutNulls } from '../../steps/config-patch.js';
import { listPassThrough } from '../../topology/pass-through-settings.js';
import { Session } from '../../workload/session.js';
import { patroniInForce } from './in-force.js';
import type { ReadyStack } from '../parts/part.js';
import { askParameters, parameterProblem } from './pass-through-settings.js';
import { stamp, type RunState } from '../run-state.js';

/**
 * Waits until the members that answer have applied a change of the dynamic configuration, and records what is in force
 * then. Returns a text that names the parameters which need a restart.
 * @throws EnvironmentError `WAIT_TIMEOUT` with what a member runs instead.
 */
export async function awaitConfig(
  run: RunState,
  stack: ReadyStack,
  { members, patch, timeoutMs }: { members: readonly StackNode[]; patch: ConfigPatch; timeoutMs: number },
): Promise<string> {
  const wait = { what: 'the new configuration', timeoutMs, intervalMs: 250, signal: run.signal };
  const config = await waitFor(() => readByAll(members, patch), wait);
  const patroni = patroniInForce(readDynamicConfig(config), stack.cluster.versions.patroni);
  const last = run.recorder.events.findLast((event) => event.kind === 'config');
  // A member reads its configuration at the start of an HA cycle and has applied it by the end.
  await sleep(2 * Math.max(patroni.loopWaitMs, last?.patroni.loopWaitMs ?? 0), run.signal);
  if (last) {
    const before: Omit<typeof last, 'id'> & { id?: number } = { ...last };
    delete before.id;
    const changed = Object.keys(flat(patch)).map((name) => name.replace('postgresql.parameters.', 'postgresql.'));
    const free = Object.fromEntries(Object.entries(last.free ?? {}).filter(([name]) => !changed.includes(name)));
    run.record({ ...before, ...stamp(run, 'patroni-rest'), patroni, free });
  }
  return waitFor(() => parametersApplied(run, stack, members, patch), wait);
}

/** Patroni compares values as text, too (patroni/utils.py, patch_config). */
function flat(patroni: ConfigPatch): Record<string, string> {
  return listPassThrough({ patroni, postgresql: {}, tags: {} });
}

async function readByAll(members: readonly StackNode[], patch: ConfigPatch): Promise<Seen<ConfigPatch>> {
  const answers = await Promise.allSettled(
    members.map(async (node) => ({ node, config: withoutNulls(sectionOf(await rawPatroniConfig(node))) })),
  );
  const seen = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
  const behind = seen.find(
    ({ config }) => !isDeepStrictEqual(flat(config), flat(withoutNulls(patched(config, patch)))),
  );
  if (behind) return { done: false, saw: `${behind.node.name} has not read it` };
  return seen[0] ? { done: true, value: seen[0].config } : { done: false, saw: 'no member answers' };
}

async function parametersApplied(
  { options }: RunState,
  { targets }: ReadyStack,
  members: readonly StackNode[],
  patch: ConfigPatch,
): Promise<Seen<string>> {
  const wanted = withoutNulls(sectionOf(valueAt(patch, ['postgresql', 'parameters'])));
  const pending = new Set<string>();
  for (const { name: node } of members) {
    const own = options.settings.passThrough?.local?.[node]?.parameters ?? {};
    // Patroni gives recovery parameters to replicas only.
    const names = Object.keys(wanted).filter((name) => !(name in own) && !RECOVERY_PARAMETER.test(name));
    const target = targets.direct[node];
    const session = target && names.length > 0 ? await Session.open(target).catch(() => null) : null;
    if (!session) continue;
    for (const row of await askParameters(session, names).finally(() => session.drop())) {
      const [problem] = parameterProblem(row, scalarText(wanted[row.name]));
      if (row.pending === true) pending.add(row.name);
      else if (problem !== undefined) return { done: false, saw: `${node}: ${problem}` };
    }
  }
  return { done: true, value: pending.size === 0 ? 'in force' : `pending restart for ${[...pending].join(', ')}` };
}
