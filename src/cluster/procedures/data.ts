import type { Procedure } from './procedure.js';

/** Procedures that erase, replace or rescue data. */
export const DATA_PROCEDURES = {
  'save-lost-writes': {
    action: "stop the old leader's Patroni and copy its data directory",
    needs: 'Make the copy before pg_rewind or a reinit begins, and only once another node is the leader.',
    costs: 'The copy needs as much space as the database, and you have to merge its rows by hand.',
    tried: [{ trial: 'asynchronous', has: 'cp -a "$PGDATA"' }],
  },
  reinit: {
    action: 'reinitialize the node with `patronictl reinit`',
    first: 'let any crash recovery or pg_rewind end, save the writes that only this node has',
    costs: 'A reinit erases the data directory, and copies all data anew.',
    tried: [
      { scenario: 'rewind-impossible', has: 'operation: reinit' },
      { scenario: 'wal-removed', has: 'operation: reinit' },
      { scenario: 'reinit-killed', has: 'operation: reinit' },
      { scenario: 'site-loss', has: 'operation: reinit' },
      { trial: 'force-failover-lagging', has: 'patronictl reinit' },
      { trial: 'twin-timeline', has: 'patronictl reinit' },
    ],
  },
  'move-data-aside': {
    action: 'stop Patroni on that node, move its data directory aside, and start Patroni',
    first: 'check that the leader has the data that you want and the disk has room for a second copy',
    costs: 'The node is out until Patroni has copied all data.',
    tried: [
      { scenario: 'rewind-source-freeze', has: 'mv "$PGDATA"' },
      { trial: 'move-foreign-data', has: 'mv "$PGDATA"' },
    ],
  },
  resubscribe: {
    action:
      'disable the subscription, set its `slot_name` to `NONE`, drop it, empty its tables, and create it again with `create_slot = false`',
    first: "declare its slot under `slots` in Patroni's dynamic configuration, wait until the leader has that slot",
    costs:
      'This erases the rows that only the subscriber has. Its tables are incomplete until every row is copied again.',
    tried: [{ trial: 'resubscribe', has: 'create_slot = false' }],
  },
  'drop-slot': {
    action:
      "take the slot out of Patroni's `slots`, or drop it with `pg_drop_replication_slot()` if it is not listed there",
    first: 'make sure that the consumer is gone for good',
    costs: 'The consumer can never resume from its position, and needs a new copy of the data.',
    tried: [{ trial: 'drop-slot', has: 'pg_drop_replication_slot' }],
  },
  'rebuild-etcd': {
    action: 'rebuild etcd with empty data directories and a new `initial-cluster-token`',
    first: "make sure that no majority of etcd's members can be started with their data",
    costs: 'The rebuild erases all keys, also those of other programs. Patroni writes its own again.',
    tried: [{ scenario: 'etcd-wiped-new-token', has: 'token: new' }],
  },
  'compact-etcd': {
    action: "compact etcd's history, defragment one member after the other, and run `etcdctl alarm disarm`",
    first: 'check that every member of etcd is running',
    costs: 'Compaction erases the old revisions of all keys, and a member does not answer while it is defragmented.',
    tried: [{ scenario: 'etcd-quota', has: 'fault: etcd-quota' }],
  },
  'promote-site': {
    action: 'promote the surviving site by removing its `standby_cluster` setting',
    first: 'fence the lost site, so that no Patroni starts there before its DCS has a `standby_cluster` setting',
    costs: 'The promotion loses the writes that this site has not received, even in synchronous mode.',
    tried: [{ scenario: 'site-loss', has: 'fault: promote-site' }],
  },
  'rebuild-site': {
    action: 'stop that site, add `standby_cluster` to its DCS, and start its nodes with empty data directories',
    first: "copy the data directory of the returning site's leader if its writes matter",
    costs: 'This erases all data of that site.',
    tried: [{ scenario: 'site-returns-as-primary', has: 'rebuild: true' }],
  },
} satisfies Record<string, Procedure>;
