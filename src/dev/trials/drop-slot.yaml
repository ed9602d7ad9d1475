name: drop-slot
title: Slots without a consumer are dropped, one that Patroni lists and one that it ignores
stack: { dcsNodes: 1, patroni: { slots: { listed: { type: physical } }, ignore_slots: [{ name: own }] } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - sql: SELECT pg_create_physical_replication_slot('own', true)
  - {
      sql: &count "SELECT count(*) FROM pg_replication_slots WHERE slot_name IN ('listed', 'own')",
      expect: { output: '2' },
    }
  - { exec: patronictl edit-config --force --set slots.listed=null }
  - { sql: SELECT pg_drop_replication_slot('own'), hold: 6s }
  - { sql: *count, expect: { output: '0' } }
  - { sql: *count, target: any-replica, expect: { output: '0' } }
expect: { leader: stays, writeOutage: none }
