import { maskParameter } from '../../cluster/components/patroni/secret-settings.js';
import { UsageError } from '../../core/errors.js';
import { retry } from '../../core/wait.js';
import { digestSecret, HIDDEN } from '../../core/secrets/hidden.js';
import { patroniStatus, rawPatroniConfig } from '../../cluster/components/patroni/client.js';
import { RECOVERY_PARAMETER } from '../../cluster/components/patroni/parameters.js';
import { isMapping, listPassThrough } from '../../cluster/topology/pass-through-settings.js';
import type { PassThroughSettings } from '../../cluster/components/settings.js';
import { patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import { Session, type SessionTarget } from '../../scenario/workload/session.js';
import { isSameValue, type ServerParameter } from '../../cluster/components/patroni/postgres-value.js';
import { parameterNames } from '../../cluster/components/patroni/parameter-names.js';
import { dependsOnRole } from '../../cluster/components/patroni/role-parameters.js';
import type { Topology } from '../../cluster/topology/topology.js';
import { hideInSetting, maskStack } from '../../cluster/topology/mask-stack.js';

const PARAMETERS = `SELECT wanted.name AS name, s.setting, s.unit, s.vartype, s.pending_restart AS pending,
    current_setting(wanted.name, true) AS shown
  FROM unnest($1::text[]) AS wanted(name) LEFT JOIN pg_settings s ON lower(s.name) = lower(wanted.name)`;

interface Row extends Record<string, unknown> {
  name: string;
  setting: string | null;
  unit: string | null;
  vartype: string | null;
  pending: boolean | null;
  shown: string | null;
}

/**
 * Confirms that every pass-through setting is in force on every node: dynamic configuration by GET /config, parameters
 * by pg_settings, tags by GET /patroni. Returns the settings as the report lists them.
 * @throws UsageError `SETTINGS_NOT_IN_FORCE` with what each node runs instead. Patroni drops unknown settings with only
 * a line in its log.
 */
export async function confirmPassThrough(
  cluster: Cluster,
  direct: Record<string, SessionTarget>,
  free: PassThroughSettings,
): Promise<Record<string, string>> {
  const each = patroniNodes(cluster).map(async (node) => {
    const target = direct[node.name];
    const own = free.local?.[node.name];
    const wanted = listCertainParameters({ ...free.postgresql, ...own?.parameters }, free, cluster.topology);
    const parameters = target ? await parameterProblems(target, wanted, own?.recovery_conf) : [];
    const problems = [...(await configProblems(node, free)), ...parameters, ...(await tagProblems(node, free))];
    return problems.map((problem) => `${node.name}: ${problem}`);
  });
  const problems = (await Promise.all(each)).flat();
  if (problems.length === 0)
    return listPassThrough(
      maskStack({ ...free, postgresql: listCertainParameters(free.postgresql, free, cluster.topology) }),
    );
  throw new UsageError(`settings of the scenario did not take effect: ${problems.join('\n')}`, {
    code: 'SETTINGS_NOT_IN_FORCE',
    hint: "Correct stack.patroni, stack.postgresql, stack.local or stack.tags; the nodes' logs show how Patroni read them.",
  });
}

/**
 * Returns the parameters that have to be in force as they are written. One that Patroni sets by role need not. Nor
 * need one of a twin that our table lacks: the user's Patroni drops it too, unless their PostgreSQL has it.
 */
export function listCertainParameters(
  parameters: PassThroughSettings['postgresql'],
  settings: PassThroughSettings,
  { twin }: Pick<Topology, 'twin'>,
): PassThroughSettings['postgresql'] {
  const mayBeDropped = (name: string): boolean => !!twin && !name.includes('.') && !parameterNames().includes(name);
  return Object.fromEntries(
    Object.entries(parameters).filter(([name]) => !dependsOnRole(settings, name) && !mayBeDropped(name.toLowerCase())),
  );
}

async function configProblems(node: StackNode, { patroni, postgresql }: PassThroughSettings): Promise<string[]> {
  const config = await retry(`the configuration from ${node.name}`, () => rawPatroniConfig(node));
  const parameters = Object.keys(postgresql).length > 0 ? { postgresql: { parameters: postgresql } } : {};
  return [...differences(patroni, config), ...differences(parameters, config)];
}

/** Lists the wanted entries that the found mapping lacks. A wanted null means that the key must be absent. */
export function differences(wanted: Record<string, unknown>, found: unknown, prefix = ''): string[] {
  const there = isMapping(found) ? found : {};
  return Object.entries(wanted).flatMap(([key, value]) => {
    const name = prefix + key;
    const own = there[key];
    if (isMapping(value)) return differences(value, own, `${name}.`);
    if (value === null ? own === undefined : JSON.stringify(own) === JSON.stringify(value)) return [];
    return [`expected ${name} ${JSON.stringify(value)}, GET /config has ${shownValue(own)}`];
  });
}

async function parameterProblems(
  target: SessionTarget,
  parameters: PassThroughSettings['postgresql'],
  recovery: PassThroughSettings['postgresql'] = {},
): Promise<string[]> {
  if (Object.keys({ ...parameters, ...recovery }).length === 0) return [];
  const session = await retry('a session that asks for parameters', () => Session.open(target));
  try {
    // Patroni writes recovery_conf on replicas only.
    const [state] = await session.query<{ replica: boolean }>({
      name: 'is-replica',
      text: 'SELECT pg_is_in_recovery() AS replica',
      values: [],
    });
    const wanted = { ...parameters, ...(state?.replica ? recovery : {}) };
    const names = Object.keys(wanted).filter((name) => state?.replica || !RECOVERY_PARAMETER.test(name));
    const rows = await askParameters(session, names);
    return rows.flatMap((row) => parameterProblem(row, wanted[row.name] ?? ''));
  } finally {
    session.drop();
  }
}

/** What the server of a session says of these parameters. */
export function askParameters(session: Session, names: readonly string[]): Promise<Row[]> {
  return session.query<Row>({ name: 'parameters', text: PARAMETERS, values: [names] });
}

/** The value of each parameter at the server of a session, by the names that `confirmPassThrough` returns. */
export async function parametersInForce(
  session: Session,
  wanted: PassThroughSettings['postgresql'],
): Promise<Record<string, string>> {
  const rows = await askParameters(session, Object.keys(wanted));
  const values = rows.map((row) => [row.name, valueInForce(row, wanted[row.name] ?? '')] as const);
  return listPassThrough({ patroni: {}, postgresql: Object.fromEntries(values), tags: {} });
}

/**
 * The value that the server runs, without its secrets: as written if it is the same, and empty if there is none. Another
 * secret gets a digest, so that the judge sees the difference.
 */
export function valueInForce(row: Row, wanted: string | number | boolean): string {
  if (isInForce(row, wanted)) return hideInSetting(['parameters', row.name], String(wanted));
  const shown = row.shown ?? '';
  return maskParameter(row.name, shown).replaceAll(HIDDEN, digestSecret(shown));
}

/** Describes what is wrong with one parameter; empty if the server runs the value as written. */
export function parameterProblem(row: Row, wanted: string | number | boolean): string[] {
  const { name, pending, shown } = row;
  const expected = `expected ${name} ${maskParameter(name, String(wanted))}`;
  if (shown === null) return [`${expected}, PostgreSQL knows no such parameter`];
  const running = maskParameter(name, shown);
  if (pending === true) return [`${expected}, it waits for a restart of PostgreSQL, with ${running} in force`];
  return isInForce(row, wanted) ? [] : [`${expected}, PostgreSQL runs ${running}`];
}

function isInForce({ name, setting, unit, vartype, shown }: Row, wanted: string | number | boolean): boolean {
  if (shown === null) return false;
  // 0 asks for the kernel's default, and the server shows that.
  if (name.startsWith('tcp_keepalives_') && String(wanted) === '0') return true;
  const server: ServerParameter = { setting: setting ?? shown, unit, vartype: vartype ?? 'string', shown };
  return isSameValue(wanted, server);
}

async function tagProblems(node: StackNode, { tags }: PassThroughSettings): Promise<string[]> {
  const wanted = tags[node.name];
  if (!wanted) return [];
  const { tags: found = {} } = await retry(`the tags of ${node.name}`, () => patroniStatus(node));
  return Object.entries(wanted)
    // Patroni does not list tags that are off (patroni/tags.py).
    .filter(([tag, value]) => !(found[tag] === value || (value === false && found[tag] === undefined)))
    .map(([tag, value]) => `expected tag ${tag} ${String(value)}, GET /patroni has ${shownValue(found[tag])}`);
}

function shownValue(value: unknown): string {
  return value === undefined ? 'none' : JSON.stringify(value);
}
