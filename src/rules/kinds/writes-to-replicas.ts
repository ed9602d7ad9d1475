import { setProxy } from '../edit.js';
import { FAILOVER_DRILLS, type RouteState, type Rule, type Warning } from '../rule.js';

export const writesToReplicas: Rule = ({ live, configuration: { proxy }, promises }) => {
  if (live) return live.routes.flatMap(ofRoute);
  if (!proxy || promises.writesReachLeader) return [];
  const [method] = proxy.rwCheck.split(' ');
  const others = ['postgresql-crashes', 'standby-lost', 'dcs-member-lost', 'dcs-lost', 'disk-stalls'] as const;
  const drills = ['short-dcs-stall', 'short-cut', 'switchover', 'replica-lags', ...others, ...FAILOVER_DRILLS] as const;
  return [
    {
      about: 'writes-to-replicas',
      text: `the port for writes checks ${proxy.rwCheck}, which replicas pass too: they get writes and refuse them`,
      symptoms: [{ harm: 'misroutes', drills }],
      rulesOut: 'rto',
      fix: {
        edits: [setProxy('write', 'check', `${method} /primary`)],
        preconditions: ['The leader can carry the reads that come through this port.'],
        cost: 'Reads that came through this port all go to the leader.',
      },
    },
  ];
};

function ofRoute({ name, onReplica, onPrimary, pgbouncerHosts }: RouteState): Warning[] {
  const route = name === null ? 'the route' : `route ${name}`;
  if (pgbouncerHosts?.includes(',')) {
    const text =
      `${route}: PgBouncer has several hosts (host=${pgbouncerHosts}) and takes them in turn, replicas too: give it ` +
      'one address that leads to the leader';
    return [{ about: route, text }];
  }
  if (onReplica === 0 || onPrimary === 0) return [];
  const text =
    `${route} led ${onReplica} of ${onReplica + onPrimary} sessions for writes to a replica: does the proxy's check ` +
    'ask for /primary, and does PgBouncer have one host only?';
  return [{ about: route, text }];
}
