import { expandProcedures } from '../../procedures/expand.js';
import { UNFREEZING_FILTER } from '../haproxy/freezing.js';
import { hasChange, type KnownBug } from './bug.js';

type Exposure = NonNullable<KnownBug['exposedBy']>;

const ETCD: Exposure = { text: 'etcd3', holds: ({ usesEtcd }) => usesEtcd };
/** etcd takes 7 s to answer, and Patroni gives each of three members a third of retry_timeout. */
const PATIENT_ETCD: Exposure = {
  text: 'etcd3 and a retry_timeout of 21 s or more',
  holds: ({ usesEtcd, patroni }) => patroni.retryTimeoutMs >= 21_000 && usesEtcd,
};
const FAILSAFE_ON_ETCD: Exposure = {
  text: 'failsafe_mode on etcd',
  holds: ({ usesEtcd, usesEtcdApi2, patroni }) => patroni.failsafeMode && (usesEtcdApi2 || usesEtcd),
};
/** These releases want a login also for the list of members, and for the renewal of a lease. */
const STRICT_ETCD = ['3.4.42', '3.5.28', '3.6.9'];
const ETCD_LOGIN: Exposure = {
  text: `a login at etcd ${STRICT_ETCD.join(', ')} or later`,
  holds: ({ logsInToEtcd = false, releases: { etcd = [undefined] } }) =>
    logsInToEtcd && etcd.some((release) => release === undefined || hasChange(release, STRICT_ETCD)),
};
const DOTTED: Exposure = { text: 'parameters such as myapp.tenant', holds: (setup) => setup.hasDottedSettings };
const SYNCHRONOUS: Exposure = { text: 'synchronous_mode', holds: ({ patroni }) => patroni.synchronousMode };
const STRICT: Exposure = {
  text: 'synchronous_mode_strict',
  holds: ({ patroni }) => patroni.synchronousMode && patroni.synchronousModeStrict,
};
const SEVERAL_STANDBYS: Exposure = {
  text: 'a synchronous_node_count above 1',
  holds: ({ patroni, synchronousNodeCount: count }) =>
    patroni.synchronousMode && !patroni.quorumCommit && (count === undefined ? undefined : count > 1),
};
/** Without a repair the replica stays out on any release. Where that setting is unknown, the bug's sign shows it. */
const TWO_REPLICAS: Exposure = {
  text: 'two or more replicas',
  holds: ({ databaseNodes: count, repairsDiverged = true }) =>
    repairsDiverged && (count === undefined ? undefined : count > 2),
};
const BASE_BACKUP = /^(operation reinit|wipe) on (leader|replica)/;

/** For a bug whose beginning is not known: `oldest` is the first release that is known to have it. */
function seenSince(oldest: string, ...fixedIn: string[]): KnownBug['releases'] {
  return { since: [oldest], fixedIn, unestablished: [['0', oldest]] };
}

/** How its releases were found: docs/reference/findings.md#frozen-connections. */
export const FROZEN_CONNECTIONS: KnownBug = {
  id: 'haproxy-frozen-connections',
  program: 'haproxy',
  effect: 'a client that is connecting when its server is marked down may never get an answer',
  releases: {
    since: ['2.8.0'],
    fixedIn: ['3.2.0'],
    unestablished: [
      ['0', '2.6.12'],
      ['2.6.13', '2.8.0'],
      ['2.8.17', '3.0.0'],
      ['3.0.13', '3.1.0'],
      ['3.1.1', '3.2.0'],
    ],
  },
  exposedBy: {
    text: 'on-marked-down shutdown-sessions',
    holds: ({ freezingPorts }) => freezingPorts && freezingPorts.length > 0,
  },
  upstream: ['51611a5b7', '6365eb85e'],
  workaround:
    `Until then, give clients a connect timeout, or add \`filter ${UNFREEZING_FILTER}\` to each section with ` +
    'servers.',
  record: { presentIn: 'trixie', absentIn: 'forky', fails: ['clients'] },
  fails: [],
  faults: [],
};

