import type { Procedure } from './procedure.js';

/** Procedures that change a setting of Consul, HAProxy, PgBouncer or a virtual IP. */
export const SURROUNDING_PROCEDURES = {
  'consul-no-checks': {
    action: "set `consul.checks` to an empty list, which is Patroni's default",
    needs: 'The change needs a restart of each Patroni, so pause the cluster first.',
    costs: 'A failover after the loss of a host then waits for `ttl`.',
    tried: [{ scenario: 'consul-leader-network-loss', has: 'topology: consul' }],
  },
  'shutdown-sessions': {
    action: "add `on-marked-down shutdown-sessions` to HAProxy's servers",
    needs:
      'Your clients must connect again when a session ends. With HAProxy 2.8 to 3.1, they also need a connect timeout.',
    costs: 'HAProxy ends all sessions to a node whose check fails, even if only its Patroni is down.',
    tried: [{ scenario: 'clients-shutdown-sessions', has: 'haproxyOnMarkedDown: shutdown-sessions' }],
  },
  'reads-on-leader': {
    action: 'let the port for reads check `/read-only`',
    needs: 'The leader must have capacity for reads, and no application may rely on that port to refuse writes.',
    costs: 'The leader then takes its share of the reads at all times.',
    tried: [{ rule: 'single-read-replica' }],
  },
  'pgbouncer-one-host': {
    action: 'point each PgBouncer only at the PostgreSQL on its own host (`host=127.0.0.1`)',
    needs: "A proxy in front of the PgBouncers must route by Patroni's health checks.",
    costs: 'Each node then needs a PgBouncer of its own.',
    tried: [{ scenario: 'pgbouncer-kill', has: 'haproxy-pgbouncer' }],
  },
  'announce-virtual-ip': {
    action: "make Patroni's callback announce the virtual IP with `arping -c 1 -A -I INTERFACE ADDRESS`",
    needs:
      "Only the new leader may announce it, after it has added the address. Patroni's user needs the right to run `arping`.",
    costs: 'Sessions that still lead to the old host break.',
    tried: [{ scenario: 'vip-callback-switchover', has: 'patroni-callback' }],
  },
  'keepalived-weight': {
    action: "make the `weight` of keepalived's HAProxy check exceed the difference between the hosts' priorities",
    needs: 'A weight moves the virtual IP only if `nopreempt` is not set.',
    costs: 'The virtual IP moves back when HAProxy returns, which ends every open session.',
    tried: [{ scenario: 'vip-haproxy-down-weight', has: 'keepalivedWeight: 20' }],
  },
  'keepalived-send-advert': {
    action: 'set `higher_prio_send_advert true` in keepalived',
    needs: 'Set it on every host, and do not set `garp_lower_prio_repeat` to 0.',
    costs: 'A host then sends one more advertisement before it gives the virtual IP up.',
    tried: [{ scenario: 'vip-holder-cut', has: 'keepalivedAnswersHigher: true' }],
  },
} satisfies Record<string, Procedure>;
