import { UsageError } from '../../core/errors.js';
import type { UsersPooler } from '../../history/effective-config.js';
import { hasLabels, type Labels, type Metadata, type Pod } from '../../infra/remote/kube/pod.js';
import { mayBeAddress, type Mapping } from '../shared/map-option.js';

export interface Service {
  metadata: Pick<Metadata, 'name' | 'labels'>;
  spec: {
    clusterIP?: string;
    selector?: Labels;
    ports?: { name?: string; port: number; targetPort?: number | string }[];
  };
}

/** Where a client in the namespace connects. */
export interface ServicePort {
  name: string;
  address: string;
  port: number;
  /** It belongs to this cluster by its labels, so it may get a superuser's password. */
  isKnown: boolean;
  /** The option that has named it, and the database that it names. */
  given?: Mapping | undefined;
}

/** What Patroni's configuration says about the way to its members. */
export interface Routing {
  leader: Pod;
  replicas: readonly Pod[];
  /** The members of other clusters in the namespace. */
  strangers: readonly Pod[];
  /** The labels that Patroni changes with a member's role. */
  roleLabels: readonly string[];
  /** The Endpoints in which Patroni enters the leader's address, if it uses Endpoints. */
  leaderEndpoints: string | undefined;
  postgresPort: number;
  restPort: number;
  namespace: string;
  /** The cluster's name and its scope. */
  names: readonly string[];
}

/** A StatefulSet sets them, and `kubectl expose pod` copies them into a selector, with the pod's role. */
const OF_ONE_POD = ['statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index'];

/** The port of a pod to which that of a Service leads. */
function targetOf({ port, targetPort = port }: NonNullable<Service['spec']['ports']>[number], pod: Pod): number {
  if (typeof targetPort === 'number') return targetPort;
  const named = pod.spec.containers.flatMap(({ ports = [] }) => ports);
  return named.find(({ name }) => name === targetPort)?.containerPort ?? port;
}

/** What leads to another port than PostgreSQL's, or to other pods than its members, is taken for a pooler. */
export function poolerBehind(
  { name, port }: Pick<ServicePort, 'name' | 'port'>,
  services: readonly Service[],
  { leader, postgresPort }: Routing,
): UsersPooler | undefined {
  const { selector = {}, ports = [] } = services.find(({ metadata }) => metadata.name === name)?.spec ?? {};
  if (!hasLabels(leader, selector)) return { isCentral: true };
  const own = ports.find((one) => one.port === port);
  return own && targetOf(own, leader) !== postgresPort ? { isCentral: false } : undefined;
}

/**
 * The Services that follow the leader and the replicas. One that selects a pod by its name would lead to the leader
 * too, but only by chance. Without one for the replicas, reads go where writes go.
 * @throws UsageError `MAP`
 */
