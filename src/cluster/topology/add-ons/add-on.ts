import type { z } from 'zod';
import type { Topology } from '../../components/topology-schema.js';
import { withDebianPackages } from '../../../core/packages.js';
import { joined, type ComposeService } from '../compose-services.js';
import type { NodeNames } from '../../../core/node-names.js';

/** A stack as an add-on finds it: with its number of nodes, its proxies, and the add-ons before it. */
export interface StackPlan {
  topology: Topology;
  /** The services and volumes of its compose file. */
  compose: Record<string, ComposeService>;
  volumes: Record<string, unknown>;
  /** The plan has only keys, until member-names.ts has given it these. */
  names?: NodeNames;
}

/** An optional part of any stack. Its name in registry.ts is its key below `stack:`, where `false` leaves it out. */
export interface AddOn<Schema extends z.ZodType = z.ZodType> {
  /** It has to accept its own output, which is stored with each run. */
  schema: Schema;
  /** "expected …, got …" for a topology that cannot have it; otherwise null. */
  problem?(topology: Topology, value: Exclude<z.output<Schema>, false>): string | null;
  apply(plan: StackPlan, value: Exclude<z.output<Schema>, false>): StackPlan;
}

export function defineAddOn<Schema extends z.ZodType>(addOn: AddOn<Schema>): AddOn<Schema> {
  return addOn;
}

export interface NodeChange {
  /** Added to the service: maps are merged, and lists are joined. */
  service?: ComposeService;
  /** Installed on top of the node's image, on first use. */
  packages?: readonly string[];
  /**
   * A folder of compose/images/patroni/add-ons/. The node sources its `start` as root, before patroni.yml is rendered.
   */
  script?: string;
  /** Merged into the node's patroni.yml, before the scenario's own settings. Compose replaces `${VARIABLE}` in it. */
  patroni?: Record<string, unknown>;
}

/** The plan with a change to each node of a role. */
export function changeNodes(plan: StackPlan, role: string, change: (node: string) => NodeChange): StackPlan {
  const nodes = plan.topology.services.filter((service) => service.role === role);
  const services = nodes.map(({ name }) => [name, changed(plan.compose[name] ?? {}, change(name))] as const);
  return { ...plan, compose: { ...plan.compose, ...Object.fromEntries(services) } };
}

function changed(before: ComposeService, { service = {}, packages = [], script, patroni }: NodeChange): ComposeService {
  const known = (before['environment'] ?? {}) as Record<string, string | undefined>;
  const withLine = (variable: string, line: string | undefined) =>
    line === undefined ? {} : { [variable]: `${known[variable] ?? ''}${line}\n` };
  const environment = {
    ...withLine('CHAOS_ADD_ONS', script),
    ...withLine('CHAOS_ADD_ON_CONFIG', patroni && JSON.stringify(patroni)),
  };
  const after = joined(joined(before, { environment }), service);
  if (packages.length === 0) return after;
  // Compose would build the stage without the packages.
  delete after['build'];
  return { ...after, image: withDebianPackages(String(after['image']), packages) };
}
