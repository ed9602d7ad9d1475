import { formatList } from '../../core/words.js';
import { formatHost, nameOf, withPlace } from '../../deployment/describe.js';
import { byHand, type Edit } from '../../cluster/source/edit.js';
import { covers, inLayout, listenPortOf, type FileNode, type Files } from '../../deployment/files.js';
import { requirement, type Fix } from '../../deployment/fix.js';
import {
  cannotStream,
  deadUnder,
  failing,
  inAnyDrill,
  LASTING_OUTAGE,
  type Problem,
  type Subject,
  type Symptom,
  fileRule,
} from '../rule.js';
import { judgeTakeover } from '../takeover.js';

const SERVICES = {
  rest: {
    section: 'restapi',
    title: 'REST API',
    harm: 'the other nodes cannot ask such a node in an election, a switchover or failsafe mode',
    guard: 'restapi.authentication or a firewall blocks untrusted clients from the API, which can stop the cluster.',
    cost: 'The API reopens its port, on all interfaces. A health check can fail meanwhile.',
  },
  postgres: {
    section: 'postgresql',
    title: 'PostgreSQL',
    harm: 'no replica can follow such a leader',
    guard: 'pg_hba or a firewall blocks untrusted clients from PostgreSQL.',
    cost: 'PostgreSQL restarts, and then listens on all interfaces.',
  },
} as const;
type Service = keyof typeof SERVICES;

function symptomsOf(service: Service, subject: Subject): Symptom[] {
  if (service === 'postgres') return cannotStream(subject);
  const ofFailsafe: Symptom[] = subject.promises.writesWithoutDcs
    ? [{ harm: 'outage', when: ['dcs-gone'], lastsUntilHeal: true }]
    : [];
  return [...inAnyDrill('no-cluster', 'no-lead', 'stuck'), failing('answers'), ...ofFailsafe];
}

/** What a node announces in place of its own address; undefined where that is right, or not decided. */
function describeAnnounced(files: Files, node: FileNode, service: Service): string | undefined {
  const { host, port } = node[service]?.announces ?? { host: node.name, port: service };
  if (host === 'loopback') return 'a loopback address';
  const isVirtual = Object.entries(files.names).some(([one, name]) => /^vip\d/.test(one) && name === files.names[host]);
  if (host.startsWith('nobody')) return `${nameOf(files, host)}, which is ${isVirtual ? 'the virtual IP' : 'no node'}`;
  if (host !== node.name) return `the address of ${nameOf(files, host)}`;
  return port === service ? undefined : 'a port at which it does not listen';
}

function announceOwn(files: Files, node: FileNode, service: Service): Edit {
  const { section } = SERVICES[service];
  const [host, port] = [files.names[node.name], listenPortOf(node, section)];
  if (host === undefined || port === undefined)
    return byHand(
      `set \`${section}.connect_address\` of ${node.label} to its own address and port, and reload Patroni`,
    );
  return {
    of: 'node',
    node: node.name,
    path: [section, 'connect_address'],
    value: `${formatHost(host)}:${port}`,
    inLayout: { path: [service, 'announces'], value: { host: node.name, port: service } },
  };
}

function judgeUnreachable(
  files: Files,
  subject: Subject,
  nodes: readonly FileNode[],
): ReturnType<typeof judgeTakeover> {
  return nodes.some(({ mayLead }) => mayLead)
    ? judgeTakeover(files, subject, (_replica, leader) => !nodes.includes(leader))
    : {};
}

export function wrongAddress(service: Service): Problem {
  const { section, title, harm } = SERVICES[service];
  return fileRule(`${service}-address`, (files, subject) => {
    const wrong = files.nodes.filter((node) => describeAnnounced(files, node, service));
    if (!wrong[0]) return undefined;
    const path = `${service}.announces`;
    // An unknown address or port may be forwarded to the node, and work today.
    const isCutOff = (node: FileNode): boolean => {
      const { host = node.name } = node[service]?.announces ?? {};
      return host !== node.name && !host.startsWith('nobody');
    };
    const parts = [...new Set(wrong.map((node) => describeAnnounced(files, node, service)))].map((what) => {
      const nodes = wrong.filter((node) => describeAnnounced(files, node, service) === what);
      return `on ${formatList(nodes.map((node) => withPlace(files, node.label, inLayout(node, path))))}, ${section}.connect_address is ${what}`;
    });
    return {
      title: `A node announces a wrong address for its ${title}`,
      severity: service === 'postgres' ? 'no-failover' : 'outage',
      text: `${parts.join('; ')}: ${harm}`,
      cause: inLayout(wrong[0], path),
      logged: new RegExp(`\\.${path}`),
      symptoms: symptomsOf(service, subject),
      ...(service === 'postgres' && judgeUnreachable(files, subject, wrong)),
      fix: {
        edits: wrong.map((node) => announceOwn(files, node, service)),
        preconditions: [
          requirement(
            'The other nodes reach the new address. With TLS, the certificate has it.',
            wrong.every(isCutOff),
          ),
        ],
        cost: 'The other nodes and patronictl connect to the new address from then on.',
      },
    };
  });
}

