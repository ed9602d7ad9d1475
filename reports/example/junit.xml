<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="patroni-chaos" tests="20" failures="0" errors="0" skipped="0" time="47.712">
  <testsuite name="leader-kill" tests="20" failures="0" errors="0" skipped="0" time="47.712" timestamp="2027-01-02T14:35:50">
    <properties>
      <property name="verdict" value="pass"/>
      <property name="seed" value="683806"/>
      <property name="profile" value="fast"/>
      <property name="write-outages" value="22.2 s"/>
      <property name="version.patroni" value="4.0.7"/>
      <property name="version.postgresql" value="17.12"/>
      <property name="version.etcd" value="3.5.16"/>
      <property name="version.haproxy" value="3.0.11"/>
      <property name="setting.ttl" value="20 s"/>
      <property name="setting.loop_wait" value="1 s"/>
      <property name="setting.retry_timeout" value="3 s"/>
      <property name="setting.maximum_lag_on_failover" value="1.0 MB"/>
      <property name="setting.maximum_lag_on_syncnode" value="off"/>
      <property name="setting.primary_start_timeout" value="300 s"/>
      <property name="setting.synchronous_mode" value="off"/>
      <property name="setting.synchronous_mode_strict" value="off"/>
      <property name="setting.failsafe_mode" value="off"/>
      <property name="setting.HAProxy check of 5000" value="OPTIONS /primary, rise 2"/>
      <property name="setting.HAProxy check of 5001" value="OPTIONS /replica, rise 2"/>
      <property name="setting.HAProxy inter / fastinter / downinter" value="1 s / 0.5 s / 0.5 s"/>
      <property name="setting.HAProxy fall" value="2"/>
      <property name="setting.HAProxy timeout check / connect" value="2 s / 2 s"/>
      <property name="setting.HAProxy on-marked-down" value="shutdown-sessions"/>
      <property name="setting.HAProxy workaround" value="on"/>
      <property name="harnessVersion" value="0.11.0"/>
    </properties>
    <testcase name="write-outage" classname="leader-kill" time="2.386"/>
    <testcase name="read-outage" classname="leader-kill" time="2.386"/>
    <testcase name="lost-writes" classname="leader-kill" time="2.386"/>
    <testcase name="stale-writes" classname="leader-kill" time="2.386"/>
    <testcase name="routed-split-brain" classname="leader-kill" time="2.386"/>
    <testcase name="misroutes" classname="leader-kill" time="2.386"/>
    <testcase name="leader" classname="leader-kill" time="2.386"/>
    <testcase name="timeline" classname="leader-kill" time="2.386"/>
    <testcase name="rejoin" classname="leader-kill" time="2.386"/>
    <testcase name="duplicated-writes" classname="leader-kill" time="2.386"/>
    <testcase name="unexpected-writes" classname="leader-kill" time="2.386"/>
    <testcase name="read-routing" classname="leader-kill" time="2.386"/>
    <testcase name="convergence" classname="leader-kill" time="2.386"/>
    <testcase name="nothing-left-behind" classname="leader-kill" time="2.386"/>
    <testcase name="baseline" classname="leader-kill" time="2.386"/>
    <testcase name="fault-effective" classname="leader-kill" time="2.386"/>
    <testcase name="observation" classname="leader-kill" time="2.386"/>
    <testcase name="harness-health" classname="leader-kill" time="2.386"/>
    <testcase name="harness-load" classname="leader-kill" time="2.386"/>
    <testcase name="machine" classname="leader-kill" time="2.386"/>
    <system-out>Writes were down for 22.2 s (on a busy machine), and no acknowledged write was lost. patroni3 took over; patroni1 came back by pg_rewind in 16.3 s. No two nodes took writes.</system-out>
  </testsuite>
</testsuites>
