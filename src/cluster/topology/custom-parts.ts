import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { z } from 'zod';
import { Cache } from '../../core/cache.js';
import { UsageError } from '../../core/errors.js';
import { stateDirectory } from '../../core/paths.js';
import { isDcs } from '../components/dcs-models.js';
import { isCommandSetting } from '../components/patroni/secret-settings.js';
import { hasSites } from '../components/sites.js';
import type { StackPlan } from './add-ons/add-on.js';
import { addOnsOf, addOnsShape } from './add-ons/registry.js';
import type { Change } from './changes.js';
import { readCompose } from './compose-services.js';
import { isProxy, withCustomHaproxy } from './custom-haproxy.js';
import { withPgbouncer, withPgbouncerInFront } from './custom-pgbouncer.js';
import { layoutSchema, type Layout } from './layout.js';
import { listPassThrough, passThroughOf, type WrittenPassThrough } from './pass-through-settings.js';
import { programsSchema, type Program } from './programs/program.js';
import { withContainers } from './programs/with-containers.js';
import { copyAs, resized, type StackServices } from './resize.js';
import type { Topology } from './topology.js';
import { isolated } from './twin/isolated.js';
import { NETWORK } from './twin/variables.js';
import { withLayout, type TwinKeys } from './twin/with-layout.js';
import { withTwoSites } from './two-sites.js';
import { withMemberNames } from './member-names.js';
import type { NodeNames } from '../../core/node-names.js';

export const MOST_NODES = 9;
const countOf = (what: string) => {
  const error = `expected a number of ${what} from 1 to ${MOST_NODES}`;
  return z.int({ error }).min(1, { error }).max(MOST_NODES, { error });
};

const PARAMETERS = { error: 'expected a map of parameters and values' };

/** The keys of a scenario's `stack` that change what its topology consists of. */
export const customPartsShape = {
  nodes: countOf('PostgreSQL nodes').optional().describe("PostgreSQL nodes, instead of the topology's: 2."),
  dcsNodes: countOf('members').optional().describe("Members of the DCS, instead of the topology's: 5."),
  haproxy: z
    .string({ error: 'expected the text of a haproxy.cfg' })
    .optional()
    .describe(
      'The text of a haproxy.cfg of your own, with the addresses of this stack: `patroni-chaos import` writes it.',
    ),
  pgbouncer: z
    .record(z.string().regex(/^[a-z_]+$/), z.union([z.string(), z.number(), z.boolean()]), PARAMETERS)
    .optional()
    .describe('A PgBouncer beside each PostgreSQL, behind HAProxy, with these parameters: { default_pool_size: 50 }.'),
  pgbouncerPlace: z
    .enum(['beside', 'before-haproxy'])
    .optional()
    .describe('Where PgBouncer runs: beside each PostgreSQL (the default), or once, in front of HAProxy.'),
  layout: layoutSchema.optional(),
  programs: programsSchema.optional(),
  isolated: z
    .boolean()
    .optional()
    .describe(
      'No container can connect to outside the stack. The default for your own files, data or commands; always with a layout.',
    ),
  ...addOnsShape,
};

export interface CustomParts extends TwinKeys, Omit<WrittenPassThrough, keyof TwinKeys> {
  nodes?: number | undefined;
  dcsNodes?: number | undefined;
  haproxy?: string | undefined;
  pgbouncer?: Record<string, string | number | boolean> | undefined;
  pgbouncerPlace?: 'beside' | 'before-haproxy' | undefined;
  layout?: Layout | undefined;
  programs?: readonly Program[] | undefined;
  isolated?: boolean | undefined;
  changes?: readonly Change[] | undefined;
  nodeNames?: NodeNames;
}

/** Whether a stack is cut off from the outside: files, data and commands from production may name its servers. */
export function isIsolated(stack: CustomParts): boolean {
  // The other changes are keys of a scenario that a stack file has replaced.
  const isImported = stack.changes?.some(({ was }) => !was.startsWith('stack.'));
  const reasons = [isImported, stack.data, stack.background, hasOutwardSetting(stack)];
  return layoutOf(stack) !== undefined || (stack.isolated ?? reasons.some(Boolean));
}

/** Whether a setting is a command, or names a server to replicate from. */
function hasOutwardSetting({ patroni, postgresql, local }: CustomParts): boolean {
  const settings = passThroughOf({ patroni, postgresql, local });
  const names = Object.keys(settings ? listPassThrough(settings) : {});
  return names.some((name) => isCommandSetting(name) || /conninfo$|^standby_cluster\.host$/i.test(name));
}

/** Programs need the fixed addresses of a layout, even an empty one. */
function layoutOf({ layout, programs }: CustomParts): Layout | undefined {
  return layout ?? (programs && { nodes: {} });
}

/** Whether a stack differs from its topology in its nodes or proxies. */
export function changesServices({
  nodes,
  dcsNodes,
  haproxy,
  pgbouncer,
  pgbouncerPlace,
  programs,
}: CustomParts): boolean {
  return [nodes, dcsNodes, haproxy, pgbouncer, pgbouncerPlace, programs].some((part) => part !== undefined);
}

/** A topology with the texts of its compose files. */
interface Unwritten {
  topology: Omit<Topology, 'composeFile' | 'dataDiskFile'>;
  compose: string;
  dataDisk: string | undefined;
}

