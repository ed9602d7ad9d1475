name: resubscribe
title: A subscriber gets every row once after it lost its slot, and after it was ahead
stack:
  topology: logical
  settings: { subscriberSlot: unprotected }
  patroni: { slots: null }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { fault: operation, operation: switchover, target: leader, hold: until-failover }
  - { waitForLog: replication slot "analytics" does not exist, target: subscriber }
  - { configure: { slots: { analytics: { type: logical, database: app, plugin: pgoutput } } }, keep: true, hold: 3s }
  - &resubscribe
    exec: |
      connection=$(psql -Atc 'SELECT subconninfo FROM pg_subscription' app)
      psql -v ON_ERROR_STOP=1 -v connection="$connection" app << 'SQL'
      ALTER SUBSCRIPTION analytics DISABLE;
      ALTER SUBSCRIPTION analytics SET (slot_name = NONE);
      DROP SUBSCRIPTION analytics;
      SELECT format('TRUNCATE %I.%I', schemaname, tablename) FROM pg_tables WHERE schemaname = 'patroni_chaos' \gexec
      CREATE SUBSCRIPTION analytics CONNECTION :'connection' PUBLICATION analytics
        WITH (create_slot = false, slot_name = 'analytics');
      SQL
    user: postgres
    target: subscriber
    hold: 8s
  - wait: until-recovered
  - {
      sql: SELECT slot_name FROM pg_replication_slots WHERE database = 'app',
      target: all-replicas,
      expect: { output: analytics },
    }
  - exec: |
      until=$(psql -Atc 'SELECT max(sent_us) - 3000000 FROM patroni_chaos.ledger' app)
      query="SELECT count(*), sum(seq) FROM patroni_chaos.ledger WHERE sent_us < $until"
      connection=$(psql -Atc 'SELECT subconninfo FROM pg_subscription' app)
      test "$(psql -Atc "$query" app)" = "$(psql -Atc "$query" "$connection")"
    user: postgres
    target: subscriber
  - { id: frozen, fault: pause, target: subscriber, hold: 1s }
  - sql: SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE application_name = 'analytics'
    expect: { output: t }
  - { fault: operation, operation: switchover, target: leader, hold: until-failover }
  - heal: frozen
  - wait: until-recovered
  - wait: 5s
  - { fault: partition, target: all-replicas, from: leader, hold: 4s }
  - { fault: kill, target: leader, hold: until-failover }
  - heal: all
  - wait: 6s
  - *resubscribe
expect: { leader: any, writeOutage: '< 40s', lostWrites: '>= 1', subscriber: { missed: 0, doubled: 0, ahead: 0 } }
