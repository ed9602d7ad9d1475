import { DCS_OF_PODS } from '../../cluster/components/dcs-models.js';
import { DCS } from '../../cluster/components/dcs-registry.js';
import { usedDcsSection, valueAt } from '../../cluster/components/patroni/node-config.js';
import { isTruthy, scalarText, sectionOf } from '../../cluster/components/patroni/values.js';
import type { DrillPods } from './pods.js';
import { messageOf, NotPossibleError } from '../../core/errors.js';
import { timeout } from '../../core/timeouts.js';
import { runningOf } from '../inspect/running.js';
import { dataDirectoryOf, portIn, settingOf } from '../inspect/patroni.js';
import { patronisOf, scopesFor, type PodPatroni } from './members.js';
import { isKubeLab } from '../lab/kube-lab.js';
import { isMember, listPods } from './open-pod.js';
import { requireRights, TO_DRILL } from '../../infra/remote/kube/rights.js';
import { ask } from '../../infra/remote/kube/api.js';
import { accessOf, type KubeOptions } from '../../infra/remote/kube/kubectl.js';
import { hasLabels, type Labels, type List } from '../../infra/remote/kube/pod.js';
import { pythonCommand } from '../../infra/remote/kube/relay.js';
import { tunnelTo } from '../../infra/remote/kube/tunnel.js';
import { execute } from '../../infra/remote/remote.js';
import { LoadLogin } from '../find/load-login.js';
import { credentialsOf, describeProject } from '../find/describe.js';
import { lackOf, unhealthy, unlessSilent } from '../find/health.js';
import { settingsInForce } from '../find/settings-in-force.js';
import { usualPorts } from '../find/usual-ports.js';
import { logIn, membersOf, requireAllOf } from '../find/members.js';
import { clientPodOf, refuseOtherDrill } from './client-pod.js';
import { surveyPods } from './obstacles.js';
import { findRoute, nodeWithoutPod } from './route.js';
import type { Routing, Service } from './services.js';

/** What the command line says of a cluster on Kubernetes. */
export interface NamedPods extends KubeOptions, GivenAccess {
  toolsImage?: string | undefined;
}

/** Prints where the pod reaches the API. It asks for the servers behind the Service as Patroni does, if it may. */
const FIND_API = `
import json, os, socket, ssl, urllib.request as http
host, port = os.environ['KUBERNETES_SERVICE_HOST'], os.environ['KUBERNETES_SERVICE_PORT']
for found in socket.getaddrinfo(host, port, type=socket.SOCK_STREAM): print(found[4][0], port)
try:
    keys = '/var/run/secrets/kubernetes.io/serviceaccount/'
    tls = ssl.create_default_context(cafile=keys + 'ca.crt')
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
    url = 'https://%s:%s/api/v1/namespaces/default/endpoints/kubernetes' % ('[%s]' % host if ':' in host else host, port)
    asked = http.Request(url, headers={'Authorization': 'Bearer ' + open(keys + 'token').read()})
    for subset in json.load(http.build_opener(http.ProxyHandler({}), http.HTTPSHandler(context=tls)).open(asked, timeout=3))['subsets']:
        for server in subset['addresses']: print(server['ip'], subset['ports'][0]['port'])
except OSError: pass`;
import type { FoundProject, GivenAccess } from '../shared/target.js';
import { identify } from '../shared/identity.js';
import { onPods } from './effects.js';

/**
 * Finds a cluster by the configuration of the Patronis in its pods, and requires it to be healthy. Changes nothing.
 * @throws EnvironmentError `RIGHTS_MISSING`, `CLUSTER_UNHEALTHY`; and as patronisOf, requireAllOf, logIn and chooseServices.
 */