/** The known failover bugs. A release in `fixedIn` is the first tag of its branch that contains the fix. */
export const KNOWN_BUGS: readonly KnownBug[] = [
  FROZEN_CONNECTIONS,
  {
    id: 'crash-after-base-backup',
    program: 'patroni',
    effect: 'a replica that dies right after its base backup never streams again, and serves old rows',
    releases: seenSince('3.0.2', '3.3.10', '4.0.9', '4.1.3'),
    upstream: [3576, 3577],
    workaround: expandProcedures(
      'The fix needs PostgreSQL 15 or later. If a replica died right after its base backup and is stuck since, {do:reinit}.',
    ),
    command: 'explore --suite bookworm --for 60min --seed 2',
    fails: ['convergence', 'rejoin', 'stale-reads'],
    faults: [BASE_BACKUP],
    sign: 'died-after-base-backup',
  },
  {
    id: 'dotted-setting-lost',
    program: 'patroni',
    effect: 'a replica loses them after a restart of Patroni',
    releases: { since: ['3.1.2'], fixedIn: [] },
    exposedBy: DOTTED,
    upstream: [2876],
    record: { presentIn: 'trixie', absentIn: 'bookworm' },
    fails: ['convergence'],
    faults: [/^process patroni (?!stop)/],
    sign: 'dotted-setting-lost',
    workaround: expandProcedures('{Do:keep-custom-parameters}.'),
  },
  {
    id: 'duplicate-leader-name',
    program: 'patroni',
    effect: "a second node with the leader's name can join, and can become the leader",
    releases: seenSince('2.0.2', '3.0.4'),
    upstream: [1804, 2724],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['answers', 'leader', 'lost-writes'],
    faults: [/^duplicate on leader/],
    sign: 'second-node-let-in',
  },
  {
    id: 'etcd-leader-freeze',
    program: 'patroni',
    effect: "the leader can demote itself when etcd's leader stalls for seconds",
    releases: seenSince('3.3.0', '3.3.10', '4.0.9', '4.1.3'),
    exposedBy: ETCD,
    upstream: [3407, 3595],
    record: { presentIn: 'trixie', absentIn: 'forky' },
    fails: ['write-outage', 'timeline', 'leader'],
    faults: [/ on etcd/],
    sign: 'demoted-with-majority',
    demotesAfter: /not a primary lessor/,
  },
  {
    id: 'etcd-login-required',
    program: 'patroni',
    effect: "no node can list etcd's members or renew its lease, so none stays the leader",
    releases: { since: ['2.0.0'], fixedIn: ['3.3.9', '4.0.8', '4.1.1'] },
    exposedBy: ETCD_LOGIN,
    upstream: [3573, 3580],
    fails: [],
    faults: [],
    workaround: 'Until then, do not upgrade etcd to such a release.',
  },
  {
    id: 'etcd-member-isolated',
    program: 'patroni',
    effect: 'the leader can demote itself when one member of etcd loses the others',
    releases: seenSince('3.0.2', '3.3.7', '4.0.6'),
    exposedBy: PATIENT_ETCD,
    upstream: [3335, 3338],
    record: { presentIn: 'bookworm', absentIn: 'forky' },
    fails: ['write-outage', 'timeline', 'leader'],
    faults: [/^partition on etcd/],
    sign: 'demoted-with-majority',
  },
  {
    id: 'etcd-rebuilt-lower-term',
    program: 'patroni',
    effect: 'no node becomes the leader after etcd was rebuilt with the same token',
    releases: { since: ['3.3.7', '4.0.6'], fixedIn: [] },
    exposedBy: ETCD,
    upstream: [3318],
    record: { presentIn: 'trixie', absentIn: 'bookworm' },
    fails: ['write-outage', 'convergence'],
    faults: [/^wipe on etcd/],
    sign: 'no-leader-in-new-etcd',
    workaround: expandProcedures('If Patroni rejects a rebuilt etcd, {do:restart-patroni}.'),
  },
  {
    id: 'failsafe-not-triggered',
    program: 'patroni',
    effect: 'an outage of etcd does not always start failsafe mode, and the leader then demotes itself',
    releases: { since: ['3.0.0'], fixedIn: ['3.3.8', '4.0.7'] },
    exposedBy: FAILSAFE_ON_ETCD,
    isMilderThanWithout: true,
    upstream: [3403, 3404],
    fails: [],
    faults: [],
  },
  {
    id: 'killed-replica-ahead',
    program: 'patroni',
    effect: 'a replica that crashes with more WAL than the next leader is never rewound, and serves old rows',
    releases: seenSince('3.3.0', '3.3.9', '4.0.8', '4.1.1'),
    exposedBy: TWO_REPLICAS,
    isMilderThanWithout: true,
    upstream: [3457],
    record: { presentIn: 'trixie', absentIn: 'forky' },
    fails: ['convergence', 'rejoin', 'stale-reads'],
    faults: [/ on replica/],
    sign: 'rewind-ruled-out-early',
    isSignProof: true,
    workaround: expandProcedures('Until then, if a crashed replica stays on the old timeline, {do:reinit}.'),
  },
  {
    id: 'postmaster-kill-timeline',
    program: 'patroni',
    effect: 'a crashed primary is started as a standby and promoted, which takes longer',
    // 3.1.0 extends the fix to a primary that crashes during its crash recovery (patroni#2763).
    releases: seenSince('2.0.2', '3.0.4'),
    upstream: [1733, 2726, 2763],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['timeline'],
    faults: [/^process postmaster kill on leader/],
    sign: 'promoted-in-place',
  },
  {
    id: 'reinit-stopped',
    program: 'patroni',
    effect: 'a replica that is stopped during its base backup never comes back',
    releases: seenSince('2.0.2', '3.3.6', '4.0.5'),
    upstream: [3224, 3232],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['convergence', 'rejoin'],
    faults: [BASE_BACKUP, /^(stop|restart|process patroni terminate) on replica/],
    sign: 'data-unusable',
  },
  {
    id: 'returning-zone',
    program: 'patroni',
    effect: 'a new leader can demote itself when a member of etcd returns with old data',
    releases: seenSince('3.0.2', '3.3.7', '4.0.6'),
    exposedBy: ETCD,
    upstream: [3314, 3318],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['timeline'],
    faults: [/^partition on etcd/, / on leader/],
    sign: 'demoted-with-majority',
  },
  {
    id: 'stale-primary-leads-again',
    program: 'patroni',
    effect: 'a primary that was frozen during two failovers becomes the leader again, and writes are lost',
    releases: seenSince('2.0.2', '3.1.0'),
    upstream: [2779, 2787],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['lost-writes', 'stale-writes'],
    faults: [/^pause on leader/, /^kill/],
    sign: 'old-leader-took-key-back',
    workaround: expandProcedures(
      'The fix has a gap. If a leader was frozen for longer than ttl, do not resume it. {Do:power-off-leader}.',
    ),
  },
  {
    id: 'strict-leader-kill',
    program: 'patroni',
    effect: 'writes may never resume after a failover',
    releases: { since: ['3.0.0'], fixedIn: ['3.0.4'] },
    exposedBy: STRICT,
    upstream: [2738, 2741],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['write-outage', 'convergence'],
    faults: [/^(kill|stop|pause|partition) on leader/],
    sign: 'no-write-after-failover',
  },
  {
    id: 'switchover-frozen-replica',
    program: 'patroni',
    effect: 'one frozen replica makes a switchover last a minute',
    releases: seenSince('2.0.2', '2.1.2'),
    upstream: [2067],
    record: { presentIn: 'bullseye', absentIn: 'trixie' },
    fails: ['write-outage'],
    faults: [/^(pause|partition) on replica/, /^(operation switchover|stop) on leader/],
    sign: 'shutdown-held',
  },
  {
    id: 'sync-patroni-restart',
    program: 'patroni',
    effect: "a restart of the leader's Patroni can make replication asynchronous",
    releases: seenSince('2.0.2', '3.1.2'),
    exposedBy: SYNCHRONOUS,
    isMilderThanWithout: true,
    upstream: [2876, 2877],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['lost-writes', 'stale-writes'],
    faults: [/^process patroni (kill|keep-down) on leader/],
    sign: 'failover',
  },
  {
    id: 'sync-standby-behind',
    program: 'patroni',
    effect: 'a standby counts as synchronous before it has caught up, so a failover can lose writes',
    releases: seenSince('2.0.2', '3.0.0'),
    exposedBy: SYNCHRONOUS,
    isMilderThanWithout: true,
    upstream: [2524],
    record: { presentIn: 'bullseye', absentIn: 'trixie' },
    fails: ['lost-writes'],
    faults: [/^(bandwidth|latency|packet-loss) on replica/],
    sign: 'failover',
  },
  {
    id: 'sync-standby-flaps',
    program: 'patroni',
    effect: 'commits wait for a standby that came back only for a moment',
    releases: seenSince('3.0.2', '3.3.7', '4.0.6'),
    exposedBy: SEVERAL_STANDBYS,
    upstream: [3468, 3369, 3370],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['write-outage'],
    faults: [/^(kill|stop) on replica/],
    sign: 'node-left-twice',
  },
  {
    id: 'thawed-leader-takes-key-back',
    program: 'patroni',
    effect: "a Patroni that was frozen can take the leader key back, and the new leader's writes are lost",
    releases: seenSince('3.0.2', '3.0.3'),
    exposedBy: ETCD,
    upstream: [2779, 2689, 2693],
    record: { presentIn: 'bookworm', absentIn: 'trixie' },
    fails: ['leader', 'lost-writes', 'timeline', 'routed-split-brain'],
    faults: [/^(process patroni stop|pause) on leader/],
    sign: 'old-leader-took-key-back',
  },
];
