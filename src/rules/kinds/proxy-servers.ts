import { DEAD_END, type ProxyPort, type ProxyServer } from '../../deployment/programs/haproxy/proxy-ports.js';
import { NO_HTTP_CHECK } from '../../cluster/components/haproxy/health-check.js';
import { isPlainServer } from '../../cluster/components/haproxy/plain-lines.js';
import { formatHost, nameOf, withPlace } from '../../deployment/describe.js';
import { byHand, type Edit } from '../../cluster/source/edit.js';
import { listenPortOf, type FileNode, type Files } from '../../deployment/files.js';
import { caveat, requirement, type Precondition } from '../../deployment/fix.js';
import { CLOSED_PORT } from '../../cluster/topology/layout.js';
import { deadUnder, inAnyDrill, LASTING_OUTAGE, type Problem, fileRule } from '../rule.js';

function asksRest({ servers, restPort }: ProxyPort): boolean[] {
  return servers.map(({ check }) => check?.port === restPort);
}

/** What keeps a server from leading to its node exactly when that node has the role. */
function describeDefect(files: Files, port: ProxyPort, server: ProxyServer): string | undefined {
  const { host, check } = server;
  const name = nameOf(files, host);
  if (host.startsWith('nobody')) return `${name} is no node`;
  if (port.servers.find((one) => one.host === host && one.port === server.port) !== server)
    return `${name} has a second server`;
  if (server.port === CLOSED_PORT || String(server.port) === port.restPort)
    return `the server of ${name} has a port that is not PostgreSQL's${files.way.poolers[0] ? " or PgBouncer's" : ''}`;
  if (server.isDisabled) return `the server of ${name} is disabled`;
  if (port.check === NO_HTTP_CHECK) return undefined;
  if (!check) return `the server of ${name} has no check, and is always up`;
  if (check.host !== host) return `the check of ${name} asks ${nameOf(files, check.host)}`;
  return check.port === port.restPort ? undefined : `the check of ${name} asks a port that is not Patroni's`;
}

/** A node's own file decides its ports, and whether it needs a server at all. It cannot make up for these mistakes. */
function isWrongForAnyNode(files: Files, port: ProxyPort, { host, check, isDisabled }: ProxyServer): boolean {
  const knowsHosts = files.deployment.patroni.instances.every(({ launch }) => launch.host);
  if (isDisabled || !knowsHosts) return false;
  return host.startsWith('nobody') || (port.check !== NO_HTTP_CHECK && check?.host !== host);
}

export function wrongServers(use: ProxyPort['use']): Problem {
  return fileRule(`${use}-servers`, (files) => {
    const port = files.ports.find((one) => one.use === use);
    if (!port) return undefined;
    // A node that may not lead is often kept from all clients on purpose.
    const needed = files.nodes.filter(({ mayLead }) => mayLead);
    // So is any node from a port for reads, and from a further port with one server.
    const needsAll = use === 'write' && (port.side === undefined || port.servers.length > 1);
    const sound = port.servers.filter((server) => !describeDefect(files, port, server));
    const wrong = port.servers.filter(
      (server) =>
        !sound.includes(server) &&
        (!server.isDisabled || (needsAll && needed.some(({ name }) => name === server.host))),
    );
    const unserved = needed.filter(({ name }) => !sound.some(({ host }) => host === name));
    const absent = unserved.filter(({ name }) => !wrong.some(({ host }) => host === name));
    const missing = needsAll ? absent : [];
    // Only the port of the applications' writes gets a node that no line of it is meant for.
    const strays = wrong.filter(({ host }) => !unserved.some(({ name }) => name === host));
    const mayAdd = (use === 'write' && port.side === undefined) || strays.length >= absent.length;
    const mended = mayAdd ? unserved : unserved.filter((node) => !absent.includes(node));
    if (wrong.length + missing.length === 0) return undefined;
    const parts = [
      ...wrong.map((server) => withPlace(files, describeDefect(files, port, server) ?? '', server.setting)),
      ...missing.map(({ label }) => `${label} has no server`),
    ];
    const mayBeIntended = wrong.some(({ host, isDisabled }) => isDisabled || host.startsWith('nobody'));
    const isFatal = needsAll && unserved.length > 0;
    // A server without a check is always up, so it serves its node as the leader.
    const isAlwaysUp = ({ check, isDisabled, port: at }: ProxyServer): boolean =>
      !check && !isDisabled && at !== CLOSED_PORT && String(at) !== port.restPort;
    const unreached = unserved.filter(({ name }) => !wrong.some((one) => one.host === name && isAlwaysUp(one)));
    const ofWrites = isFatal ? [...inAnyDrill('misroutes'), LASTING_OUTAGE] : [];
    return {
      title: `HAProxy's servers for ${use}s do not match the nodes`,
      severity: isFatal && port.side === undefined ? 'no-failover' : 'outage',
      text: `on HAProxy's ${port.label}, ${parts.join('; ')}${isFatal ? ': writes do not follow every leader' : ''}`,
      cause: wrong[0]?.setting ?? { of: 'proxy', port: use, option: 'server' },
      sign: DEAD_END[use],
      symptoms: [...inAnyDrill('no-route', 'no-cluster'), ...ofWrites],
      rulesOut: isFatal ? 'rto' : undefined,
      deadRoutes: needsAll ? deadUnder(`HAProxy's ${port.label}`, unreached) : undefined,
      reads: wrong.some((server) => isWrongForAnyNode(files, port, server)) ? ['haproxy'] : undefined,
      fix: {
        edits: (mended.length > 0 || mayAdd ? repair(files, port, { sound, wrong, unserved: mended }) : undefined) ?? [
          byHand(
            `give each node that belongs on the ${port.label} one enabled server at the port of its PostgreSQL or PgBouncer, with a check at its own REST API, remove all other servers there, and reload HAProxy`,
          ),
        ],
        preconditions: [
          caveat("HAProxy reaches each node's PostgreSQL, and pg_hba admits it."),
          requireRestAccess(port),
          requirement(
            'No node is left out on purpose, and no line that is replaced is for a node whose file you did not give.',
            !mayBeIntended,
          ),
        ],
        cost: `Each of these nodes gets ${use}s whenever it passes the check.`,
      },
    };
  });
}

