import { usesWatchdog } from '../../../cluster/topology/twin/unit.js';
import { byHand, setDynamic } from '../edit.js';
import { fileRule, type FileNode } from '../files.js';
import { inAnyDrill, rule } from '../rule.js';
import { LEAST_LOOP_S, timersOf } from '../timers.js';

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
      ? {
          edits: [byHand('raise `watchdog.safety_margin` above loop_wait, and reload Patroni')],
          preconditions: ['ttl minus the margin is well above loop_wait + retry_timeout.'],
          cost: 'A leader whose Patroni is merely slow is reset sooner.',
        }
      : {
          edits: [setDynamic('loop_wait', margin - 1)],
          preconditions: ['The DCS can take more requests.'],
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
    ? 'loop_wait: Patroni does not use it, and so does not let the node lead'
    : 'loop_wait + retry_timeout: a slow DCS can reset a healthy leader';
  return {
    title: 'The watchdog has too short a timeout',
    severity: isRefused ? 'no-failover' : 'outage',
    text: `ttl and safety_margin leave the watchdog of ${node.label} ${Math.max(0, timeoutOf(node))} s, less than ${harm}`,
    cause: { of: 'node', node: node.name, path: ['watchdog', 'safety_margin'] },
    logged: /nodes\.\w+\.watchdog/,
    rulesOut: isRefused && able.length < 2 ? 'rto' : undefined,
    symptoms: isRefused ? inAnyDrill('no-cluster', 'no-lead') : [{ harm: 'outage', when: ['dcs-gone'] }],
    fix: {
      edits: [
        byHand(
          `raise ttl or lower safety_margin until the watchdog has more than ${loop + retry} s, and restart each Patroni in a paused cluster`,
        ),
      ],
      preconditions: ['The margin stays above loop_wait.'],
      cost: 'A longer ttl makes each failover longer by as much.',
    },
  };
});
