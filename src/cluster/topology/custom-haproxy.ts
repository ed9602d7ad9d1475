import { isHaproxy } from './programs/program.js';
import { sectionsOf } from '../components/haproxy/config-file.js';
import { settingsIn } from '../components/haproxy/file-settings.js';
import { NO_HTTP_CHECK, passedBy } from '../components/haproxy/health-check.js';
import { boundPorts, listenersOfStack } from '../components/haproxy/listeners.js';
import { checkTlsOf } from '../components/haproxy/tls-checks.js';
import { settingsSchema, type SettingName, type SettingOverrides } from '../components/settings.js';
import { joined, type ComposeService } from './compose-services.js';
import { containersOf } from './programs/containers.js';
import type { WayKeys } from './programs/way.js';
import type { StackServices } from './resize.js';
import type { Topology } from './topology.js';

/** A haproxy.cfg of the user in the place of ours: `stack.haproxy`, as `patroni-chaos import` writes it. */

const NO_LEADER = 'expected a port whose health check only the leader passes: option httpchk GET /primary';

/** The stack with what HAProxy has from its file in its settings too: bounds and checks come from those. */
export function withHaproxySettings<
  Stack extends {
    haproxy?: string | undefined;
    programs?: WayKeys['programs'];
    project?: unknown;
    layout?: unknown;
    tls?: boolean | string[] | undefined;
    settings: SettingOverrides;
  },
>(stack: Stack, complain: (path: string[], message: string) => void): Stack {
  if (stack.haproxy === undefined) {
    for (const name of ['haproxyRwCheck', 'haproxyRoCheck'] as const)
      if (!stack.project && stack.settings[name]?.includes(' expect '))
        complain(['settings', name], 'expected a method and a path: `expect` needs a haproxy.cfg of your own');
      else if (!stack.project && stack.settings[name] === NO_HTTP_CHECK)
        complain(['settings', name], 'expected a method and a path: OPTIONS /primary');
    return stack;
  }
  const hasRestTls = Array.isArray(stack.tls) ? stack.tls.includes('rest') : stack.tls;
  if (!hasRestTls && !stack.project && sectionsOf(stack.haproxy).some((one, _index, all) => checkTlsOf(one, all)))
    complain(['haproxy'], 'expected tls: [rest] beside health checks with check-ssl');
  const own = haproxySettings(stack.haproxy, (message) => complain(['haproxy'], message));
  for (const [index, { program, file }] of (stack.programs ?? []).entries())
    if (isHaproxy(program) && file !== undefined)
      haproxySettings(file, (message) => complain(['programs', String(index), 'file'], message));
  // Only the twin of a cluster keeps such a mistake.
  const check = own.haproxyRwCheck;
  if (
    !stack.layout &&
    check !== undefined &&
    (check === NO_HTTP_CHECK || (passedBy(check) ?? 'replicas') === 'replicas')
  )
    complain(['haproxy'], NO_LEADER);
  return { ...stack, settings: { ...own, ...stack.settings } };
}

/** The settings in a haproxy.cfg. `complain` gets those that the table of settings has no form for. */
export function haproxySettings(
  text: string,
  complain: (message: string) => void = () => undefined,
  choose = listenersOfStack,
): SettingOverrides {
  const sections = sectionsOf(text);
  const listeners = choose(sections);
  if (!listeners) {
    complain(NO_LEADER);
    return {};
  }
  const entries = Object.entries(settingsIn(sections, listeners.write, listeners.read)).flatMap(([name, value]) => {
    const read = settingsSchema.shape[name as SettingName].safeParse(value);
    if (!read.success) complain(`${read.error.issues[0]?.message ?? 'expected another value'}, got ${value} (${name})`);
    return read.success ? [[name, read.data] as const] : [];
  });
  return Object.fromEntries(entries);
}

type Service = Topology['services'][number];

/** Whether a service is an HAProxy: it has a port for writes, one for reads, and one for its statistics. */
export function isProxy({ ports }: Service): boolean {
  return 'readWrite' in ports && 'stats' in ports;
}

/** Gives each HAProxy its own file, or else `text`. The file goes in by a variable, and decides the ports. */
export function withCustomHaproxy({ services, compose }: StackServices, text: string, keys: WayKeys): StackServices {
  const own = new Map(containersOf(keys).map(({ name, programs }) => [name, programs[0]?.file]));
  const proxies = services
    .filter(isProxy)
    .map((service) => ({ ...service, ports: customPorts(service, own.get(service.name) ?? text) }));
  const changed = proxies.map(({ name, ports }): [string, ComposeService] => {
    const before = compose[name] ?? {};
    const environment = {
      ...(before['environment'] ?? {}),
      CHAOS_OWN_HAPROXY_CFG: escaped(own.get(name) ?? text),
      CHAOS_HAPROXY_STATS_PORT: String(ports.stats.container),
    };
    return [name, { ...before, environment, ports: publishedPorts(ports) }];
  });
  return {
    services: services.map((service) => proxies.find(({ name }) => name === service.name) ?? service),
    compose: { ...compose, ...Object.fromEntries([...changed, ...clientsOf(proxies, compose)]) },
  };
}

/** The services that write through one of these proxies, such as a logical subscriber, with its port. */
function clientsOf(proxies: readonly Service[], compose: StackServices['compose']): [string, ComposeService][] {
  return Object.entries(compose).flatMap(([name, service]) => {
    const environment = service['environment'] as Record<string, unknown> | undefined;
    const proxy = proxies.find((one) => one.name === environment?.['CHAOS_CLUSTER_HOST']);
    if (!proxy) return [];
    const port = { CHAOS_CLUSTER_PORT: String(proxy.ports['readWrite']?.container) };
    return [[name, joined(service, { environment: port })]];
  });
}

const BIND = '${PATRONI_CHAOS_BIND:-127.0.0.1}';

/** These may need no login, so no other machine gets them (targets/stack/engine-tunnel.ts). */
const ON_LOOPBACK = ['rest', 'client', 'stats'];

/** The ports of a service as its compose file has them. */
export function publishedPorts(ports: Service['ports']): string[] {
  return Object.entries(ports).map(
    ([name, { container, env }]) => `${ON_LOOPBACK.includes(name) ? '127.0.0.1' : BIND}:\${${env}}:${container}`,
  );
}

/** The ports of an HAProxy with that file. Its statistics get one that the file leaves free. */
function customPorts({ ports }: Service, text: string) {
  const listeners = listenersOfStack(sectionsOf(text));
  const { readWrite, readOnly, stats } = ports;
  if (!listeners || !readWrite || !readOnly || !stats) throw new Error('a haproxy.cfg without a route to the leader');
  const taken = sectionsOf(text).flatMap(boundPorts);
  let free = stats.container;
  while (taken.includes(free)) free += 1;
  return {
    readWrite: { ...readWrite, container: listeners.write.port },
    readOnly: { ...readOnly, container: listeners.read.port },
    stats: { ...stats, container: free },
  };
}

/** Compose would replace variables. */
export function escaped(text: string): string {
  return text.replaceAll('$', '$$$$');
}