/** A firewall can keep HAProxy from a REST API that it does not ask today, and then every server is down. */
export function requireRestAccess(port: ProxyPort | undefined): Precondition {
  const text = "HAProxy's host reaches the REST API of every node, with `check-ssl` if that has TLS.";
  return requirement(text, !port || asksRest(port).includes(true));
}

/** The edits that send the checks of all servers to Patroni; none if they go there. */
export function checkAtRest(files: Files, port: ProxyPort): Edit[] {
  if (asksRest(port).every(Boolean)) return [];
  const [value, other] = new Set(files.nodes.flatMap((node) => listenPortOf(node, 'restapi') ?? []));
  if (value === undefined || other !== undefined)
    return [byHand("give each server `check port` with the port of its node's REST API, and reload HAProxy")];
  return [{ of: 'proxy', port: port.use, option: 'port', value }];
}

/** Gives each unserved node a copy of a sound server, in place of a wrong one. Undefined: the files do not decide it. */
function repair(
  files: Files,
  port: ProxyPort,
  { sound, wrong, unserved }: { sound: ProxyServer[]; wrong: ProxyServer[]; unserved: FileNode[] },
): Edit[] | undefined {
  if (port.check !== NO_HTTP_CHECK && !asksRest(port).includes(true)) return checkAtRest(files, port);
  const model = sound.find(
    ({ written, host }) => written && written.host === files.names[host] && !/backup|addr/.test(written.own.join()),
  );
  const given = files.nodes.filter(({ written }) => written);
  const ports = new Set(given.map((node) => [listenPortOf(node, 'restapi'), listenPortOf(node, 'postgresql')].join()));
  if (!model?.written || ports.size > 1 || wrong.length > unserved.length) return undefined;
  const spare = wrong.filter(({ host }) => !unserved.some(({ name }) => name === host));
  const edits: Edit[] = [];
  let end = port.servers.length;
  for (const { name, label } of unserved) {
    const old = wrong.find(({ host }) => host === name) ?? spare.shift();
    const host = files.names[name];
    if (host === undefined || (!old && port.servers.some(({ written }) => written?.name === label))) return undefined;
    const value = [old?.written?.name ?? label, `${formatHost(host)}:${model.written.port}`, ...model.written.own].join(
      ' ',
    );
    if (!isPlainServer(`server ${value}`)) return undefined;
    const index = old ? port.servers.indexOf(old) : end++;
    edits.push({ of: 'proxy', port: port.use, option: 'server', index, value });
  }
  return edits;
}
