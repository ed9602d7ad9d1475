import { DEAD_END } from '../../deployment/programs/haproxy/proxy-ports.js';
import { NO_HTTP_CHECK, passedBy } from '../../cluster/components/haproxy/health-check.js';
import { byHand, setCheck } from '../../cluster/source/edit.js';
import { caveat, requirement, type Fix } from '../../deployment/fix.js';
import { inAnyDrill, rule, type Found, type RouteState, fileRule } from '../rule.js';
import { checkAtRest, requireRestAccess } from './proxy-servers.js';

const PASSING = {
  all: 'which replicas pass too: they get writes and refuse them',
  replicas: 'which only replicas pass: they get all writes and refuse them',
  none: 'which no node passes: no write gets through',
};

const FOLLOW_LEADER: Fix = {
  edits: [
    byHand(
      'give PgBouncer one host: for a central one a proxy that checks /primary, and behind such a proxy its own node',
    ),
  ],
  preconditions: [
    requirement(
      'You know whether PgBouncer stands before or behind the proxy, and pg_hba admits its new connection path.',
    ),
  ],
  cost: 'PgBouncer reopens its connections, and all of them go to the leader.',
};

export const writesToReplicas = rule('writes-to-replicas', ({ live, configuration, files }) => {
  const { proxy, isStandbyCluster } = configuration;
  if (live) return live.routes.flatMap(ofRoute);
  if (!proxy) return undefined;
  const port = files?.ports[0];
  const check = port?.check ?? proxy.rwCheck;
  const passing = passedBy(check) ?? 'none';
  if (passing === 'leader') return undefined;
  const asksPatroni = check !== NO_HTTP_CHECK;
  return {
    title: 'The port for writes does not follow the leader',
    severity: 'no-failover',
    text: `the ${port?.label ?? 'port for writes'} ${asksPatroni ? `checks ${check}` : 'does not ask Patroni, and checks at most for an answer'}, ${PASSING[passing]}`,
    sign: DEAD_END.write,
    symptoms: inAnyDrill('misroutes', 'no-route', 'no-cluster'),
    rulesOut: 'rto',
    reads: ['haproxy'],
    fix: {
      edits: [
        // In a standby cluster, every node answers 503 to /primary.
        setCheck('write', check, isStandbyCluster ? '/leader' : '/primary', port?.isSent),
        ...(port && !asksPatroni ? checkAtRest(files, port) : []),
      ],
      preconditions: [
        caveat('This port is meant for writes, and the leader can carry the reads that come through it.'),
        requireRestAccess(port),
      ],
      cost: 'Reads that came through this port all go to the leader.',
    },
  };
});

export const deadReadPort = fileRule('read-check', ({ ports }) => {
  const port = ports.find(({ use, check }) => use === 'read' && passedBy(check) === undefined);
  if (!port) return undefined;
  const [, uri = ''] = port.check.split(' ');
  return {
    title: 'No node passes the check for reads',
    severity: 'outage',
    text: `the ${port.label} checks ${port.check}, which no node passes: no read gets through`,
    sign: DEAD_END.read,
    symptoms: inAnyDrill('no-route', 'no-cluster'),
    fix: {
      edits: [setCheck('read', port.check, passedBy(`GET ${uri}`) ? uri : '/replica', port.isSent)],
      preconditions: [caveat('This port is meant for reads from replicas.')],
      cost: 'Its readers may not see the latest writes.',
    },
  };
});

function ofRoute({ name, onReplica, onPrimary, pgbouncerHosts }: RouteState): Found[] {
  const route = name === null ? 'the route' : `route ${name}`;
  if (pgbouncerHosts?.includes(',')) {
    const text = `${route}: PgBouncer has several hosts (host=${pgbouncerHosts}) and takes them in turn, replicas too`;
    return [
      { of: route, title: 'PgBouncer does not follow the leader', severity: 'no-failover', text, fix: FOLLOW_LEADER },
    ];
  }
  if (onReplica === 0 || onPrimary === 0) return [];
  const text =
    `${route} sent ${onReplica} of ${onReplica + onPrimary} sessions for writes to a replica: does the proxy's check ` +
    'ask for /primary, and does PgBouncer have one host only?';
  return [
    {
      of: route,
      title: 'Sessions for writes reach replicas',
      severity: 'no-failover',
      text,
      whyNoFix: "The fix is in the proxy's file, which audit reads.",
    },
  ];
}
