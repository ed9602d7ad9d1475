import { formatList } from '../../core/words.js';
import { withPlace } from '../../deployment/describe.js';
import { setUnit, type Edit } from '../../cluster/source/edit.js';
import { inLayout, type FileNode, type Files } from '../../deployment/files.js';
import type { Fix } from '../../deployment/fix.js';
import { sparesPostgres, usesWatchdog } from '../../cluster/topology/twin/unit.js';
import { formatBound } from '../../core/units.js';
import type { Found, Problem, Subject } from '../rule.js';
import { turnOnSynchronousMode } from './asynchronous.js';
import { fenceInPods } from './pods.js';
import { describeDevices, isWithoutPassedDevice, withoutDriver } from './units.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const WATCHDOG = getProcedure('watchdog');

/** A leader whose Patroni cannot demote it goes on as a primary beside its successor. */
export const unfencedLeader: Problem = {
  name: 'no-watchdog',
  warn,
};

const IN_CONTAINERS =
  'Do not require a watchdog in a container: without a device no node may lead, and a device from `devices` resets the entire Docker host. ' +
  'Synchronous mode keeps such a leader from acknowledging writes.';

const MODE: Edit & { of: 'node' } = { of: 'node', path: ['watchdog', 'mode'], value: 'required' };

function warn(subject: Subject): Found | undefined {
  const { configuration, promises, files } = subject;
  const { hasWatchdog, isStandbyCluster, patroni } = configuration;
  if (hasWatchdog || isStandbyCluster) return undefined;
  const unfenced = files?.nodes.filter(({ mayLead, watchdog }) => mayLead && watchdog && !usesWatchdog(watchdog)) ?? [];
  const lacking = unfenced.filter(({ watchdog }) => watchdog?.mode !== 'required');
  // A required device that is missing has a rule of its own.
  if (unfenced.length > 0 && lacking.length === 0) return undefined;
  const unread =
    hasWatchdog === false ? 'no watchdog is set up' : 'the sources do not tell whether there is a watchdog';
  // In synchronous mode it takes a leader that has no standby at that moment.
  const inSync = patroni.synchronousModeStrict
    ? 'stays a primary beside its successor: its reads are stale, and its commits hang'
    : 'can take writes beside its successor, if it has no standby';
  const takes = promises.keepsWrites ? inSync : 'goes on taking writes beside its successor';
  const inPods = files?.nodes.some(({ pod }) => pod) ? fenceInPods(files, patroni.ttlMs) : undefined;
  const until =
    inPods?.afterMs === undefined
      ? ''
      : `, until the liveness probe has ended it, within ${formatBound(inPods.afterMs)}`;
  const isInContainers =
    lacking.some(isWithoutPassedDevice) || files?.deployment.patroni.instances.some(({ launch }) => launch.compose);
  const state = files && lacking.length > 0 ? describeModes(files, lacking) : unread;
  const splits = promises.fences === undefined ? undefined : !promises.fences && promises.failsOver;
  return {
    title: 'A hung leader can stay a primary beside its successor',
    severity: promises.fences === false ? 'data-loss' : 'advice',
    text: `${inPods ? 'a pod has no watchdog' : state}: without one, a leader whose Patroni hangs ${takes}${until}`,
    isGuess: hasWatchdog === undefined && lacking.length === 0,
    ...(lacking[0]?.watchdog?.device && { cause: inLayout(lacking[0], 'watchdog') }),
    symptoms: [
      { harm: 'split-brain', when: ['patroni-hangs'], isExpected: splits },
      // Only sessions that stay with the old leader lose more than any failover does.
      {
        harm: 'loss',
        when: ['patroni-hangs'],
        ...((splits === false || promises.sessionHangMs === 0) && { isExpected: false }),
      },
    ],
    // A probe only shortens the time in which two primaries take writes.
    ...((inPods && splits ? { fix: turnOnSynchronousMode(subject) } : inPods?.remedy) ??
      (isInContainers
        ? { whyNoFix: IN_CONTAINERS }
        : {
            fix: requireWatchdog(lacking, lacking.length === 0 || lacking.length === files?.nodes.length),
          })),
  };
}

function requireWatchdog(lacking: readonly FileNode[], isForAll: boolean): Fix {
  const manual = withoutDriver(lacking);
  const modes = isForAll ? [MODE] : lacking.map(({ name }) => ({ ...MODE, node: name }));
  // The restart in a paused cluster must leave PostgreSQL running.
  const spared = lacking.filter(({ unit }) => unit && !sparesPostgres(unit));
  return {
    edits: manual.length > 0 ? manual : [...modes, ...spared.map((node) => setUnit(node, 'KillMode', 'process'))],
    preconditions: [{ text: WATCHDOG.needs, state: 'checked-by-steps' }],
    isTrade: true,
    cost: WATCHDOG.costs,
  };
}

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
