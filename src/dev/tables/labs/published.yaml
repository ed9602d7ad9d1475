# What the labs published, and which measure of which scenario stands beside it in scenarios/LABS.md (npm run labs).
labs:
  - lab: A
    title: two nodes, one etcd, no proxy
    experiments:
      - id: A
        fault: the leader's container is stopped and started again
        scenario: minimal-leader-stop
        compare:
          - measure: leader
            theirs: pg1 leads, timeline 1 → 2
            why: as there
          - measure: write outage
            theirs: –
            why: A graceful stop gives the leader key away, so that nothing waits for ttl.
          - measure: rejoin
            theirs: by pg_rewind or a base backup, as a replica
            why: After a graceful stop neither is needed. The old leader has nothing that the new one has not.
          - measure: stale writes
            theirs: never a second leader
            why: as there; both nodes were written to directly, ten times a second
      - id: A
        fault: the leader loses its network
        scenario: minimal-leader-network-loss
        compare:
          - measure: stale writes
            theirs: no split-brain
            why: as there; both nodes were written to directly, ten times a second
          - measure: write outage
            theirs: –
            why: >-
              The leader key lives for its ttl, 20 s here. The first seconds are no outage: clients reach the old leader
              until it demotes itself.
          - measure: rejoin
            theirs: by pg_rewind or a base backup, as a replica
            why: pg_rewind runs where the old leader has WAL that the new one has not.
      - id: A
        fault: the leader dies; the analytics consumer's slot is kept by Patroni
        scenario: logical-leader-kill
        compare:
          - &rows
            measure: rows of the logical subscriber
            theirs: –
            why: >-
              Patroni copies the permanent slot to the replicas, and the subscriber tells the new leader from where to
              go on.
      - id: A
        fault: the same in a switchover
        scenario: logical-switchover
        compare: [*rows]
      - id: A
        fault: the leader dies; PostgreSQL keeps the slot (`sync_replication_slots`)
        scenario: logical-leader-kill-failover-slot
        compare:
          - &synchronized
            measure: rows of the logical subscriber
            theirs: –
            why: PostgreSQL 17 copies the slot. Patroni is told to leave it alone.
      - id: A
        fault: the same in a switchover
        scenario: logical-switchover-failover-slot
        compare: [*synchronized]
  - lab: B
    title: three etcd, two nodes with PgBouncer, two HAProxy with keepalived
    experiments:
      - id: B1
        fault: the replica loses its network, `/health` on 5001
        scenario: reference-replica-network-loss
        compare:
          - measure: read stall, one reader
            theirs: 15 s
            why: >-
              A session on the replica hangs until HAProxy marks that node down: three checks of 3 s, with 1 s between them
              (`fall 3`, `fastinter 1s`), begin up to `inter 3s` after the cut, which makes 11 to 14 s.
          - measure: server marked down after
            theirs: '`Layer4 timeout, check duration 3002ms`'
            why: A check may take `inter`, 3 s, for its connection, whatever `timeout check` says.
          - measure: write outage
            theirs: –
            why: >-
              synchronous_mode_strict with one standby: no commit while that is away. The lab does not mention writes
              here (FINDINGS.md, 30).
          - measure: leader
            theirs: the same, same timeline
            why: as there
          - measure: rejoin
            theirs: streams again
            why: TCP tries again after pauses that double, so it may take as long again as the cut (FINDINGS.md, 19).
      - id: B1
        fault: the same with `/replica` on 5001
        scenario: reference-replica-network-loss-replica-check
        compare:
          - measure: read outage, all readers
            theirs: –
            why: The leader is refused, so readers have no server for as long as the replica is away.
      - id: B2
        fault: the leader loses its network
        scenario: reference-leader-network-loss
        compare:
          - measure: no server for writes in HAProxy
            theirs: 24.5 s
            why: >-
              From DOWN (11 to 14 s after the cut) to UP: ttl 30 s less the age of the key, 2 s for the REST request to
              the dead member, the promotion, and `rise 4`. It depends on when in the 10 s of loop_wait the cut comes.
          - measure: read stall, one reader
            theirs: 47.8 s
            why: >-
              Ours reconnects by itself. The lab's client exits when its first attempt to reconnect fails, and the
              operator starts it again by hand.
          - measure: write outage
            theirs: until the replica promotes
            why: >-
              With synchronous_mode_strict in force the new leader commits nothing before a standby is there. The lab's
              observation needs a cluster without it (FINDINGS.md, 30).
          - measure: leader
            theirs: another, timeline +1
            why: as there
      - id: B2
        fault: the same without synchronous_mode_strict
        scenario: reference-leader-network-loss-not-strict
        compare:
          - measure: no server for writes in HAProxy
            theirs: 24.5 s
            why: as above
          - measure: write outage
            theirs: until the replica promotes
            why: >-
              It begins with the cut, and so 11 to 14 s before HAProxy's view of it.
          - measure: lost writes
            theirs: –
            why: Every acknowledged write was on the replica.
      - id: B2'
        fault: its network comes back
        scenario: reference-leader-network-loss-not-strict
        compare:
          - measure: rejoin
            theirs: pg_rewind, 52 s
            why: >-
              The rewind itself takes a second; the rest is the shutdown before it. It waits for connections that HAProxy
              forgot, up to authentication_timeout, 60 s (FINDINGS.md, 1 and 20).
      - id: B3
        fault: '`kill -9` of Patroni on the leader'
        scenario: reference-patroni-kill
        compare:
          - measure: write outage
            theirs: 7.5 s
            why: >-
              HAProxy marks the leader down where Patroni does not answer `/master` with 200 for three checks in a row,
              2 s, and up after four good ones, 3 s. How long Patroni takes to start decides whether that happens.
          - measure: leader
            theirs: the same, same timeline
            why: as there
      - id: B3
        fault: the same, and Patroni is started again only after 5 s
        scenario: reference-patroni-kill-slow-restart
        compare:
          - measure: write outage
            theirs: 7.5 s
            why: The lab's Patroni must have been away for as long. HAProxy then ends the sessions of a healthy leader.
          - measure: leader
            theirs: the same, same timeline
            why: as there
      - id: B4a
        fault: the etcd leader dies
        scenario: reference-etcd-leader-loss
        compare:
          - measure: write outage
            theirs: none
            why: as there
          - measure: leader
            theirs: the same
            why: as there
      - id: B4b
        fault: a second etcd member dies, failsafe_mode as configured
        scenario: reference-etcd-quorum-loss-failsafe
        compare:
          - measure: writes to each node
            theirs: read-only on both
            why: >-
              failsafe_mode in force keeps the leader writable: it reaches the replica's REST API. The lab's cluster
              cannot have had it in force (FINDINGS.md, 31).
          - measure: write outage
            theirs: until etcd is back
            why: as above
      - id: B4b
        fault: the same without failsafe_mode
        scenario: reference-etcd-quorum-loss
        compare:
          - measure: writes to each node
            theirs: read-only on both
            why: as there
          - measure: read outage, all readers
            theirs: reads go on
            why: The demoted leader restarts PostgreSQL; readers of the replica go on.
      - id: B4b
        fault: failsafe_mode, without REST between the nodes
        scenario: reference-etcd-quorum-loss-rest-cut
        compare:
          - measure: writes to each node
            theirs: read-only on both
            why: >-
              As there: failsafe_mode is in force and cannot work, and nothing shows that before etcd is lost
              (FINDINGS.md, 31).
      - id: B4c
        fault: etcd is restored
        scenario: reference-etcd-quorum-loss
        compare:
          - measure: leader
            theirs: the same, by `promoted self to leader because I had the session lock`
            why: as there; the promotion begins a new timeline
          - measure: lost writes
            theirs: –
            why: Nothing was acknowledged elsewhere meanwhile.
      - id: B
        fault: the proxy with the address dies
        scenario: reference-haproxy-kill
        compare:
          - measure: write outage
            theirs: –
            why: >-
              keepalived waits for 3 × advert_int 2 s and up to 0.7 s more, from the last advertisement on. So it takes over
              4.0 to 6.7 s after the death.
      - id: B
        fault: only the HAProxy with the address dies, keepalived goes on
        scenario: reference-haproxy-down
        compare:
          - measure: write outage
            theirs: –
            why: >-
              The address stays: lab B's check is worth 2 points, and its priorities differ by 10 (FINDINGS.md, 34).
              HAProxy was held down for 15 s.
      - id: B
        fault: only keepalived dies beside the proxy with the address
        scenario: reference-keepalived-kill
        compare:
          - measure: write outage
            theirs: –
            why: >-
              The other keepalived takes the address at once, and its HAProxy resets the sessions that it does not know.
      - id: B
        fault: the proxies lose each other
        scenario: reference-vip-cut
        compare:
          - measure: two hosts with the address
            theirs: –
            why: VRRP has no quorum. Both proxies lead to the same leader, so it does no harm.
          - measure: write outage
            theirs: –
            why: Sessions of the first proxy end up at the second one, which does not know them, and are reset.
      - id: B
        fault: PgBouncer on the leader dies
        scenario: reference-pgbouncer-kill
        compare:
          - measure: write outage
            theirs: –
            why: Its supervisor starts it again. HAProxy's check asks Patroni, and never notices.
      - id: B
        fault: PgBouncer on the leader freezes
        scenario: reference-pgbouncer-freeze
        compare:
          - measure: write outage
            theirs: –
            why: HAProxy's check asks Patroni on port 8008, and sees nothing.
      - id: B
        fault: a planned switchover
        scenario: reference-switchover
        compare:
          - measure: write outage
            theirs: –
            why: >-
              HAProxy takes `rise 4`, 3 s after the first good check, before it sends writes to the new leader.
          - measure: write sessions on a replica
            theirs: –
            why: HAProxy ends the sessions of the old leader's PgBouncer when it marks that node down.
      - id: B
        fault: nothing; both nodes in PgBouncer's entry, as published
        scenario: reference-pgbouncer-both-hosts
        compare:
          - measure: write sessions on a replica
            theirs: –
            why: PgBouncer takes the hosts in turn, whatever HAProxy chose.
  - lab: C
    title: two nodes, ZooKeeper, HAProxy with one port
    experiments:
      - id: C
        fault: the leader's container is stopped and started again
        scenario: zookeeper-single-leader-stop
        compare:
          - measure: leader
            theirs: another, HAProxy marks it UP
            why: as there
          - measure: write outage
            theirs: –
            why: Patroni closes its session, and the leader key goes with it. Profile fast; the lab gives no time.
          - measure: lost writes
            theirs: rows written before are there
            why: as there; synchronous
          - measure: rejoin
            theirs: '`pg_is_in_recovery()` is true'
            why: as there