export function chooseServices(
  services: readonly Service[],
  routing: Routing,
  map: readonly Mapping[],
): Record<'write' | 'read', ServicePort> {
  const { leader, replicas, strangers, roleLabels, leaderEndpoints, postgresPort } = routing;
  // Where the Service has PostgreSQL's own number, applications use that, also if it leads to a proxy in the pod.
  const portOf = ({ spec: { ports = [], selector } }: Service): number | undefined =>
    (
      ports.find(({ port }) => port === postgresPort) ??
      ports.find((one) => targetOf(one, leader) === postgresPort || (!selector && ports.length === 1))
    )?.port;
  const byRole = ({ spec: { selector = {} } }: Service, pod: Pod): boolean =>
    roleLabels.some((label) => label in selector) &&
    !OF_ONE_POD.some((label) => label in selector) &&
    hasLabels(pod, selector);
  // A session or two through such a Service may well end at this cluster, and later ones at the other.
  const isShared = ({ spec: { selector = {} } }: Service): boolean => {
    const lasting = Object.fromEntries(Object.entries(selector).filter(([label]) => !roleLabels.includes(label)));
    return Object.keys(selector).length > 0 && strangers.some((pod) => hasLabels(pod, lasting));
  };
  const isUsable = (one: Service): boolean => portOf(one) !== undefined && !isShared(one);
  const fits = {
    write: (one: Service): boolean =>
      byRole(one, leader) || (!one.spec.selector && one.metadata.name === leaderEndpoints),
    read: (one: Service): boolean => replicas.some((pod) => byRole(one, pod)),
  };
  const hint = `Name it: --via SERVICE:PORT. The namespace has ${services.map(({ metadata }) => metadata.name).join(', ') || 'none'}.`;
  const choose = (what: 'write' | 'read'): ServicePort | undefined => {
    const given = map.find((one) => one.what === what);
    const isNamed = (one: Service): boolean => namesOf(one, routing.namespace).includes(given?.service ?? '');
    // A name without a dot could only be a Service of this namespace.
    if (given?.port && mayBeAddress(given) && /[.:]/.test(given.service) && !services.some(isNamed))
      return { name: given.service, address: given.service, port: given.port, isKnown: false, given };
    const option = given?.isVia ? '--via' : `--map ${what}=…`;
    const [service] = services
      .filter((one) => (given ? isNamed(one) : fits[what](one) && isUsable(one)))
      .toSorted((a, b) => Number(a.spec.clusterIP === 'None') - Number(b.spec.clusterIP === 'None'));
    const port = service && (given?.port ?? portOf(service) ?? service.spec.ports?.[0]?.port);
    if (given && port === undefined)
      throw new UsageError(`expected a Service in ${option}, got ${given.service}`, { code: 'MAP', hint });
    if (!service || port === undefined) return undefined;
    if (isShared(service)) {
      const got = `${service.metadata.name}, which selects the members of another cluster`;
      throw new UsageError(`expected a Service of this cluster in ${option}, got ${got}`, { code: 'MAP', hint });
    }
    const {
      metadata: { name },
      spec: { clusterIP = 'None' },
    } = service;
    const ports = service.spec.ports?.map((one) => one.port) ?? [];
    if (given?.isVia && clusterIP !== 'None' && !ports.includes(port))
      throw new UsageError(`expected a port of ${name} (${ports.join(', ')}) in --via, got ${port}`, { code: 'MAP' });
    const isKnown = fits[what](service) || isOfCluster(service, routing);
    return { name, address: clusterIP === 'None' ? name : clusterIP, port, isKnown, given };
  };
  const write = choose('write');
  if (!write) throw new UsageError('expected a Service that follows the leader, got none', { code: 'MAP', hint });
  return { write, read: choose('read') ?? write };
}

/** Where the cluster's applications may connect, as SERVICE:PORT. Charts also publish the REST API and sidecars. */
export function entrancesOf(services: readonly Service[], routing: Routing): string[] {
  return services
    .filter((one) => isOfCluster(one, routing))
    .flatMap(({ metadata, spec: { ports = [] } }) =>
      ports
        .filter((one) => targetOf(one, routing.leader) !== routing.restPort)
        .filter(({ name = '' }) => !/exporter|metrics|backrest/.test(name))
        .map(({ port }) => `${metadata.name}:${port}`),
    );
}

/** Whether a Service has the name of the cluster in a label, as operators write it, or selects by it. */
function isOfCluster({ metadata, spec }: Service, { names }: Pick<Routing, 'names'>): boolean {
  return [metadata.labels, spec.selector].some((labels = {}) =>
    Object.values(labels).some((one) => names.includes(one)),
  );
}

/** What a pod of the namespace may call a Service. */
function namesOf({ metadata: { name }, spec }: Service, namespace: string): (string | undefined)[] {
  return [name, spec.clusterIP, ...['', '.svc', '.svc.cluster.local'].map((end) => `${name}.${namespace}${end}`)];
}
