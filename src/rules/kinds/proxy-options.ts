import { DEAD_END, type ProxyPort } from '../../deployment/programs/haproxy/proxy-ports.js';
import { formatList } from '../../core/words.js';
import { nameOf } from '../../deployment/describe.js';
import { byHand, setProxy } from '../../cluster/source/edit.js';
import { listenPortOf } from '../../deployment/files.js';
import { caveat, requirement } from '../../deployment/fix.js';
import { formatBound } from '../../core/units.js';
import { inAnyDrill, LASTING_OUTAGE, fileRule } from '../rule.js';

export const proxyMode = fileRule('proxy-mode', ({ ports }) => {
  const wrong = ports.filter(({ valuesOf }) => valuesOf('mode').includes('http'));
  if (!wrong[0]) return undefined;
  return {
    title: "HAProxy's mode http lets no client through",
    severity: wrong[0].use === 'write' ? 'no-failover' : 'outage',
    text: `HAProxy's ${formatList(wrong.map(({ label }) => label))} has mode http: it lets no client of PostgreSQL through`,
    sign: 'speaks-http',
    symptoms: [...inAnyDrill('no-cluster', 'no-route'), ...(wrong[0].use === 'write' ? [LASTING_OUTAGE] : [])],
    rulesOut: wrong[0].use === 'write' ? 'rto' : undefined,
    fix: {
      edits: wrong.map(({ use }) => setProxy(use, 'mode', 'tcp')),
      preconditions: [caveat('The section serves only PostgreSQL.')],
      cost: 'Its rules for HTTP stop working. The health check stays one over HTTP.',
    },
  };
});

export const proxyProtocol = fileRule('proxy-protocol', (files) => {
  const found = files.ports.flatMap(({ use, label, servers, rejection }) => {
    if (rejection)
      return {
        use,
        cause: rejection,
        fact: `${label} rejects every client`,
        remedy: `remove the \`tcp-request\` rule that has no condition from the ${label}`,
      };
    const isNeeded = (host: string): boolean =>
      files.nodes.some(({ name, mayLead }) => name === host && (mayLead || use === 'read'));
    const wrong = servers.filter(({ wrongOpening, isDisabled, host }) => wrongOpening && !isDisabled && isNeeded(host));
    if (!wrong[0]) return [];
    const options = formatList(wrong.map(({ wrongOpening }) => `\`${wrongOpening}\``));
    const fact = `${label} has ${options} for ${formatList(wrong.map(({ host }) => nameOf(files, host)))}, and a node closes a connection that starts that way`;
    return { use, cause: wrong[0].setting, fact, remedy: `remove ${options} from the ${label}` };
  });
  if (!found[0]) return undefined;
  const { use, cause } = found[0];
  return {
    title: 'No session starts through HAProxy',
    severity: use === 'write' ? 'no-failover' : 'outage',
    text: `${found.map(({ fact }) => `HAProxy's ${fact}`).join('; ')}: no session starts there`,
    cause,
    sign: DEAD_END[use],
    symptoms: [...inAnyDrill('no-cluster', 'no-route'), ...(use === 'write' ? [LASTING_OUTAGE] : [])],
    rulesOut: use === 'write' ? 'rto' : undefined,
    fix: {
      edits: found.map(({ remedy }) => byHand(`${remedy}, and reload HAProxy`)),
      preconditions: [
        requirement(
          'The port is meant to be open, and its servers are PostgreSQL or PgBouncer, with no other proxy between.',
        ),
      ],
      cost: "PostgreSQL sees HAProxy's address as the client's. Only the client's `sslmode` encrypts a session.",
    },
  };
});

const IDLE = { leastMs: 60_000, value: '30m', harm: 'sessions end after that much silence, also during a query' };
const ANSWER = { leastMs: 100, value: '3s', harm: 'a healthy node that answers a little later counts as dead' };
const TIMEOUTS = [
  { option: 'timeout client', ...IDLE },
  { option: 'timeout server', ...IDLE },
  { option: 'timeout tunnel', ...IDLE },
  { option: 'timeout connect', ...ANSWER },
  { option: 'timeout check', ...ANSWER },
] as const;

/** Infinity for none, and for minutes or more. HAProxy takes a bare number for milliseconds. */
function shortTimeMs({ valuesOf }: ProxyPort, option: (typeof TIMEOUTS)[number]['option']): number {
  if (/client|server/.test(option) && valuesOf('timeout tunnel')[0] !== undefined) return Infinity;
  const [, amount, unit] = /^(\d+)(m?s)?$/.exec(valuesOf(option)[0] ?? '') ?? [];
  return Number(amount) * (unit === 's' ? 1000 : 1) || Infinity;
}

export const shortProxyTimeouts = fileRule('short-proxy-timeouts', ({ ports }) => {
  const short = ports
    .flatMap((port) =>
      TIMEOUTS.map((one) => ({
        ...one,
        use: port.use,
        label: port.label,
        ms: shortTimeMs(port, one.option),
        endsSessions: port.servers.every(({ options }) => options.includes('shutdown-sessions')),
      })),
    )
    .filter(({ ms, leastMs }) => ms < leastMs);
  if (short.length === 0) return undefined;
  return {
    title: "HAProxy's timeouts are too short",
    severity: 'advice',
    text: `HAProxy has ${formatList(short.map(({ option, ms }) => `${option} ${formatBound(ms)}`))} on its ${formatList(short.map(({ label }) => label))}: ${formatList(short.map(({ harm }) => harm))}`,
    fix: {
      edits: short.map(({ use, option, value }) => setProxy(use, option, value)),
      preconditions: [
        requirement(
          'The servers have `on-marked-down shutdown-sessions`.',
          short.every(({ endsSessions }) => endsSessions),
        ),
        caveat('No client counts on these timeouts.'),
      ],
      cost: 'HAProxy waits that much longer for a client or a node that has vanished.',
    },
  };
});

/** Room for superusers, and for sessions that do not come through this port. */
const SPARE_CONNECTIONS = 10;

export const proxyMaxconn = fileRule('proxy-maxconn', ({ ports, deployment, nodes, dynamic }) => {
  const most = Number(deployment.patroni.shared.parameters['max_connections']);
  const direct = nodes.map((node) => listenPortOf(node, 'postgresql'));
  const limitOf = ({ valuesOf, maxconn }: ProxyPort): number =>
    Math.min(maxconn, Math.max(...valuesOf('maxconn').map((value) => Number(value ?? 0))));
  const wrong = ports.filter(
    (port) => limitOf(port) > most && port.servers.some(({ written }) => direct.includes(String(written?.port))),
  );
  if (!wrong[0] || Object.keys(dynamic).length === 0) return undefined;
  return {
    title: 'HAProxy admits more sessions than PostgreSQL',
    severity: 'advice',
    text: `HAProxy lets ${formatList(wrong.map((port) => `${limitOf(port)} sessions through its ${port.label}`))}: a node has max_connections ${most}, so when all clients connect again after a failover, PostgreSQL can refuse some`,
    fix: {
      edits: wrong.map(({ use }) => setProxy(use, 'maxconn', String(most - SPARE_CONNECTIONS))),
      preconditions: [
        requirement(
          `\`SHOW max_connections\` says ${most}: a running cluster may have left its \`bootstrap.dcs\` behind.`,
          !deployment.patroni.bootstrapConfigs,
        ),
        caveat(`Your pools together need no more than ${most - SPARE_CONNECTIONS} sessions on one node.`),
      ],
      isTrade: true,
      cost: "Further sessions wait in HAProxy's queue until `timeout queue`.",
    },
  };
});