/** An audit resolves the same stack many times, most fixes leave its services alone, and writing YAML is slow. */
const topologies = new Cache<Unwritten>(16);
const texts = new Cache<string>(64);

/**
 * The topology with the user's own parts, and a compose file for it in the state directory. The name of that file comes
 * from its content.
 * @param pooled The topology that has a PgBouncer in that place.
 * @throws UsageError `TOPOLOGY_FIXED` for a topology whose parts cannot be changed.
 */
export function withCustomParts(topology: Topology, own: CustomParts, pooled: Topology): Topology {
  const key = JSON.stringify([topology, own, pooled]);
  const { compose, dataDisk, ...made } = topologies.get(key, () => structuredClone(changed(topology, own, pooled)));
  return {
    ...structuredClone(made.topology),
    composeFile: written(compose),
    ...(dataDisk === undefined ? {} : { dataDiskFile: written(dataDisk) }),
  };
}

function changed(topology: Topology, own: CustomParts, pooled: Topology): Unwritten {
  const { nodes, dcsNodes, haproxy, pgbouncer = {}, nodeNames: names } = own;
  const place = own.pgbouncerPlace ?? (own.pgbouncer && 'beside');
  if (changesServices(own)) refuseFixed(topology, own);
  const { services, networks = {} } = readCompose(topology.composeFile);
  const dcs = topology.services.find(({ role }) => isDcs(role))?.role;
  let stack: StackServices = { services: topology.services, compose: services };
  let { routes } = topology;
  if (hasSites(stack.services)) stack = withTwoSites(stack, { patroni: nodes, etcd: dcsNodes });
  else {
    if (nodes !== undefined) stack = resized(stack, 'patroni', nodes);
    if (dcsNodes !== undefined && dcs !== undefined) stack = resized(stack, dcs, dcsNodes);
  }
  if (place === 'beside') ({ routes, ...stack } = withPgbouncer(stack, routes, pgbouncer, pooled));
  if (own.programs) ({ routes, ...stack } = withContainers(stack, topology, own));
  if (haproxy !== undefined) stack = withCustomHaproxy(stack, haproxy, own);
  if (place === 'before-haproxy') ({ routes, ...stack } = withPgbouncerInFront(stack, routes, pgbouncer, pooled));
  const { dataDiskFile, ...rest } = topology;
  const volumes = (file: string) => volumesOf(stack.services, file);
  let plan = addOnsOf(own).reduce<StackPlan>((before, { addOn, value }) => ({ ...addOn.apply(before, value), names }), {
    topology: { ...rest, routes, services: stack.services },
    compose: stack.compose,
    volumes: volumes(topology.composeFile),
    names,
  });
  const layout = layoutOf(own);
  if (layout) plan = withLayout(plan, layout, own);
  else if (isIsolated(own)) plan = isolated(plan);
  plan = withMemberNames({ ...plan, names });
  // Bring-up creates it, since the rules in the containers need its addresses.
  if (isIsolated(own)) networks['cluster'] = { external: true, name: NETWORK.name };
  return {
    topology: plan.topology,
    compose: composeText({ services: plan.compose, networks, volumes: plan.volumes }),
    dataDisk: dataDiskFile === undefined ? undefined : composeText({ volumes: volumes(dataDiskFile) }),
  };
}

/** Clients of their own and PgBouncers know the nodes by name. */
function refuseFixed({ name, services, routes }: Topology, { haproxy, dcsNodes = 1 }: CustomParts): void {
  const code = 'TOPOLOGY_FIXED';
  // Its members find each other by a list, and one member has none.
  if (dcsNodes > 1 && services.filter(({ role }) => isDcs(role)).length === 1) {
    throw new UsageError(`expected a topology with several members of its DCS for dcsNodes, got ${name}`, { code });
  }
  if (Object.values(routes).some(({ client }) => client !== undefined)) {
    throw new UsageError(`expected a topology whose parts can be changed, got ${name}`, { code });
  }
  if (haproxy !== undefined && !services.some(isProxy)) {
    throw new UsageError(`expected a topology with HAProxy for a haproxy.cfg, got ${name}`, { code });
  }
}

/** The volumes of these services as a compose file has them, with copies of the first one for those that are new. */
function volumesOf(services: Topology['services'], file: string): Record<string, unknown> {
  const { volumes } = readCompose(file);
  const like = (name: string) =>
    name in volumes ? name : Object.keys(volumes).find((known) => known === name.replace(/\d+$/, '1'));
  const found = services.flatMap(({ name }) => {
    const first = like(name);
    return first === undefined ? [] : [[name, copyAs(volumes[first], first, name)] as const];
  });
  return Object.fromEntries(found);
}

function composeText(content: Record<string, unknown>): string {
  // By YAML 1.1, `restart: no` would be false: this version quotes it.
  const options = { lineWidth: 0, aliasDuplicateObjects: false, version: '1.1' } as const;
  return texts.get(JSON.stringify(content), () => stringify(content, options));
}

/** Writes a compose file whose name is the hash of its content; returns its path. */
function written(text: string): string {
  const directory = join(stateDirectory(), 'compose');
  const file = join(directory, `${createHash('sha256').update(text).digest('hex').slice(0, 16)}.yml`);
  if (existsSync(file) && readFileSync(file, 'utf8') === text) return file;
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  // Another process may be reading it.
  const draft = `${file}.${process.pid}`;
  writeFileSync(draft, text);
  renameSync(draft, file);
  return file;
}
