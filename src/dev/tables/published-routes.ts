/** What patroni-routing-bench publishes of a way to the leader, in s: medians of five runs. */
interface Published {
  way: string;
  hardStop: number;
  hardKill: number;
  switchover: number;
  /** Why our numbers differ, when we run with its settings. */
  difference: string;
}

const LIBPQ = { way: 'libpq multi-host', hardStop: 1.3, hardKill: 21.2, switchover: 1.2 };

/** By our route. Conditions there: ttl 30, loop_wait 10, retry_timeout 10; HAProxy `inter 2s fall 3 rise 2`. */
export const PUBLISHED: Readonly<Record<string, Published>> = {
  libpq: {
    ...LIBPQ,
    difference: 'the failover itself: ours waited 26.7 s for the key of a dead leader, and 1.3 s for a clean shutdown',
  },
  'libpq-psql': { ...LIBPQ, difference: 'as `libpq`' },
  'haproxy-bench': {
    ...{ way: 'HAProxy, REST poll', hardStop: 9.1, hardKill: 29.1, switchover: 6.2 },
    difference: 'two good checks cost 2 to 3 s more than libpq here. There it is 5 to 8 s, between separate runs',
  },
  'patroni-callback': {
    ...{ way: 'VIP by Patroni callback', hardStop: 6.6, hardKill: 26.1, switchover: 4.1 },
    difference: 'our callback announces the address at once, 0.1 s behind libpq. Theirs is 3 to 5 s behind',
  },
  'vip-manager': {
    ...{ way: 'vip-manager (poll)', hardStop: 1.2, hardKill: 23.0, switchover: 1.0 },
    difference: 'it follows the leader key, so on either side little is added to the failover itself',
  },
};

/** By our route: why it differs from our other routes. */
export const ROUTE_NOTES: Readonly<Record<string, string>> = {
  libpq: 'only the failover itself: the next attempt after the promotion gets through',
  'libpq-psql': 'as `libpq`, but real libpq waits at least 2 s (connect_timeout) for a host that is silent',
  'haproxy-bench': 'two good checks, 2 s apart, after the promotion',
  haproxy: 'two good checks, 0.5 s apart, after the promotion',
  'haproxy-lab-b': 'up to 3 s until a check, and three more, 1 s apart (`rise 4`)',
  'haproxy-no-shutdown': 'as `haproxy`: a dead leader ends its sessions, whatever `on-marked-down` says',
  'haproxy-pgbouncer': 'HAProxy asks Patroni, so PgBouncer adds only the time to open its sessions at the new leader',
  'pgbouncer-haproxy': 'PgBouncer waits between its attempts to log in again (`server_login_retry`)',
  'pgbouncer-hosts': 'PgBouncer tries its hosts in turn, and may stay with a replica',
  'keepalived-vip': 'as `haproxy`: the address is on the proxies, and does not move',
  'keepalived-leader':
    'the check has to pass, then keepalived hears no other holder for 3 × advert_int and up to 1 s: about 7 s',
  'libpq-pgbouncer': 'each PgBouncer goes on telling clients the role that its first server had',
  'patroni-callback': 'Patroni runs the callback as soon as it has promoted PostgreSQL',
};
