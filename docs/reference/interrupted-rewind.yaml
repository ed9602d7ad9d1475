# yaml-language-server: $schema=../scenarios/schema.json
name: interrupted-rewind
title: Patroni is restarted while pg_rewind copies files
description: The run fails, since the node stays out (findings.md#interrupted-rewind).
stack: { firstLeader: patroni1, settings: { primaryStartTimeout: 0 } }
recoveryTimeout: 30s
steps:
  # Holds pg_rewind once it has emptied a file, until Patroni's shutdown has signalled it.
  - target: patroni1
    background: true
    timeout: 60s
    exec: |
      until pid=$(grep -la 'source-serve[r]' /proc/[0-9]*/cmdline 2>/dev/null | cut -d/ -f3) && [ -n "$pid" ]; do sleep 0.02; done
      while [ -s $PGDATA/pg_xact/0000 ] && [ -d /proc/$pid ]; do :; done
      kill -STOP $pid
      s6-svc -t /run/service/patroni
      until grep -q "ShdPnd.*4000" /proc/$pid/status; do sleep 0.1; done
      kill -CONT $pid
  - { id: cut, fault: partition, target: leader, from: all-replicas, ports: [5432], action: reset, hold: 1s }
  - { fault: process, process: postmaster, signal: kill, target: patroni1, hold: until-failover }
  - heal: cut
  - { waitForLog: pg_rewind exit code, target: patroni1, timeout: 40s }
  - heal: all
expect: { leader: changes, writeOutage: any, lostWrites: { async: bounded } }
