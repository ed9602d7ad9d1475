import { z } from 'zod';
import { rowsOf } from './setting-rows.js';
import type { Setting } from './settings-table.js';

/** The settings of the DCS, part of the table in settings-table.ts. */

const etcd = rowsOf('etcd', 'never');
const consul = rowsOf('consul', 'never');

const milliseconds = z.int({ error: 'expected whole milliseconds, without a unit: 1000' }).min(1);

export const DCS_SETTINGS = {
  etcdHeartbeatMs: etcd('heartbeat-interval', milliseconds.describe('etcd heartbeat interval, ms.'), { unit: 'ms' }),
  etcdElectionMs: etcd('election-timeout', milliseconds.describe('etcd election timeout, ms: at least 5 heartbeats.'), {
    unit: 'ms',
  }),
  consulChecks: consul(
    'checks',
    z
      .enum(['serfHealth', ''])
      .describe(
        "Consul health check that ends Patroni's session, and with it the leader key, when its agent seems dead. " +
          "Empty, Patroni's default: the session lives for ttl.",
      ),
    { unit: 'text', defaultValue: '' },
  ),
  consulRaftMultiplier: consul(
    'raft_multiplier',
    z.int().min(1).max(10).describe("Factor of the timeouts of Consul's elections. Consul's own default is 5."),
    { unit: 'count', defaultValue: 1 },
  ),
  consulCleanupDeadServers: consul(
    'cleanup_dead_servers',
    z.boolean().describe("Consul's autopilot removes a failed server, and with it the sessions of its node."),
    { unit: 'toggle', defaultValue: true },
  ),
} as const satisfies Record<string, Setting>;
