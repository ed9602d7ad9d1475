import { listOf, valueAt } from '../../cluster/components/patroni/node-config.js';
import { parseBoolean } from '../../cluster/components/patroni/values.js';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { formatList } from '../../core/words.js';
import { formatNodes } from '../../deployment/describe.js';
import { byHand, setByHand, setDynamic, type Edit } from '../../cluster/source/edit.js';
import { parameterOf, usesSlots, type Files } from '../../deployment/files.js';
import { caveat, requirement } from '../../deployment/fix.js';
import { hasLogicalWal, logicalSlotsOf, type LogicalSlot } from '../../deployment/programs/patroni/logical-slots.js';
import type { Subject } from '../rule.js';
import { beforeTakeover, chainOf, upstreamOf, walkRule, type Member, type Situation } from '../walk.js';

/** Why a replica has no copy of a slot. */
interface Obstacle {
  why: string;
  edit: Edit;
}

/** A replica that is about to take over, and the cluster under the old leader. */
interface Successor {
  node: Member;
  earlier: Situation;
  files: Files;
  subject: Subject;
}

const DEFAULT_MAX_SLOTS = 10;
const LIST_IT = byHand('list each logical slot below `slots`, with its exact name, `database` and `plugin`');

function keepApplying(obstacles: readonly [applies: boolean, why: string, edit: Edit][]): Obstacle[] {
  return obstacles.flatMap(([applies, why, edit]) => (applies ? { why, edit } : []));
}

/** Sources: dcs/__init__.py, _get_permanent_slots. Patroni turns hot_standby_feedback on by itself for these. */
function againstPermanent({ node, earlier, files, subject }: Successor): Obstacle[] {
  const needed = files.nodes.length - 1 + logicalSlotsOf(files.deployment.patroni).length;
  const most = Number(files.deployment.patroni.shared.parameters['max_replication_slots'] ?? DEFAULT_MAX_SLOTS);
  return keepApplying([
    [
      !hasLogicalWal(files.deployment.patroni),
      'wal_level is not logical, so Patroni cannot create such a slot',
      setByHand(
        { 'postgresql.parameters.wal_level': 'logical' },
        'in the dynamic configuration, and restart each PostgreSQL',
      ),
    ],
    [!usesSlots(files), 'with use_slots off, Patroni ignores `slots`', setDynamic('postgresql.use_slots', true)],
    [
      !isSince(subject.configuration.version, '2.1'),
      'before 2.1, Patroni recreates it after the promotion',
      byHand('upgrade Patroni to 2.1 or later'),
    ],
    [
      most < needed,
      `max_replication_slots is ${most}, and the members and logical slots need ${needed}`,
      setDynamic('postgresql.parameters.max_replication_slots', 2 * needed),
    ],
    [
      chainOf(node, earlier).some((one) => one !== earlier.leader && one.tags.nostream),
      'Patroni copies no logical slot to a nostream node, or to one behind it',
      byHand('tag each nostream node, and each that replicates from one, `nofailover`, and reload Patroni'),
    ],
  ]);
}

/** Sources: PostgreSQL's slotsync.c, ValidateSlotSyncParams, and Patroni's release notes of 4.0 and 4.1. */
function againstFailover({ isIgnored }: LogicalSlot, { node, earlier, files, subject }: Successor): Obstacle[] {
  const { version, software } = subject.configuration;
  const isOff = (name: string): boolean => parseBoolean(parameterOf(files, node, name)) !== true;
  const turnOn = (name: string): Edit => setDynamic(`postgresql.parameters.${name}`, 'on');
  const hasPermanent = logicalSlotsOf(files.deployment.patroni).some(({ kind }) => kind === 'permanent');
  return keepApplying([
    [isOff('sync_replication_slots'), 'sync_replication_slots is off', turnOn('sync_replication_slots')],
    [
      !usesSlots(files),
      'with use_slots off, a replica has no primary_slot_name, which sync_replication_slots needs',
      setDynamic('postgresql.use_slots', true),
    ],
    [
      isOff('hot_standby_feedback') && !hasPermanent,
      'sync_replication_slots copies nothing without hot_standby_feedback',
      turnOn('hot_standby_feedback'),
    ],
    [!isSince(version, '4.0'), 'before 4.0, Patroni writes no dbname into primary_conninfo', LIST_IT],
    [
      !isIgnored && software?.releases.patroni?.[0] !== undefined && !isSince(version, '4.1'),
      'before 4.1, Patroni drops a failover slot that is not in `ignore_slots`',
      byHand('list each failover slot in `ignore_slots`'),
    ],
    [
      upstreamOf(node, earlier) !== earlier.leader,
      'PostgreSQL copies slots only to a replica that streams from the leader itself',
      LIST_IT,
    ],
  ]);
}

