import type { StackNode } from '../../cluster/components/cluster.js';
import { isDcs } from '../../cluster/components/dcs-models.js';
import type { DcsKey } from '../../cluster/components/dcs.js';
import { readDynamicConfig } from '../../cluster/components/patroni/dynamic-config.js';
import { roleConfig } from '../../cluster/components/sites.js';
import { timeout } from '../../core/timeouts.js';
import { firstSuccess, waitFor } from '../../core/wait.js';
import type { FaultContext, Injection, Proof } from './fault.js';
import type { Role } from './families.js';

/** One injection for a whole site, recorded for `node`. Like a switchover, it is not undone. */
export function siteOperation(node: StackNode | undefined, inject: Injection['inject']): Injection[] {
  return node ? [{ node, undo: { undo: 'nothing', ref: node.ref, node: node.name }, inject }] : [];
}

export function dcsAmong(nodes: readonly StackNode[]): StackNode[] {
  return nodes.filter(({ role }) => isDcs(role));
}

interface SiteDcs {
  keys: DcsKey[];
  /** Null deletes the key. */
  write(key: string, value: string | null): Promise<void>;
}

/** Waits until the DCS among these nodes answers. */
export function openDcs(nodes: readonly StackNode[], { cluster, signal, dcs: client }: FaultContext): Promise<SiteDcs> {
  const dcs = client?.();
  const write = dcs?.write;
  if (!dcs || !write) throw new Error('a site whose DCS cannot be written');
  const open = async (node: StackNode): Promise<SiteDcs> => ({
    keys: await dcs.read(node, cluster, 1000),
    write: (key, value) => write(node, cluster, key, value),
  });
  const look = async () => ({ done: true as const, value: await firstSuccess(dcsAmong(nodes).map(open)) });
  return waitFor(look, { what: "the site's DCS", timeoutMs: timeout('faultHealed'), signal });
}

/** Changes the dynamic configuration in the DCS, as `patronictl edit-config` does: no Patroni has to run. */
export async function setRole(nodes: readonly StackNode[], role: Role, context: FaultContext): Promise<Proof> {
  const site = nodes[0]?.site ?? '';
  const hasRole = (config: object): boolean =>
    (readDynamicConfig(config).standby_cluster ? 'standby' : 'primary') === role;
  const dcs = await openDcs(nodes, context);
  const config = configIn(dcs.keys);
  if (hasRole(config)) throw new Error(`${site} is a ${role} cluster already`);
  const change = roleConfig(context.cluster.topology.services, site, role);
  const slots = withoutNulls({ ...config.slots, ...change.slots });
  const atMs = context.clock.now();
  await dcs.write('config', JSON.stringify(withoutNulls({ ...config, ...change, slots })));
  const uncertaintyMs = context.clock.now() - atMs;
  if (!hasRole(configIn((await openDcs(nodes, context)).keys))) throw new Error('the DCS has the old configuration');
  const text = `standby_cluster ${role === 'primary' ? 'removed from' : 'added to'} the configuration of ${site}`;
  return { atMs, uncertaintyMs, text };
}

function configIn(keys: readonly DcsKey[]): { slots?: object } {
  const found = keys.find(({ key }) => key === 'config');
  if (!found) throw new Error("the site's DCS has no configuration");
  return JSON.parse(found.value) as { slots?: object };
}

function withoutNulls(values: object): object {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== null));
}

/** The holder of the site's leader key; without one, a member of its DCS. */
export async function headOf(nodes: readonly StackNode[], context: FaultContext): Promise<StackNode | undefined> {
  const holder = (await openDcs(nodes, context)).keys.find(({ key }) => key === 'leader')?.value;
  return nodes.find(({ name }) => name === holder) ?? dcsAmong(nodes)[0];
}
