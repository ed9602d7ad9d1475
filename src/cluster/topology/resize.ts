import type { ComposeService } from './compose-services.js';
import type { Topology } from './topology.js';

type Service = Topology['services'][number];

/** The services of a stack: as its topology describes them, and as its compose file has them. */
export interface StackServices {
  services: Service[];
  compose: Record<string, ComposeService>;
}

/**
 * The stack with that many services of a role. They are copies of the first one, patroni1, with its name replaced.
 * Every list of them in a variable of any service gets the new names.
 */
export function resized({ services, compose }: StackServices, role: string, count: number): StackServices {
  const former = services.filter((service) => service.role === role);
  const [first] = former;
  if (!first) throw new Error(`a stack without a service of role ${role}`);
  const prefix = first.name.replace(/\d+$/, '');
  const names = Array.from({ length: count }, (_each, index) => `${prefix}${index + 1}`);
  const lists = { former: former.map(({ name }) => name), names };
  const others = services.filter((service) => service.role !== role);
  const at = services.indexOf(first);
  const copies = names.map((name) => [name, copied(compose[first.name] ?? {}, first.name, name, lists)] as const);
  const kept = others.map(({ name }) => [name, copied(compose[name] ?? {}, name, name, lists)] as const);
  return {
    services: [...others.slice(0, at), ...names.map((name) => copyAs(first, first.name, name)), ...others.slice(at)],
    compose: Object.fromEntries([...copies, ...kept]),
  };
}

/** A copy of a description in which a service has another name: in texts, and in capitals in names of variables. */
export function copyAs<T>(original: T, from: string, to: string): T {
  const text = JSON.stringify(original).replaceAll(from, to).replaceAll(from.toUpperCase(), to.toUpperCase());
  return JSON.parse(text) as T;
}

interface Lists {
  former: readonly string[];
  names: readonly string[];
}

function copied(service: ComposeService, from: string, to: string, { former, names }: Lists): ComposeService {
  const copy = copyAs(service, from, to);
  const lists = Object.entries(service['environment'] ?? {}).flatMap(([variable, value]: [string, unknown]) => {
    const list = relisted(String(value), former, names);
    return list === null ? [] : [[variable, list] as const];
  });
  return { ...copy, environment: { ...(copy['environment'] ?? {}), ...Object.fromEntries(lists) } };
}

/** `a1:80,a2:80` with the names of other members: `a1:80,a2:80,a3:80`. Null for a text without a list of them. */
export function relisted(text: string, former: readonly string[], names: readonly string[]): string | null {
  const [first = ''] = former;
  const item = (name: string) => `[^\\s,"]*\\b${name}\\b[^\\s,"]*`;
  const [found, separator] = new RegExp(former.map(item).join('([\\s,"]+)')).exec(text) ?? [];
  if (found === undefined || separator === undefined) return null;
  const [one = ''] = new RegExp(item(first)).exec(found) ?? [];
  return text.replace(found, () => names.map((name) => one.replaceAll(first, name)).join(separator));
}