function findObstacles(slot: LogicalSlot, successor: Successor): Obstacle[] {
  if (slot.kind === 'permanent') return againstPermanent(successor);
  const all = slot.kind === 'failover' ? againstFailover(slot, successor) : [explainUnlisted(slot)];
  const unlisted = all.find(({ edit }) => edit === LIST_IT);
  // Once the slot is listed, it needs what every permanent slot needs.
  return unlisted ? [unlisted, ...againstPermanent(successor)] : all;
}

function explainUnlisted(slot: LogicalSlot): Obstacle {
  if (slot.isIgnored)
    return { why: '`ignore_slots` keeps Patroni from dropping a slot, but nothing copies it', edit: LIST_IT };
  if (slot.exists) return { why: 'it exists on the primary, and `slots` does not list it', edit: LIST_IT };
  const why =
    slot.name === ''
      ? 'a plugin for logical decoding is preloaded, and `slots` lists no logical slot'
      : 'an entry of `slots` needs `database`, `plugin`, and a name of lower-case letters, digits and underscores';
  return { why, edit: LIST_IT };
}

/** A standby cluster has no logical slots of Patroni's. */
export const lostSlots = walkRule<Obstacle & { slot: LogicalSlot }>('lost-logical-slot', {
  breaksIn: (situation, files, subject) => {
    const earlier = beforeTakeover(situation, subject);
    if (!earlier || subject.configuration.isStandbyCluster) return [];
    return logicalSlotsOf(files.deployment.patroni).flatMap((slot) => {
      const obstacles = findObstacles(slot, { node: situation.leader, earlier, files, subject });
      return obstacles.map((obstacle) => ({ ...obstacle, slot }));
    });
  },
  warn: (breaks, files) => {
    const names = new Set(breaks.map(({ slot }) => slot.name));
    const which = names.has('')
      ? 'logical slots'
      : `the logical slot${names.size > 1 ? 's' : ''} ${formatList([...names])}`;
    return {
      title: 'A failover loses a logical slot',
      severity: 'data-loss',
      text: `a failover to ${formatNodes(breaks.map(({ leader }) => leader)).replace(/ and (?=\S+$)/, ' or ')} loses ${which}, so the consumer misses changes: ${[...new Set(breaks.map(({ why }) => why))].join('; ')}`,
      cause: breaks[0].slot.setting,
      symptoms: [{ harm: 'failed-check', when: ['consumer-moves'], check: 'subscriber' }],
      fix: {
        edits: [...new Map(breaks.map(({ edit }) => [JSON.stringify(edit), edit])).values()],
        preconditions: [
          requirement(
            'Each slot in `pg_replication_slots` on the leader is below `slots` or `ignore_slots`, with its own database and plugin: Patroni drops the others.',
            usesSlots(files),
          ),
          caveat('The disk of pg_wal on every node has room for what a stalled consumer holds back.'),
        ],
        cost: 'Patroni restarts each replica once to copy a permanent slot. Replicas hold back vacuum on the leader. After a failover, a consumer can get some changes twice.',
      },
    };
  },
});

const WAITS_FOR = ['postgresql', 'parameters', 'synchronized_standby_slots'];

/** The list stays when the roles change, and a leader has no active slot of its own name. */
export const stalledSlots = walkRule('stalled-logical-slot', {
  breaksIn: ({ leader, dead }, files) =>
    !dead && listOf(parameterOf(files, leader, 'synchronized_standby_slots')).includes(leader.name) ? [{}] : [],
  warn: (breaks) => {
    const [{ leader }] = breaks;
    return {
      title: 'A logical slot does not advance under some leaders',
      severity: 'outage',
      text: `on ${formatNodes(breaks.map((one) => one.leader))}, synchronized_standby_slots names the node's own slot: while such a node is the leader, the consumer of a failover slot gets no change, and WAL piles up`,
      cause: valueAt(leader.written, WAITS_FOR)
        ? { of: 'node', node: leader.name, path: WAITS_FOR }
        : { of: 'dynamic', path: WAITS_FOR },
      symptoms: [{ harm: 'failed-check', when: ['consumer-moves'], check: 'subscriber' }],
      fix: {
        edits: [
          byHand(
            "set `synchronized_standby_slots` in each node's own file to the other nodes' slots, and reload Patroni",
          ),
        ],
        preconditions: [requirement('No callback of yours sets it after a promotion.')],
        cost: 'A consumer still waits whenever one of those nodes is down, as the old leader is after a failover.',
      },
    };
  },
});
