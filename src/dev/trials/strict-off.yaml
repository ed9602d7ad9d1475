name: strict-off
title: Strict mode is turned off while commits wait for a standby
stack: { settings: { synchronousMode: true, synchronousModeStrict: true } }
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { fault: kill, target: all-replicas, hold: 3s }
  - { sql: CREATE TABLE waiting (), timeout: 2s, expect: timeout }
  - { configure: { synchronous_mode_strict: false } }
  - { sql: CREATE TABLE alone (); DROP TABLE alone; DROP TABLE IF EXISTS waiting }
  - heal: all
expect: { leader: stays, writeOutage: any }