/** Replicas reach the leader through the proxy, so the cluster works while that does. */
export const announcesProxy = fileRule('announces-proxy', (files) => {
  const nodes = files.nodes.filter(({ name }) => `${name}.proxy` in files.names);
  if (!nodes[0]) return undefined;
  const where = formatList(nodes.map((node) => withPlace(files, node.label, inLayout(node, 'postgres.announces'))));
  const proxies = formatList(nodes.map(({ name }) => nameOf(files, `${name}.proxy`)));
  return {
    title: "A node announces a proxy's address as its own",
    severity: 'outage',
    text: `postgresql.connect_address of ${where} is that of ${proxies}: replicas follow such a leader only while the proxy runs and has found it`,
    cause: inLayout(nodes[0], 'postgres.announces'),
    fix: {
      edits: nodes.map(({ label }) =>
        byHand(`set \`postgresql.connect_address\` of ${label} to its own address and port, and reload Patroni`),
      ),
      preconditions: [requirement("The other nodes can reach that address, and the node's pg_hba admits them.")],
      cost: 'The replicas connect to the new address from then on.',
    },
  };
});

export function listenOnAll(files: Files, nodes: readonly FileNode[], service: Service): Fix {
  const { section, guard, cost } = SERVICES[service];
  const edits = nodes.map((node): Edit => {
    const port = listenPortOf(node, section);
    const isIpv6 = files.names[node.name]?.includes(':');
    const all = isIpv6 ? { rest: '[::]', postgres: '*' }[service] : '0.0.0.0';
    // Without connect_address, Patroni announces what it listens on.
    if (port === undefined || describeAnnounced(files, node, service) || isIpv6)
      return byHand(
        `on ${node.label}, give \`${section}.listen\` the host \`${all}\` and \`connect_address\` the node's own address, and restart it`,
      );
    const twin = { path: [service, 'listens'], value: ['all'] };
    return { of: 'node', node: node.name, path: [section, 'listen'], value: `0.0.0.0:${port}`, inLayout: twin };
  });
  const isFree =
    'No other program on the host, such as a proxy, listens on that port at another address: see `ss -ltn`.';
  return { edits, preconditions: [requirement(guard), requirement(isFree)], cost };
}

export function notListening(service: Service): Problem {
  const { title, harm } = SERVICES[service];
  return fileRule(`${service}-listen`, (files, subject) => {
    const wrong = files.nodes.filter((node) => !covers(files, node[service]?.listens ?? ['all'], node.name));
    if (!wrong[0]) return undefined;
    const path = `${service}.listens`;
    const where = formatList(wrong.map((node) => withPlace(files, node.label, inLayout(node, path))));
    // A proxy sends nothing to a leader whose REST API it cannot reach.
    const stopsClients = service === 'postgres' || files.ports.length > 0;
    return {
      title: `The ${title} of a node does not listen on its address`,
      severity: 'no-failover',
      text: `the ${title} of ${where} does not listen on the node's own address: ${harm}, and no proxy on another host gets there`,
      cause: inLayout(wrong[0], path),
      logged: new RegExp(`\\.${path}`),
      symptoms: [...symptomsOf(service, subject), ...inAnyDrill('no-route'), LASTING_OUTAGE],
      ...(stopsClients && judgeUnreachable(files, subject, wrong)),
      deadRoutes: stopsClients
        ? deadUnder(service === 'postgres' ? "the leader's own address" : 'HAProxy', wrong)
        : undefined,
      fix: listenOnAll(files, wrong, service),
    };
  });
}
