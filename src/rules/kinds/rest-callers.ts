import { DEAD_END, type ProxyPort, type ProxyServer } from '../../deployment/programs/haproxy/proxy-ports.js';
import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { isTruthy } from '../../cluster/components/patroni/values.js';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { formatList } from '../../core/words.js';
import { formatNodes } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import { inLayout, hasRestTls } from '../../deployment/files.js';
import { requirement, type Fix } from '../../deployment/fix.js';
import { onEveryPort } from '../every-port.js';
import { deadUnder, inAnyDrill, mergeDeadRoutes, type Found, type Problem } from '../rule.js';
import { walkRule, type Member } from '../walk.js';

/** Whether HAProxy and the other members get into a node's REST API. Its allowlist does not apply to health checks. */

interface RefusedCheck {
  node: Member;
  port: ProxyPort;
  server: ProxyServer;
}

function findDeadRoutes({ node, port }: RefusedCheck): Pick<Found, 'deadRoutes'> {
  return { deadRoutes: port.use === 'write' ? deadUnder(`HAProxy's ${port.label}`, [node]) : [] };
}

function checkRule(
  name: string,
  isRefused: (node: Member, check: ProxyServer['checkTls']) => boolean,
  explain: (nodes: readonly Member[], ports: string) => Pick<Found, 'text' | 'cause'> & { fix: Fix },
): Problem {
  return walkRule<RefusedCheck>(name, {
    breaksIn: ({ leader, replicas }, { ports }) =>
      ports.flatMap((port) =>
        (port.use === 'write' ? [leader] : [leader, ...replicas]).flatMap((node) =>
          port.servers
            .filter(({ check }) => check?.host === node.name && check.port === port.restPort)
            .filter(({ checkTls, isDisabled }) => !isDisabled && isRefused(node, checkTls))
            .map((server) => ({ node, port, server })),
        ),
      ),
    warn: (refused) => {
      const { port, server } = refused.find((one) => one.port.use === 'write') ?? refused[0];
      const isOfWrites = port.use === 'write';
      const ports = `HAProxy's ${formatList(refused.map((one) => one.port.label))}`;
      const { text, ...rest } = explain([...new Set(refused.map(({ node }) => node))], ports);
      return {
        title: "HAProxy's checks fail at the TLS of the REST API",
        severity: isOfWrites ? 'no-failover' : 'outage',
        text: `${text}: each such check fails, so ${isOfWrites ? 'no write reaches such a leader' : 'no client gets there'}`,
        cause: server.setting,
        sign: DEAD_END[port.use],
        symptoms: inAnyDrill('no-cluster', 'no-route'),
        rulesOut: isOfWrites ? 'rto' : undefined,
        deadRoutes: mergeDeadRoutes(refused.map(findDeadRoutes)),
        ...rest,
      };
    },
  });
}

const checkWithoutTls = checkRule(
  'check-without-tls',
  (node, check) => check === 'none' && hasRestTls(node) === true,
  (nodes, ports) => ({
    text: `the REST API of ${formatNodes(nodes)} has TLS, and ${ports} checks it without`,
    fix: {
      edits: [
        byHand(
          `give each server of ${formatNodes(nodes)} \`check-ssl\` and \`ca-file\`${nodes.some(({ rest }) => rest?.verifyClient === 'required') ? ', with a client certificate as `crt`' : ''}, and reload HAProxy`,
        ),
      ],
      preconditions: [
        requirement("HAProxy has the API's CA, and a certificate of its own where `verify_client` is required."),
      ],
      cost: 'Each check takes a TLS handshake.',
    },
  }),
);

const checkWithTls = checkRule(
  'check-with-tls',
  (node, check) => (check === 'anonymous' || check === 'certificate') && hasRestTls(node) === false,
  (nodes, ports) => ({
    text: `the REST API of ${formatNodes(nodes)} has no restapi.certfile, and ${ports} checks it with TLS`,
    fix: {
      // TLS on the API would lock out every caller that works now.
      edits: [
        byHand(`take \`check-ssl\` and \`ssl\` off the checks of ${formatNodes(nodes)} only, and reload HAProxy`),
      ],
      preconditions: [
        requirement('No variable sets the certificate already: --env-file FILE tells the audit of variables.'),
      ],
      cost: 'The checks are not encrypted, like all other calls of that API.',
    },
  }),
);

const checkWithoutCertificate = checkRule(
  'check-without-certificate',
  ({ rest }, check) => check === 'anonymous' && rest?.verifyClient === 'required',
  (nodes, ports) => ({
    text: `the REST API of ${formatNodes(nodes)} has verify_client: required, and ${ports} checks it without a client certificate (crt)`,
    cause: nodes[0] && inLayout(nodes[0], 'rest.verifyClient'),
    fix: {
      edits: nodes.map(({ name }) => ({
        of: 'node',
        node: name,
        path: ['restapi', 'verify_client'],
        value: 'optional',
        inLayout: { path: ['rest', 'verifyClient'], value: 'optional' },
      })),
      preconditions: [requirement("Any client may read the API. If not, give HAProxy's servers a `crt` instead.")],
      cost: 'Any client that reaches the API can read the state and the dynamic configuration. A change still needs a certificate.',
    },
  }),
);

/** Since 3.1, Patroni shows only the certificate of `ctl` (request.py). `optional` demands one for each POST. */
const memberWithoutCertificate = walkRule<{ caller: Member; callee: Member }>('member-without-certificate', {
  breaksIn: ({ leader, replicas }, _files, { configuration: { patroni, version } }) => {
    const sections = isSince(version, '3.1') ? ['ctl'] : ['ctl', 'restapi'];
    const { written } = leader;
    if (!written || sections.some((section) => isTruthy(valueAt(written, [section, 'certfile'])))) return [];
    return replicas
      .filter(({ rest }) => rest?.verifyClient === 'required' || (rest?.verifyClient && patroni.failsafeMode))
      .map((callee) => ({ caller: leader, callee }));
  },
  warn: (calls, _files, { promises }) => {
    const required = calls.find(({ callee }) => callee.rest?.verifyClient === 'required');
    const callers = formatNodes(calls.map(({ caller }) => caller));
    const harm = required
      ? 'such a node cannot ask the others in an election, so one that lacks writes can win, and switchovers and failsafe mode fail'
      : 'the others refuse its failsafe call, so without its DCS such a leader stops taking writes';
    return {
      title: 'The nodes have no certificate to call each other',
      severity: required && !promises.keepsWrites ? 'data-loss' : 'outage',
      text: `restapi.verify_client demands a certificate, and there is no ctl.certfile on ${callers}: ${harm}`,
      cause: inLayout((required ?? calls[0]).callee, 'rest.verifyClient'),
      fix: {
        edits: [byHand(`set \`ctl.certfile\` and \`ctl.keyfile\` on ${callers}, and send Patroni a SIGHUP`)],
        preconditions: [
          requirement("The CA in the others' `restapi.cafile` has signed that certificate for client authentication."),
        ],
        cost: 'When that certificate expires, the calls fail again.',
      },
    };
  },
});

export const REST_CALLER_RULES = [
  ...[checkWithoutTls, checkWithTls, checkWithoutCertificate].map((one) => onEveryPort(one)),
  memberWithoutCertificate,
];
