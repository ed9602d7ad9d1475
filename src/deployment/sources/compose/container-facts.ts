import type { Container } from '../../../cluster/source/container.js';
import type { ComposeProject, Service } from './read-services.js';

/** The network that containers get with `network_mode: bridge`. It has no names but those of `links`. */
const DEFAULT_BRIDGE = ':bridge';

/** Returns the service whose network stack a service uses. */
export function findNetworkOwner(service: Service, { services }: ComposeProject): Service {
  const shared = /^(?:service|container):(.*)/.exec(service.config.network_mode ?? '')?.[1] ?? '';
  return services.find((one) => [one.name, one.config.container_name].includes(shared)) ?? service;
}

/** Returns the names, networks, ports and volumes of a service. Undefined if its network is none of the project's. */
export function describeContainer(service: Service, project: ComposeProject): Container | undefined {
  const owner = findNetworkOwner(service, project);
  const { network_mode: mode = 'bridge', extra_hosts: extraHosts = [], links = [], dns, external_links } = owner.config;
  if (mode !== 'bridge' && mode !== 'none') return undefined;
  const networks = listNetworks(owner, project);
  const isOwn = (network: string): boolean => networks.some(({ id }) => id === network);
  const names = project.services.flatMap((one) => listNetworks(one, project));
  const hostLines = Array.isArray(extraHosts) ? extraHosts : Object.keys(extraHosts);
  const knownNames = [
    ...names.flatMap((one) => (isOwn(one.id) ? one.names : [])),
    ...hostLines.map((line) => line.replace(/[=:].*/, '')),
    ...links.map((link) => link.replace(/.*:/, '')),
    ...(owner.config.hostname ? [owner.config.hostname] : []),
  ].map((name) => name.toLowerCase());
  return {
    name: service.name,
    place: service.place,
    networks: networks.map(({ id }) => id),
    knownNames,
    hiddenNames: names.flatMap((one) => (isOwn(one.id) ? [] : one.names)).map((name) => name.toLowerCase()),
    mayKnowMore:
      !!(dns ?? external_links) ||
      project.unread.length > 0 ||
      networks.some(({ isExternal }) => isExternal) ||
      names.some((one) => [one.id, ...one.names].join().includes('{{')),
    hasFixedAddress: Object.values(owner.config.networks ?? {}).some((one) => one?.ipv4_address ?? one?.ipv6_address),
    ports: owner.ports,
    hasInnerClient: project.services.some((one) => one !== service && namesService(one, owner)),
    volumes: listVolumes(service, project),
  };
}

/** Returns the networks of a service, each with the names and addresses that it has there. */
function listNetworks({ name, config }: Service, project: ComposeProject) {
  if (config.network_mode === 'bridge') return [{ id: DEFAULT_BRIDGE, names: [], isExternal: false }];
  if (config.network_mode !== undefined) return [];
  const { container_name: container, hostname, domainname, scale = config.deploy?.replicas ?? 1 } = config;
  // The project's name comes from its folder or from a flag. Swarm and Compose v1 have their own forms.
  const numbers = Array.from({ length: Math.min(scale, 100) }, (_one, index) => index + 1);
  const generated = [
    `*_${name}`,
    `tasks.${name}`,
    ...numbers.flatMap((one) => [`*-${name}-${one}`, `*_${name}_${one}`]),
  ];
  const own = [name, container, hostname, domainname && `${hostname ?? name}.${domainname}`, ...generated];
  return Object.entries(config.networks ?? { default: null }).map(([key, settings]) => {
    const { name: id = key, external = false } = project.networks[key] ?? {};
    const names = [...own, ...(settings?.aliases ?? [])].flatMap((one) => one ?? []);
    const addresses = [settings?.ipv4_address, settings?.ipv6_address].flatMap((one) => one ?? []);
    return {
      id,
      isExternal: external !== false,
      names: [...names, ...names.map((one) => `${one}.${id}`), ...addresses],
    };
  });
}

function namesService({ config }: Service, { name, config: { container_name, hostname } }: Service): boolean {
  const text = JSON.stringify([config.environment, config.command, config.entrypoint]);
  return text.split(/[^\w.-]+/).some((word) => [name, container_name, hostname].includes(word));
}

/** A volume without a name is the container's own. So is each volume where Swarm puts the containers on several hosts. */
function listVolumes({ config, isPlaced }: Service, project: ComposeProject): Container['volumes'] {
  return (isPlaced ? [] : (config.volumes ?? [])).map(({ type, source = '', target, volume }) => {
    const id = type === 'volume' && source ? `:${project.volumes[source]?.name ?? source}` : source;
    return { target, source: id === '' || id.includes('{{') ? '' : `${id}/${volume?.subpath ?? ''}` };
  });
}
