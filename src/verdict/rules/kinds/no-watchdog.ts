import { sparesPostgres, usesWatchdog } from '../../../cluster/topology/twin/unit.js';
import { formatList, withPlace } from '../describe.js';
import { byHand, setDynamic, setUnit, type Edit } from '../edit.js';
import { fileRule, inLayout, type FileNode, type Files } from '../files.js';
import { inAnyDrill, type Rule } from '../rule.js';
import { LEAST_LOOP_S, timersOf } from '../timers.js';
import { describeDevices, withoutDriver } from './units.js';

const MODE: Edit & { of: 'node' } = { of: 'node', path: ['watchdog', 'mode'], value: 'required' };

export const noWatchdog: Rule = ({ configuration: { hasWatchdog, isStandbyCluster, patroni }, promises, files }) => {
  if (hasWatchdog || isStandbyCluster) return [];
  const unfenced = files?.nodes.filter(({ mayLead, watchdog }) => mayLead && watchdog && !usesWatchdog(watchdog)) ?? [];
  const lacking = unfenced.filter(({ watchdog }) => watchdog?.mode !== 'required');
  // A required device that is missing has a rule of its own.
  if (unfenced.length > 0 && lacking.length === 0) return [];
  const manual = withoutDriver(lacking);
  // The restart in a paused cluster must leave PostgreSQL running.
  const spared = lacking.filter(({ unit }) => unit && !sparesPostgres(unit));
  const isForAll = lacking.length === 0 || lacking.length === files?.nodes.length;
  const unread =
    hasWatchdog === false ? 'no watchdog is set up' : 'the sources do not tell whether there is a watchdog';
  // In synchronous mode it takes a leader that has no standby at that moment.
  const inSync = patroni.synchronousModeStrict
    ? 'stays a primary beside its successor: its reads are stale, and its commits hang'
    : 'can take writes beside its successor, if it has no standby';
  const takes = promises.keepsWrites ? inSync : 'goes on taking writes beside its successor';
  // A device that is passed into a pod would reset the whole node.
  const isOnPods = files?.nodes.some(({ pod }) => pod) === true;
  const state = files && lacking.length > 0 ? describeModes(files, lacking) : unread;
  return [
    {
      about: 'no-watchdog',
      severity: hasWatchdog === false ? 'data-loss' : 'advice',
      text: `${isOnPods ? 'a pod has no watchdog' : state}: without one, a leader whose Patroni hangs ${takes}`,
      isGuess: hasWatchdog === undefined && lacking.length === 0,
      ...(lacking[0]?.watchdog?.device && { cause: inLayout(lacking[0], 'watchdog') }),
      symptoms: [
        { harm: 'split-brain', drills: ['patroni-frozen'] },
        { harm: 'loss', drills: ['patroni-frozen'] },
      ],
      fix: isOnPods
        ? undefined
        : {
            edits:
              manual.length > 0
                ? manual
                : [
                    ...(isForAll ? [MODE] : lacking.map(({ name }) => ({ ...MODE, node: name }))),
                    ...spared.map((node) => setUnit(node, 'KillMode', 'process')),
                  ],
            preconditions: [
              'Each host has a watchdog device that Patroni may write to, also after a boot (modprobe softdog, and chown).',
              'You restart each Patroni while the cluster is paused. A reload instead can leave it without a leader.',
            ],
            cost: 'A host whose Patroni hangs is reset. A node without a working device can no longer lead.',
          },
    },
  ];
};

function describeModes(files: Files, lacking: readonly FileNode[]): string {
  const [off, automatic] = ['off', 'automatic'].map((mode) => {
    const nodes = lacking.filter(({ watchdog }) => watchdog?.mode === mode && (mode === 'off' || !watchdog.device));
    if (nodes.length === files.nodes.length) return 'every node';
    return formatList(nodes.map((node) => withPlace(files, node.label, inLayout(node, 'watchdog'))));
  });
  const inspected = lacking.filter(({ watchdog }) => watchdog?.mode === 'automatic' && watchdog.device);
  return [
    off && `the watchdog is off on ${off}`,
    automatic &&
      `the watchdog of ${automatic} has Patroni's default mode, automatic, which uses a device if the host has one`,
    inspected.length > 0 && `Patroni runs without a watchdog, since ${describeDevices(files, inspected)}`,
  ]
    .filter(Boolean)
    .join('; ');
}

/** A shorter loop closes the gap. A wider margin would too, but resets a host whose DCS is merely slow. */
export const lateWatchdog: Rule = ({ configuration: { patroni, watchdogMarginMs = 0 }, promises }) => {
  if (!promises.fences || promises.fencesKilledPatroni) return [];
  const margin = watchdogMarginMs / 1000;
  const isTiny = margin <= LEAST_LOOP_S;
  return [
    {
      about: 'late-watchdog',
      severity: 'data-loss',
      text: `the watchdog's safety_margin of ${margin} s is not above loop_wait, ${patroni.loopWaitMs / 1000} s: when Patroni is killed, the host can be reset only after another node has taken over`,
      cause: { of: 'node', path: ['watchdog', 'safety_margin'] },
      symptoms: [{ harm: 'split-brain', drills: margin === 0 ? ['patroni-frozen'] : [] }],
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
    },
  ];
};

/** A cycle of the leader can take loop_wait + retry_timeout (Patroni's docs/watchdog.rst). */
export const earlyWatchdog: Rule = fileRule(({ nodes }, { configuration: { patroni } }) => {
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
    about: 'early-watchdog',
    severity: isRefused ? 'no-failover' : 'outage',
    text: `ttl and safety_margin leave the watchdog of ${node.label} ${Math.max(0, timeoutOf(node))} s, less than ${harm}`,
    cause: { of: 'node', node: node.name, path: ['watchdog', 'safety_margin'] },
    logged: /cannot activate its watchdog/,
    rulesOut: isRefused && able.length < 2 ? 'rto' : undefined,
    symptoms: isRefused ? inAnyDrill('no-cluster', 'no-lead') : [{ harm: 'outage', drills: ['dcs-lost'] }],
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
