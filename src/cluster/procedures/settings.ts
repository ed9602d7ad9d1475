import type { Procedure } from './procedure.js';

/** Procedures that change a setting of Patroni or PostgreSQL. */
export const SETTING_PROCEDURES = {
  'synchronous-mode': {
    action: 'turn on `synchronous_mode`',
    needs: 'A replica must stream without lag, and `synchronous_commit` must be `on`.',
    costs:
      'Each commit waits for a standby, and for about `ttl` if that standby hangs. Without strict mode, a leader that has no standby still commits alone.',
    tried: [
      { scenario: 'sync-leader-kill', has: 'synchronousMode: true' },
      { trial: 'synchronous', has: 'synchronousMode: true' },
    ],
  },
  'strict-on': {
    action: 'turn on `synchronous_mode_strict`',
    needs: 'Use strict mode only if a second copy of each write matters more to you than taking writes.',
    costs:
      'While no standby streams, no commit returns. After a failover, writes wait until a replica follows the new leader.',
    tried: [{ rule: 'not-strict' }],
  },
  'strict-off': {
    action: 'turn `synchronous_mode_strict` off with `patronictl edit-config`',
    needs: 'Turn it on again once a standby streams.',
    costs: 'Until then only the leader has the new writes, and they are lost if it fails.',
    tried: [{ trial: 'strict-off', has: 'synchronous_mode_strict: false' }],
  },
  'quorum-commit': {
    action: 'set `synchronous_mode: quorum`',
    needs: 'Quorum commit needs Patroni 4 and at least two standbys.',
    costs: 'A failover then needs answers from enough standbys to prove that one has every commit.',
    tried: [{ trial: 'quorum-frozen-standby', has: 'synchronous_mode: quorum' }],
  },
  'failsafe-mode': {
    action: 'turn on `failsafe_mode` with `patronictl edit-config`',
    needs:
      "Failsafe mode needs Patroni 3.0 or later, and every node must be able to call the others' REST API: with the same login, and from an address in any `restapi.allowlist`.",
    costs: 'For `ttl` after an outage of the DCS, a switchover takes as long as a failover.',
    tried: [
      { scenario: 'etcd-quorum-loss-failsafe', has: 'failsafeMode: true' },
      { scenario: 'etcd-disk-slow-failsafe', has: 'failsafeMode: true' },
    ],
  },
  watchdog: {
    action: 'set up a watchdog (`mode: required` under watchdog)',
    needs:
      'Each host needs a watchdog device that Patroni may write to, also after a boot. Restart each Patroni while the cluster is paused, since a reload can leave the cluster without a leader.',
    costs:
      'A host whose Patroni hangs is reset, unless the whole host is frozen. A node without a working device can no longer become the leader.',
    tried: [
      { scenario: 'watchdog-patroni-freeze', has: 'watchdog: true' },
      { scenario: 'disk-stall-watchdog', has: 'watchdog: true' },
      { scenario: 'consul-clock-back-watchdog', has: 'watchdog: true' },
    ],
  },
  'fail-over-on-crash': {
    action: 'set `primary_start_timeout` to 0',
    needs:
      'A replica that can become the leader must stream without lag. pg_rewind must work, or the old leader may need a new copy of all data after each crash.',
    costs: 'A crash of PostgreSQL becomes a failover, which can lose writes unless replication is synchronous.',
    tried: [{ scenario: 'postmaster-kill-immediate-failover', has: 'primaryStartTimeout: 0' }],
  },
  'clone-after-failed-rewind': {
    action: 'turn on `remove_data_directory_on_rewind_failure`',
    first: 'make sure that you will never need the writes that a failover has lost',
    costs: 'After any failed pg_rewind, Patroni then erases the data directory and copies all data anew.',
    tried: [{ trial: 'asynchronous', has: 'remove_data_directory_on_rewind_failure: true' }],
  },
  'keep-wal': {
    action: 'turn on `use_slots`',
    needs:
      'First set `max_slot_wal_keep_size` to what the disk can spare. List each slot of your own under `slots` or `ignore_slots`, because Patroni drops the others.',
    costs:
      "A slot keeps WAL on the leader's disk. Patroni drops it once its member has been away for `member_slots_ttl`, or for `ttl` before Patroni 4. Before PostgreSQL 13, the change restarts the replicas.",
    tried: [{ rule: 'no-kept-wal' }],
  },
  'check-timeline': {
    action: 'turn on `check_timeline` with `patronictl edit-config`',
    needs: 'Use that setting only if you would rather wait for a node than lose writes.',
    costs:
      'The cluster has no leader while only nodes of an older timeline run. Up to Patroni 4.1.5, such a node can also block the election, if it has the most WAL.',
    tried: [{ trial: 'check-timeline', has: 'check_timeline=true' }],
  },
  'more-wal-senders': {
    action: 'raise `max_wal_senders` with `patronictl edit-config`, and restart the replicas and then the leader',
    needs: 'Allow two WAL senders for a base backup, beside one for each replica and each other client of the WAL.',
    costs: "The leader's restart ends all its sessions, and stops writes for seconds.",
    tried: [{ trial: 'more-wal-senders', has: 'max_wal_senders: 10' }],
  },
  'keep-custom-parameters': {
    action: 'keep custom parameters in `postgresql.base.conf`',
    needs: 'Edit that file on every node, and reload PostgreSQL.',
    costs: 'Patroni does not keep the file the same on all nodes.',
    tried: [{ trial: 'asynchronous', has: 'postgresql.base.conf' }],
  },
  'tag-nosync': {
    action: 'tag that standby `nosync`, and reload its Patroni',
    needs: 'Another standby must stream, or commits go unprotected, and stop in strict mode.',
    costs: 'In synchronous mode, the tagged standby is no longer promoted.',
    tried: [{ trial: 'synchronous', has: 'nosync: true' }],
  },
  'untag-nosync': {
    action: 'remove the tag `nosync` from a replica, and reload its Patroni',
    needs: 'That replica must stream without lag, and its maintenance must be over.',
    costs: 'Each commit then waits for that replica.',
    tried: [{ trial: 'untag', has: 'nosync: null' }],
  },
  'untag-nofailover': {
    action: 'remove the tag `nofailover` from the synchronous standby, and reload its Patroni',
    needs: 'Your clients must be able to reach that node, and it must be able to carry their load.',
    costs: 'If the cluster has no leader, that node is promoted at once.',
    tried: [{ trial: 'untag', has: 'nofailover: null' }],
  },
  'tag-lagging-replica': {
    action: 'tag the replica `noloadbalance`, `nofailover` and `nosync`, and reload its Patroni',
    needs: 'Another replica must be able to take reads, and to take over.',
    costs: 'Until you remove the tags, this replica serves no reads, and is neither promoted nor synchronous.',
    tried: [{ scenario: 'delayed-replica', has: 'noloadbalance: true' }],
  },
  'untag-clonefrom': {
    action: 'remove the tag `clonefrom` from the stale replicas, and reload their Patroni',
    needs: 'Remove the tag before you reinitialize a node.',
    costs: 'New copies then put load on the leader.',
    tried: [{ trial: 'asynchronous', has: 'clonefrom: true' }],
  },
  'connection-limit': {
    action: "give the application's role a `CONNECTION LIMIT` well below `max_connections`",
    needs: "The application's pools together must fit into that limit.",
    costs: 'PostgreSQL refuses its sessions above the limit.',
    tried: [{ scenario: 'connections-used-up', has: 'CONNECTION LIMIT' }],
  },
  'archive-timeout': {
    action: 'wrap `archive_command` and `restore_command` in the program `timeout`',
    needs: 'The limit must be well above the time that one WAL segment takes.',
    costs: 'A timeout during a shutdown leaves a gap in the archive, unless `archive_mode` is `always`.',
    tried: [{ scenario: 'archive-stall-timeout', has: 'commandTimeout' }],
  },
  'guard-subscriber': {
    action:
      "give the subscription a failover slot, and set each node's `synchronized_standby_slots` to the slots of the other nodes",
    needs:
      "Failover slots need PostgreSQL 17, `sync_replication_slots`, `hot_standby_feedback`, and an entry in Patroni's `ignore_slots`. Never list a node's own slot.",
    costs: 'The subscriber then receives nothing while any replica is down.',
    tried: [{ scenario: 'logical-subscriber-guarded', has: 'subscriberSlot: guarded' }],
  },
} satisfies Record<string, Procedure>;
