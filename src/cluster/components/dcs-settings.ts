import { z } from 'zod';
import { rowsOf } from './setting-rows.js';
import type { Setting } from './settings-table.js';

/** The settings of the DCS, part of the table in settings-table.ts. */

const etcd = rowsOf('etcd', 'never');
const consul = rowsOf('consul', 'never');

const milliseconds = z.int({ error: 'expected whole milliseconds, without a unit: 1000' }).min(1);

export const DCS_SETTINGS = {
  etcdHeartbeatMs: etcd('heartbeat-interval', milliseconds.describe("etcd's heartbeat interval, in milliseconds."), {
    unit: 'ms',
  }),
  etcdElectionMs: etcd(
    'election-timeout',
    milliseconds.describe("etcd's election timeout, in milliseconds (at least 5 heartbeats)."),
    {
      unit: 'ms',
    },
  ),
  consulChecks: consul(
    'checks',
    z
      .enum(['serfHealth', ''])
      .describe(
        "Patroni's consul.checks. With `serfHealth`, Consul ends Patroni's session, and so deletes the leader " +
          "key, as soon as the node's Consul agent seems dead. With an empty value, which is Patroni's default, " +
          'the session ends only when ttl expires.',
      ),
    { unit: 'text', defaultValue: '' },
  ),
  consulRaftMultiplier: consul(
    'raft_multiplier',
    z
      .int()
      .min(1)
      .max(10)
      .describe("Consul's raft_multiplier, which scales its election timeouts. Consul's own default is 5."),
    { unit: 'count', defaultValue: 1 },
  ),
  consulCleanupDeadServers: consul(
    'cleanup_dead_servers',
    z
      .boolean()
      .describe(
        "Whether Consul's autopilot removes a failed Consul server from the cluster. The removal ends all " +
          "Consul sessions that belong to that server's node.",
      ),
    { unit: 'toggle', defaultValue: true },
  ),
} as const satisfies Record<string, Setting>;
