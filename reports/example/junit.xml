<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="patroni-chaos" tests="22" failures="0" errors="0" skipped="0" time="48.371">
  <testsuite name="leader-kill" tests="22" failures="0" errors="0" skipped="0" time="48.371" timestamp="2027-01-10T10:20:19">
    <properties>
      <property name="verdict" value="pass"/>
      <property name="seed" value="721517"/>
      <property name="profile" value="production"/>
      <property name="write-outages" value="23.9 s"/>
      <property name="version.patroni" value="4.0.7"/>
      <property name="version.postgresql" value="17.12"/>
      <property name="version.etcd" value="3.5.16"/>
      <property name="version.haproxy" value="3.0.11"/>
      <property name="setting.ttl" value="20 s"/>
      <property name="setting.loop_wait" value="2 s"/>
      <property name="setting.retry_timeout" value="6 s"/>
      <property name="setting.maximum_lag_on_failover" value="1.0 MB"/>
      <property name="setting.maximum_lag_on_syncnode" value="off"/>
      <property name="setting.primary_start_timeout" value="0 s"/>
      <property name="setting.synchronous_mode" value="on"/>
      <property name="setting.synchronous_mode_strict" value="on"/>
      <property name="setting.failsafe_mode" value="on"/>
      <property name="setting.HAProxy check of 5000" value="GET /primary, rise 2"/>
      <property name="setting.HAProxy check of 5001" value="GET /replica?lag=16MB, rise 2"/>
      <property name="setting.HAProxy inter / fastinter / downinter" value="1 s / 1 s / 1 s"/>
      <property name="setting.HAProxy fall" value="3"/>
      <property name="setting.HAProxy timeout check / connect" value="2 s / 3 s"/>
      <property name="setting.HAProxy on-marked-down" value="shutdown-sessions"/>
      <property name="setting.HAProxy workaround" value="on"/>
      <property name="setting.check_timeline" value="false"/>
      <property name="setting.postgresql.use_pg_rewind" value="true"/>
      <property name="setting.postgresql.use_slots" value="true"/>
      <property name="setting.postgresql.max_connections" value="200"/>
      <property name="setting.postgresql.wal_log_hints" value="on"/>
      <property name="setting.postgresql.max_slot_wal_keep_size" value="20GB"/>
      <property name="setting.db1 tags.nofailover" value="false"/>
      <property name="setting.db1 tags.nosync" value="false"/>
      <property name="setting.db2 tags.nofailover" value="false"/>
      <property name="setting.db2 tags.nosync" value="false"/>
      <property name="setting.db3 tags.nofailover" value="false"/>
      <property name="setting.db3 tags.nosync" value="false"/>
      <property name="harnessVersion" value="0.18.0"/>
    </properties>
    <testcase name="write-outage" classname="leader-kill" time="2.199"/>
    <testcase name="never-answered" classname="leader-kill" time="2.199"/>
    <testcase name="read-outage" classname="leader-kill" time="2.199"/>
    <testcase name="lost-writes" classname="leader-kill" time="2.199"/>
    <testcase name="stale-writes" classname="leader-kill" time="2.199"/>
    <testcase name="routed-split-brain" classname="leader-kill" time="2.199"/>
    <testcase name="misroutes" classname="leader-kill" time="2.199"/>
    <testcase name="leader" classname="leader-kill" time="2.199"/>
    <testcase name="timeline" classname="leader-kill" time="2.199"/>
    <testcase name="rejoin" classname="leader-kill" time="2.199"/>
    <testcase name="configuration" classname="leader-kill" time="2.199"/>
    <testcase name="duplicated-writes" classname="leader-kill" time="2.199"/>
    <testcase name="unexpected-writes" classname="leader-kill" time="2.199"/>
    <testcase name="read-routing" classname="leader-kill" time="2.199"/>
    <testcase name="convergence" classname="leader-kill" time="2.199"/>
    <testcase name="nothing-left-behind" classname="leader-kill" time="2.199"/>
    <testcase name="baseline" classname="leader-kill" time="2.199"/>
    <testcase name="fault-effective" classname="leader-kill" time="2.199"/>
    <testcase name="observation" classname="leader-kill" time="2.199"/>
    <testcase name="harness-health" classname="leader-kill" time="2.199"/>
    <testcase name="harness-load" classname="leader-kill" time="2.199"/>
    <testcase name="machine" classname="leader-kill" time="2.199"/>
    <system-out>PASS leader-kill: Writes were down for 23.9 s. Your limit is 45 s.&#10;&#10;  ✓ write outage  23.9 s, and 31.3 s at worst&#10;                  + 6.9 s if the remaining standby needs pg_rewind, since&#10;                    commits wait for it (synchronous_mode_strict, db1.yml:24)&#10;                  + 0.5 s if the leader fails right after renewing its key&#10;                    (ttl, db1.yml:19)&#10;  ✓ lost writes   0 of 1,057   limit 0&#10;  ✓ split-brain   none&#10;  · reads         never down&#10;  ✓ old leader    replaced by db2; back 2.79 s after the heal, by pg_rewind&#10;&#10;Not tested  Frozen connections of HAProxy 2.8 to 3.1, which a filter prevents in&#10;            the test cluster.&#10;Report      reports/leader-kill/latest/report.html</system-out>
  </testsuite>
</testsuites>
