import { nameNode, type NodeNames } from '../../core/node-names.js';
import { sectionOf } from '../components/patroni/values.js';
import { slotOfMember } from '../components/patroni/slot-name.js';
import type { StackPlan } from './add-ons/add-on.js';
import { joined, type ComposeService } from './compose-services.js';
import type { Layout } from './layout.js';
import { isMapping, type WrittenPassThrough } from './pass-through-settings.js';

/**
 * Gives a test cluster the names of the user's members. Each function takes keys, so nothing may pass one twice: the
 * member patroni2 may have the key patroni1.
 */

/** The name of a server where haproxy.cfg declares it or refers to it. */
const SERVER_NAME = /(?<=^[ \t]*(?:use-)?server[ \t]+|(?:[ \t]track[ \t]+|\bsrv_\w+\()(?:[\w.:-]+\/)?)[a-z]+\d\b/gm;

/** The last change to a stack's plan. The services of Compose keep their keys, also as host names. */
export function withMemberNames(plan: StackPlan): StackPlan {
  const { topology, compose, names } = plan;
  if (!names) return plan;
  const { services, routes, twin } = topology;
  const named = services.map(({ name: key, host, ...service }) => ({
    ...service,
    name: nameNode(key, names),
    key,
    ...(host !== undefined && { host: nameNode(host, names) }),
  }));
  const changed = named.map(({ key, name, role }) => {
    const service = compose[key] ?? {};
    const environment = { ...nameInVariables(service, key, names), ...(role === 'patroni' && { HOSTNAME: name }) };
    return [key, joined(service, { environment })] as const;
  });
  const namedRoutes = Object.entries(routes).map(([name, { service, standbys, ...route }]) => [
    name,
    { ...route, ...nameInData({ ...(service !== undefined && { service }), ...(standbys && { standbys }) }, names) },
  ]);
  return {
    ...plan,
    topology: {
      ...topology,
      services: named,
      routes: Object.fromEntries(namedRoutes) as typeof routes,
      ...(twin && { twin: { ...twin, founders: nameInData(twin.founders, names) } }),
    },
    compose: { ...compose, ...Object.fromEntries(changed) },
  };
}

function nameInVariables(service: ComposeService, key: string, names: NodeNames): Record<string, string> {
  const environment = sectionOf(service['environment']);
  const changes: Record<string, (text: string) => string> = {
    CHAOS_OWN_HAPROXY_CFG: (text) => text.replaceAll(SERVER_NAME, (server) => nameNode(server, names)),
    CHAOS_HAPROXY_NODES: (text) => text.replaceAll(/\S+/g, (node) => `${nameNode(node, names)}=${node}`),
    CHAOS_MEMBERS: (text) =>
      nameSlots(
        text
          .split(',')
          .filter((node) => node !== key)
          .join(','),
        names,
      ),
  };
  const changed = Object.entries(changes).flatMap(([variable, change]) => {
    const text = environment[variable];
    return typeof text === 'string' ? [[variable, change(text)] as const] : [];
  });
  return Object.fromEntries(changed);
}

export interface NamedStack extends WrittenPassThrough {
  nodeNames?: NodeNames;
  layout?: Layout | undefined;
  firstLeader?: string | undefined;
}

/** Returns the stack as its running cluster has it, for lookups by a member's name. No topology can be made from it. */
export function nameMembers<Stack extends NamedStack>(stack: Stack): Stack {
  const { nodeNames: names, patroni, postgresql, local, tags, layout, firstLeader } = stack;
  if (!names) return stack;
  const parts = Object.entries({ patroni, postgresql, local, tags, layout, firstLeader });
  const present = Object.fromEntries(parts.filter(([, value]) => value !== undefined));
  return { ...stack, ...nameInData(present, names), nodeNames: undefined };
}

/** Replaces each key of a node in plain data. The lists of standbys and the names of slots have their own spelling. */
function nameInData<Data>(data: Data, names: NodeNames): Data {
  const name = (value: unknown, setting = ''): unknown => {
    if (Array.isArray(value)) return value.map((one) => name(one));
    if (isMapping(value)) {
      const nameKey = setting === 'slots' ? nameSlots : nameNode;
      return Object.fromEntries(Object.entries(value).map(([key, one]) => [nameKey(key, names), name(one, key)]));
    }
    if (typeof value !== 'string') return value;
    if (setting === 'synchronized_standby_slots') return nameSlots(value, names);
    if (setting !== 'synchronous_standby_names') return nameNode(value, names);
    return value.replaceAll(/"?\b(patroni\d)\b"?/g, (_all, key: string) => `"${nameNode(key, names)}"`);
  };
  return name(data) as Data;
}

function nameSlots(list: string, names: NodeNames): string {
  return list.replaceAll(/\bpatroni\d\b/g, (key) => slotOfMember(nameNode(key, names)));
}
