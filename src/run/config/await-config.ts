import { isDeepStrictEqual } from 'node:util';
import type { StackNode } from '../../cluster/components/cluster.js';
import type { ConfigPatch } from '../../cluster/components/patroni/change-config.js';
import { rawPatroniConfig } from '../../cluster/components/patroni/client.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { patched } from '../../cluster/components/patroni/node-config.js';
import { sectionOf } from '../../cluster/components/patroni/values.js';
import { messageOf, UsageError } from '../../core/errors.js';
import { sleep, waitFor, type Seen } from '../../core/wait.js';
import { withoutNulls } from '../../scenario/steps/config-patch.js';
import { listPassThrough } from '../../cluster/topology/pass-through-settings.js';
import { Session } from '../../scenario/workload/session.js';
import { patroniInForce } from './in-force.js';
import type { ReadyStack } from '../parts/part.js';
import { askServer, readOwnFile, type Unapplied } from './ask-server.js';
import { overriddenBy, refusedByPatroni } from './without-effect.js';
import { stamp, type RunState } from '../run-state.js';

/**
 * Waits until the members that answer have applied a change of the dynamic configuration, and records what is in force
 * then. Returns a text that names the parameters which need a restart.
 * @throws UsageError `SETTINGS_NOT_IN_FORCE` with the reason, or EnvironmentError `WAIT_TIMEOUT` with what a member runs
 * instead.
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
  const refused = refusedByPatroni(patch, config, stack.cluster.versions.patroni);
  const applied =
    refused.length > 0
      ? { refusal: refused.join('; ') }
      : await waitFor(() => appliedByAll(stack, { members, patch, config }), wait);
  if ('outcome' in applied) return applied.outcome;
  throw new UsageError(`not in force: ${applied.refusal}`, { code: 'SETTINGS_NOT_IN_FORCE' });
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

/** Where a node of ours has its own configuration. */
const OWN_FILE = '/etc/patroni/patroni.yml';

/** The keys of `postgresql` whose value in force a server shows, or that no node's file can override. */
const SHOWN = ['parameters', 'recovery_conf', 'pg_hba', 'pg_ident', 'use_slots'];

interface Change {
  members: readonly StackNode[];
  patch: ConfigPatch;
  /** The whole configuration after the patch. */
  config: ConfigPatch;
}

/** `refusal`: why waiting does not help. */
type Applied = { outcome: string } | { refusal: string };

async function appliedByAll(stack: ReadyStack, change: Change): Promise<Seen<Applied>> {
  const asked = await Promise.all(
    change.members.map(async ({ name }) => ({ name, found: await askMember(stack, name, change) })),
  );
  const unseen = asked.filter(({ found }) => found === null).map(({ name }) => name);
  const having = (state: Unapplied['state']): string[] => {
    const texts = asked.flatMap(({ found }) => found ?? []).filter((one) => one.state === state);
    return [...new Set(texts.map(({ text }) => text))];
  };
  const onNodes = (text: string): string => {
    const nodes = asked.filter(({ found }) => found?.some((one) => one.text === text));
    return `${nodes.map(({ name }) => name).join(', ')}: ${text}`;
  };
  const [never, notYet, pending] = [having('never'), having('not-yet'), having('pending-restart')];
  if (never.length > 0) return { done: true, value: { refusal: never.map(onNodes).join('; ') } };
  if (notYet.length > 0) return { done: false, saw: notYet.map(onNodes).join('; ') };
  if (unseen.length === asked.length)
    return { done: false, saw: 'it is stored, but no PostgreSQL lets the superuser in and shows its settings' };
  const outcome = pending.length === 0 ? 'in force' : `pending restart for ${pending.join(', ')}`;
  return {
    done: true,
    value: { outcome: unseen.length === 0 ? outcome : `${outcome}; unknown on ${unseen.join(', ')}` },
  };
}

/** What is not in force on one member; null if that cannot be told. */
async function askMember(
  { cluster, targets }: ReadyStack,
  node: string,
  { patch, config }: Change,
): Promise<Unapplied[] | null> {
  const changed = sectionOf(patch['postgresql']);
  if (Object.keys(changed).every((key) => key === 'use_slots')) return [];
  const target = targets.direct[node];
  const session = target && (await Session.open(target).catch(() => null));
  if (!session) return null;
  try {
    const path = cluster.isUserProject ? cluster.patroniFiles?.[node] : OWN_FILE;
    const file = path === undefined ? undefined : await readOwnFile(session, path);
    const overridden = file ? overriddenBy(file, patch, config) : [];
    if (overridden.length > 0) return [{ state: 'never', text: `its own ${path} overrides ${overridden.join(', ')}` }];
    const hidden = file ? [] : Object.keys(changed).filter((key) => !SHOWN.includes(key));
    if (hidden.length > 0)
      return [{ state: 'never', text: `its own file cannot be read, and may override ${hidden.join(', ')}` }];
    return await askServer(session, changed);
  } catch (error) {
    return [{ state: 'not-yet', text: `it could not be asked: ${messageOf(error)}` }];
  } finally {
    session.drop();
  }
}
