name: move-foreign-data
title: A node with the data of another cluster gets a new copy
load: { writesPerSecond: 5, readsPerSecond: 2, writers: 2, readers: 1 }
steps:
  - id: node
    exec: |
      s6-svc -wD -d /run/service/patroni
      rm -r "$PGDATA"
      s6-setuidgid postgres initdb --no-sync
      s6-svc -u /run/service/patroni
    target: any-replica
  - { waitForLog: system ID mismatch, target: { step: node } }
  - exec: |
      s6-svc -wD -d /run/service/patroni
      mv "$PGDATA" "$PGDATA.old"
      s6-svc -u /run/service/patroni
    undo: rm -r "$PGDATA.old"
    target: { step: node }
  - { waitForLog: started streaming WAL, target: { step: node } }
expect: { leader: stays, writeOutage: none }
