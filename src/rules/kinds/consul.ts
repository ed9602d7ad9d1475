import { findDnsName } from '../../cluster/components/patroni/source/dns-name.js';
import { formatNodes } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import { inLayout } from '../../deployment/files.js';
import { caveat, requirement } from '../../deployment/fix.js';
import { deadUnder, fileRule, type Found, type Problem, type Subject } from '../rule.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const NO_CHECKS = getProcedure('consul-no-checks');

/** Gossip declares an agent dead no sooner: one probe of 1 s, and four more intervals of suspicion. */
const SOONEST_LOSS_MS = 5000;

/** What follows from a leader key that goes some seconds after a cut, whatever the ttl. */
function describeEarlyLoss({
  promises,
  configuration: { patroni },
}: Subject): Pick<Found, 'severity' | 'rulesOut' | 'symptoms'> & { so: string } {
  if (patroni.loopWaitMs + patroni.retryTimeoutMs < SOONEST_LOSS_MS)
    return { severity: 'advice', so: 'only your short timers let a leader that is cut off demote itself before that' };
  if (promises.keepsWrites)
    return {
      severity: 'advice',
      so: 'a leader that is cut off can stay a primary beside its successor, with stale reads',
    };
  return {
    severity: 'data-loss',
    rulesOut: 'one-primary',
    symptoms: [{ harm: 'split-brain', when: ['leader-cut'] }],
    so: 'a leader that is cut off can take writes beside its successor, even with a watchdog',
  };
}

const autopilot: Problem = {
  name: 'consul-autopilot',
  warn: (subject) => {
    const { configuration, promises, files } = subject;
    const { dcsInForce, dcsMembers } = configuration;
    if (!dcsInForce?.removesServers || !promises.failsOver) return undefined;
    const nodes = files?.nodes.filter(({ agentIsServer, mayLead }) => agentIsServer && mayLead);
    if (nodes?.length === 0) return undefined;
    const { so, ...outcome } = describeEarlyLoss(subject);
    return {
      ...outcome,
      title: "Consul's autopilot deletes the leader key long before ttl",
      text: `Patroni${nodes ? ` on ${formatNodes(nodes)}` : ''} asks a Consul server on its own host. Autopilot removes a failed server after some seconds, with its sessions and the leader key (seen with Consul 1.8.7, and expected of later releases): ${so}`,
      cause: nodes?.[0] && inLayout(nodes[0], 'agentIsServer'),
      fix: {
        edits: [
          byHand(
            `run \`consul operator autopilot set-config -min-quorum=${dcsMembers}\`, and then add \`autopilot { min_quorum = ${dcsMembers} }\` to each server's configuration, which alone changes nothing in a running Consul`,
          ),
        ],
        preconditions: [caveat(`Consul has ${dcsMembers} servers, and your token has \`operator:write\`.`)],
        cost: `${NO_CHECKS.costs} A dead server is removed only once its replacement has joined.`,
      },
    };
  },
};

const healthCheck = fileRule('consul-health-check', (_files, subject) => {
  const check = subject.configuration.dcsInForce?.sessionCheck;
  if (check === undefined || !subject.promises.failsOver) return undefined;
  const { so, ...outcome } = describeEarlyLoss(subject);
  return {
    ...outcome,
    title: 'A health check deletes the leader key long before ttl',
    text: `with the check ${check}, Consul ends Patroni's session as soon as its agent seems dead: ${so}`,
    cause: { of: 'node', path: ['consul', 'checks'] },
    fix: {
      edits: [byHand('set `checks: []` under consul on each node, and restart each Patroni in a paused cluster')],
      preconditions: [caveat(NO_CHECKS.needs), caveat('Your RTO allows a failover that waits for ttl.')],
      cost: NO_CHECKS.costs,
    },
  };
});

const missingService = fileRule('consul-service', ({ nodes }) => {
  const registering = nodes.filter(({ written }) => findDnsName(written) !== undefined);
  const lacking = nodes.filter((node) => node.written && !registering.includes(node));
  if (!registering[0] || lacking.length === 0) return undefined;
  const leaders = lacking.filter(({ mayLead }) => mayLead);
  const dnsName = findDnsName(registering[0].written) ?? '';
  const so =
    leaders.length > 0
      ? `${dnsName} has no address while ${formatNodes(leaders)} leads`
      : "Consul's DNS sends no reads there";
  return {
    title: "A node is missing from Consul's DNS",
    severity: leaders.length > 0 ? 'no-failover' : 'advice',
    text: `register_service is on for ${formatNodes(registering)}, but not for ${formatNodes(lacking)}: ${so}`,
    deadRoutes: deadUnder(dnsName, leaders),
    fix: {
      edits: lacking.map(({ name }) => ({ of: 'node', node: name, path: ['consul', 'register_service'], value: true })),
      preconditions: [
        requirement(
          "That node is not left out on purpose, as a delayed replica may be: clients of Consul's DNS will reach it.",
        ),
        caveat("With ACLs, its token may write the cluster's service."),
      ],
      cost: "Clients that ask Consul's DNS for a replica reach that node too.",
    },
  };
});

export const CONSUL_RULES = [autopilot, healthCheck, missingService];
