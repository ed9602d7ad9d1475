name: revert-setting
title: A setting with which PostgreSQL does not start is taken back
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - { exec: patronictl edit-config --force --pg shared_preload_libraries=missing, hold: 3s }
  - { id: node, exec: pg_ctl stop -m fast, user: postgres, target: any-replica }
  - { waitForLog: could not access file "missing", target: { step: node } }
  - { exec: patronictl edit-config --force --pg shared_preload_libraries=null }
  - { waitForLog: started streaming WAL, target: { step: node } }
expect: { leader: stays, writeOutage: none }
