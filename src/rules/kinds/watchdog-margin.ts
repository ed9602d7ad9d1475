import { setByHand, setDynamic } from '../../cluster/source/edit.js';
import type { FileNode } from '../../deployment/files.js';
import { caveat, requirement, type Fix } from '../../deployment/fix.js';
import { usesWatchdog } from '../../cluster/topology/twin/unit.js';
import { inAnyDrill, rule, fileRule } from '../rule.js';
import { LEAST_LOOP_S, timersOf } from '../../verdict/model/patroni-timers.js';

const DEFAULT_MARGIN_S = 5;

/** Patroni's default margin is neither late nor early beside a shorter loop, for every ttl and retry_timeout that it runs. */
function resetMargin(loopS: number, remedy: string): Fix {
  const isSlow = loopS >= DEFAULT_MARGIN_S;
  return {
    edits: [
      ...(isSlow ? [setDynamic('loop_wait', DEFAULT_MARGIN_S - 1)] : []),
      setByHand({ 'watchdog.safety_margin': DEFAULT_MARGIN_S }, `on each node, and ${remedy}`),
    ],
    preconditions: [requirement(`The watchdog resets a host within ${DEFAULT_MARGIN_S} s of its timeout.`)],
    cost: `A leader whose Patroni hangs is reset ${DEFAULT_MARGIN_S} s before its key expires.${isSlow ? ' Each Patroni asks the DCS more often.' : ''}`,
  };
}

/** A shorter loop closes the gap. A wider margin would too, but resets a host whose DCS is merely slow. */
export const lateWatchdog = rule('late-watchdog', ({ configuration: { patroni, watchdogMarginMs = 0 }, promises }) => {
  if (!promises.fences || promises.fencesKilledPatroni) return undefined;
  const margin = watchdogMarginMs / 1000;
  const isTiny = margin <= LEAST_LOOP_S;
  return {
    // With any margin, it takes a Patroni that stays dead. Where a unit tells that, `unit-no-restart` warns.
    title: 'The watchdog can reset a leader too late',
    severity: margin === 0 ? 'data-loss' : 'advice',
    text: `the watchdog's safety_margin of ${margin} s is not above loop_wait, ${patroni.loopWaitMs / 1000} s: when Patroni is killed, the host can be reset only after another node has taken over`,
    cause: { of: 'node', path: ['watchdog', 'safety_margin'] },
    symptoms: [{ harm: 'split-brain', when: margin === 0 ? ['patroni-hangs'] : [] }],
    fix: isTiny
      ? resetMargin(timersOf(patroni).loop_wait, 'reload Patroni')
      : {
          edits: [setDynamic('loop_wait', margin - 1)],
          preconditions: [caveat('The DCS can take more requests.')],
          cost: `Each Patroni asks the DCS and its PostgreSQL every ${margin - 1} s.`,
        },
  };
});

/** A cycle of the leader can take loop_wait + retry_timeout (Patroni's docs/watchdog.rst). */
export const earlyWatchdog = fileRule('early-watchdog', ({ nodes }, { configuration: { patroni } }) => {
  const { ttl, loop_wait: loop, retry_timeout: retry } = timersOf(patroni);
  const timeoutOf = ({ watchdog }: FileNode): number => {
    if (!watchdog || !usesWatchdog(watchdog)) return Infinity;
    return watchdog.safetyMargin === -1 ? Math.floor(ttl / 2) : ttl - watchdog.safetyMargin;
  };
  const node = nodes.find((one) => one.mayLead && timeoutOf(one) < loop + retry);
  if (!node) return undefined;
  const mustRefuse = (one: FileNode): boolean => timeoutOf(one) < loop && one.watchdog?.mode === 'required';
  const isRefused = mustRefuse(node);
  const able = nodes.filter((one) => one.mayLead && !mustRefuse(one));
  const harm = isRefused
    ? 'loop_wait: Patroni does not use it, and so does not let the node become the leader'
    : 'loop_wait + retry_timeout: a slow DCS can reset a healthy leader';
  return {
    title: 'The watchdog has too short a timeout',
    severity: isRefused ? 'no-failover' : 'outage',
    text: `ttl and safety_margin leave the watchdog of ${node.label} ${Math.max(0, timeoutOf(node))} s, less than ${harm}`,
    cause: { of: 'node', node: node.name, path: ['watchdog', 'safety_margin'] },
    logged: /nodes\.\w+\.watchdog/,
    rulesOut: isRefused && able.length < 2 ? 'rto' : undefined,
    symptoms: isRefused ? inAnyDrill('no-cluster', 'no-lead') : [{ harm: 'outage', when: ['dcs-gone'] }],
    fix: resetMargin(loop, 'restart each Patroni in a paused cluster'),
  };
});