export async function findOnPods(named: NamedPods): Promise<FoundProject> {
  const { access, cluster: name, ...place } = await accessOf(named);
  await requireRights(access, TO_DRILL);
  await refuseOtherDrill(access, scopesFor(name, await listPods(access)));
  const { scope, patronis, pods } = await patronisOf(access, name);
  const [first] = patronis;
  const { labels, kind } = dcsOf(first, scope);
  await requireRights(access, [`list ${kind}`, `watch ${kind}`]);
  const silent = pods
    .filter((pod) => hasLabels(pod, labels) && !patronis.some(({ host }) => host.pod === pod))
    .filter(({ status }) => status.phase === 'Pending' || status.phase === 'Running')
    .map(({ metadata }) => metadata.name);
  if (silent.length > 0) throw unhealthy(scope, `no Patroni in ${silent.join(', ')}`);
  const members = await membersOf(patronis, await usualPorts());
  const lacks = await requireAllOf(scope, members).then(() => lackOf(members, []).catch(messageOf), unlessSilent);
  if (lacks !== null) throw unhealthy(scope, lacks);
  // The login is tried on the loopback, where Spilo admits plain sessions. From other pods it does not.
  const login = { sslmode: 'prefer', ...named.login };
  const superuser = await logIn(members, login);
  const selector = Object.entries(labels).map((label) => label.join('='));
  const api = {
    ...nodeWithoutPod(access, DCS_OF_PODS, DCS_OF_PODS),
    objects: `${kind}?labelSelector=${encodeURIComponent(selector.join())}`,
  };
  const keys = await DCS[DCS_OF_PODS].read(api, { scope }, timeout('answer'));
  const leader = patronis.find(({ host }) => keys.some(({ key, value }) => key === 'leader' && value === host.name));
  if (!leader) throw unhealthy(scope, `no leader in its ${kind}`);
  const routing = describeRouting({ scope, patronis, pods }, leader, access.namespace, name);
  const client = clientPodOf(first.host, scope, labels);
  const own = members.map(({ node, ...patroni }) => ({
    ...node,
    program: runningOf(patroni.program, dataDirectoryOf(patroni)),
  }));
  const { items: services } = await ask<List<Service>>(access, { path: 'services' });
  const { route, logins, routeNotes, check, ...way } = await findRoute(services, {
    ...{ routing, map: named.map, access, members: patronis.map(({ host }) => host) },
    tunnel: (address, port) => tunnelTo(client.ref).privateTunnel(address, port),
    login: await LoadLogin.on(own, superuser, { ...named, login }),
  });
  const nodes = [...own, api, ...way.nodes];
  const description = describeProject(
    { name: scope, file: '', options: named.options },
    { nodes, routes: { service: route } },
    logins.load,
    logins.superuser.user,
  );
  const { settings, ignored } = await settingsInForce(own[0] ?? api);
  const inLab = (node = ''): string => `${place.name}-${node}-1`;
  const nodeOf = Object.fromEntries(patronis.map(({ host }) => [host.name, inLab(host.pod.spec.nodeName)]));
  const found = {
    client,
    api: await findApi(first),
    toolsImage: named.toolsImage ?? first.host.container.image,
    ...(await surveyPods(patronis, leader, named.toolsImage)),
    lab: isKubeLab(place.name, place.server) ? { controlPlane: inLab('control'), nodeOf } : undefined,
  };
  // The address of the API may be that of a tunnel, which has another port each day.
  const identity = await identify(members, [`${place.name}/${access.namespace}`]);
  return {
    ...{ scope, nodes, settings, ignored, unready: [], routeNotes, ...credentialsOf(logins) },
    way: { addresses: new Map(), virtualIps: [], role: logins.role },
    patroniRemotes: new Map(members.map(({ node, host }) => [node.name, host.remote])),
    patroniConfigs: members.map(({ values }) => values),
    network: { name: scope, subnet: '', gateway: '', hasIpv6: false },
    description: { ...description, ...identity, hosts: own.map((node) => node.name), namespace: access.namespace },
    lines: [...own.map((node) => node.name), `keys in ${kind}`],
    pooler: way.pooler,
    target: onPods(found, named.consent, check),
  };
}

/** Returns what tells the Services of a cluster. `name` is the one that the user gave. @throws as dcsOf */
export function describeRouting(
  { scope, patronis, pods }: Awaited<ReturnType<typeof patronisOf>>,
  leader: PodPatroni,
  namespace: string,
  name: string,
): Routing {
  const { labels, kind, roleLabels } = dcsOf(leader, scope);
  return {
    leader: leader.host.pod,
    replicas: patronis.filter((one) => one !== leader).map(({ host }) => host.pod),
    strangers: pods.filter((pod) => isMember(pod) && !hasLabels(pod, labels)),
    roleLabels,
    leaderEndpoints: kind === 'endpoints' ? scope : undefined,
    postgresPort: portIn(leader, 'postgresql') ?? 0,
    restPort: portIn(leader, 'restapi') ?? 0,
    namespace,
    names: [name, scope],
  };
}

/** With Patroni's defaults (dcs/kubernetes.py). @throws NotPossibleError for another DCS. */
function dcsOf(patroni: PodPatroni, scope: string): { labels: Labels; kind: string; roleLabels: string[] } {
  const section = usedDcsSection(patroni.values);
  if (section !== DCS_OF_PODS)
    throw new NotPossibleError(
      `${scope} has its keys in ${section ?? 'no known DCS'}: a run on pods needs them in Kubernetes`,
    );
  const get = (key: string): string => settingOf(patroni, section, key);
  const labels = Object.entries(sectionOf(valueAt(patroni.values, [section, 'labels'])));
  return {
    labels: Object.fromEntries(
      [...labels, [get('scope_label') || 'cluster-name', scope] as const].map(([key, value]) => [
        key,
        scalarText(value),
      ]),
    ),
    kind: isTruthy(valueAt(patroni.values, [section, 'use_endpoints'])) ? 'endpoints' : 'configmaps',
    roleLabels: [get('role_label') || 'role', get('tmp_role_label')],
  };
}

async function findApi({ host }: PodPatroni): Promise<DrillPods['api']> {
  const printed = await execute(host.remote, pythonCommand(FIND_API), {
    title: "the search for Kubernetes' API",
    timeoutMs: timeout('answer'),
  });
  return [...printed.matchAll(/^(\S+) (\d+)$/gm)].map(([, address = '', port]) => ({ address, port: Number(port) }));
}
