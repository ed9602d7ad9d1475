import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { scalarText } from '../../cluster/components/patroni/values.js';
import { isSince } from '../../cluster/components/patroni/versions.js';
import { formatList } from '../../core/words.js';
import { formatNodes } from '../../deployment/describe.js';
import { byHand } from '../../cluster/source/edit.js';
import { hasRestoreCommand, usesSlots } from '../../deployment/files.js';
import { requirement, type Fix } from '../../deployment/fix.js';
import { inAnyDrill, LASTING_OUTAGE, STAYS_OUT, type Found } from '../rule.js';
import { before, chainOf, standbysOf, upstreamOf, walkRule, type Member, type Situation } from '../walk.js';

/** Whether each replica can follow someone. The tag names a node, and stays when the roles change. */

interface Tagged {
  node: Member;
}

const CANNOT_FOLLOW = [...inAnyDrill('no-cluster', 'no-lead'), ...STAYS_OUT, LASTING_OUTAGE];

/** Only the user knows which of the tags are there to spare a slow link. */
function removeTags(tagged: readonly [Tagged, ...Tagged[]]): Pick<Found, 'cause'> & { fix: Fix } {
  const nodes = formatNodes(tagged.map(({ node }) => node));
  return {
    cause: { of: 'node', node: tagged[0].node.name, path: ['tags', 'replicatefrom'] },
    fix: {
      edits: [byHand(`remove the tag \`replicatefrom\` from ${nodes}, and reload Patroni`)],
      preconditions: [
        requirement(
          `Every node that can become the leader admits ${nodes} for replication, and has the bandwidth for it.`,
        ),
      ],
      cost: 'Each replica without the tag streams from the leader.',
    },
  };
}

function isInCircle(replica: Member, situation: Situation): boolean {
  const last = chainOf(replica, situation).at(-1);
  return last !== undefined && last !== situation.leader && upstreamOf(last, situation) === replica;
}

function cascading(situation: Situation): Member[] {
  return situation.replicas.filter((one) => (upstreamOf(one, situation) ?? situation.leader) !== situation.leader);
}

const circle = walkRule<Tagged>('replicatefrom-circle', {
  breaksIn: (situation) => situation.replicas.filter((one) => isInCircle(one, situation)).map((node) => ({ node })),
  warn: (breaks) => {
    const isAlone = breaks.some(
      (one) => !one.dead && !one.replicas.some((node) => node.mayLead && chainOf(node, one).includes(one.leader)),
    );
    const leaders = formatNodes(breaks.map(({ leader }) => leader));
    return {
      title: 'Replicas follow each other in a loop',
      severity: isAlone ? 'no-failover' : 'outage',
      text: `the tags replicatefrom of ${formatNodes(breaks.map(({ node }) => node))} form a loop: under ${leaders} as the leader they follow each other, and get no WAL${isAlone ? ', so no current replica can confirm a commit or take over' : ''}`,
      symptoms: CANNOT_FOLLOW,
      rulesOut: isAlone ? 'rto' : undefined,
      ...removeTags(breaks),
    };
  },
});

/** In synchronous mode only a standby is promoted. */
const noStandby = walkRule<Tagged>('replicatefrom-no-successor', {
  breaksIn: (situation, _files, { configuration: { patroni } }) => {
    if (!patroni.synchronousMode || situation.dead || standbysOf(situation).some(({ mayLead }) => mayLead)) return [];
    return cascading(situation)
      .filter((one) => one.mayLead && !one.tags.nosync && !isInCircle(one, situation))
      .map((node) => ({ node }));
  },
  warn: (breaks) => ({
    title: 'replicatefrom leaves no replica that may take over',
    severity: 'no-failover',
    text: `under ${formatNodes(breaks.map(({ leader }) => leader))} as the leader, replicatefrom keeps ${formatNodes(breaks.map(({ node }) => node))} from being a synchronous standby, and no other replica may take over`,
    symptoms: CANNOT_FOLLOW,
    rulesOut: 'rto',
    ...removeTags(breaks),
  }),
});

/** A replica leaves a dead upstream only when its member key has expired. An RPO calls for synchronous mode. */
const oneStandby = walkRule<Tagged>('replicatefrom-one-standby', {
  breaksIn: (situation, _files, { configuration: { patroni, isStandbyCluster }, objectives }) => {
    if (!situation.dead || isStandbyCluster || (!patroni.synchronousMode && objectives.rpoMs === undefined)) return [];
    const earlier = before(situation);
    const [only, second] = standbysOf(earlier);
    if (only !== situation.dead || second) return [];
    return standbysOf(situation).map((node) => ({ node }));
  },
  warn: (breaks, _files, { configuration: { patroni } }) => {
    const [{ leader, node, dead = node }] = breaks;
    const isStrict = patroni.synchronousModeStrict;
    const harm = isStrict
      ? 'no commit returns for up to ttl'
      : 'strict mode would stop commits for up to ttl, so the audit does not turn it on';
    return {
      title: 'Other replicas depend on the only standby',
      severity: isStrict ? 'outage' : 'advice',
      isRefinement: true,
      text: `while ${leader.label} is the leader, replicatefrom has ${node.label} stream from ${dead.label}, where it cannot be a synchronous standby: if ${dead.label} dies, ${harm}`,
      symptoms: isStrict ? [{ harm: 'outage', when: ['standby-gone'] }] : [],
      ...removeTags(breaks),
    };
  },
});

/** Before 4.0 the leader keeps no slot for such a node. Since 4.0.6, `_should_cascade` of sync.py recurses forever. */
const namesItself = walkRule<Tagged>('replicatefrom-itself', {
  breaksIn: ({ replicas }) =>
    replicas.filter(({ name, tags }) => tags.replicatefrom === name).map((node) => ({ node })),
  warn: (breaks, files, { configuration: { patroni, version } }) => {
    const recurses =
      patroni.synchronousMode && isSince(version, '4.0.6') && breaks.some(({ node }) => !node.tags.nosync);
    const harm =
      (recurses && 'while such a node is a replica, the leader fails to choose a synchronous standby') ||
      (usesSlots(files) && !isSince(version, '4.0') && 'the leader keeps no slot for such a node, so it cannot stream');
    return {
      title: 'replicatefrom names the node itself',
      severity: harm ? 'no-failover' : 'advice',
      text: `on ${formatNodes(breaks.map(({ node }) => node))}, replicatefrom names the node itself: ${harm || 'it follows the leader all the same'}`,
      symptoms: harm ? CANNOT_FOLLOW : [],
      ...removeTags(breaks),
    };
  },
});

const writtenTag = ({ written }: Member): string => scalarText(valueAt(written, ['tags', 'replicatefrom']));

/** The import leaves out a tag that names no member. A node without a file may have any name. */
const namesNoMember = walkRule<Tagged>('replicatefrom-no-member', {
  breaksIn: ({ replicas }, { nodes }) =>
    replicas
      .filter((one) => writtenTag(one) !== '' && !one.tags.replicatefrom && nodes.every(({ written }) => written))
      .map((node) => ({ node })),
  warn: (breaks) => ({
    title: 'replicatefrom names no member',
    severity: 'advice',
    text: `on ${formatNodes(breaks.map(({ node }) => node))}, replicatefrom is ${formatList(breaks.map(({ node }) => writtenTag(node)))}, which is the name of no member in your files: such a node follows the leader`,
    ...removeTags(breaks),
  }),
});

/** A nostream node has only the archive. A standby cluster's restore_command may stand elsewhere. */
export const nostreamWithoutArchive = walkRule<Tagged & { source: Member }>('nostream-without-archive', {
  breaksIn: (situation, files, { configuration }) => {
    if (situation.dead || configuration.isStandbyCluster || Object.keys(files.dynamic).length === 0) return [];
    const isDry = (one: Member): boolean =>
      one !== situation.leader && one.tags.nostream && one.written !== undefined && !hasRestoreCommand(files, one);
    return situation.replicas.flatMap((node) =>
      chainOf(node, situation)
        .filter(isDry)
        .map((source) => ({ node, source })),
    );
  },
  warn: (breaks) => {
    const isAlone = breaks.some(({ leader, replicas }) =>
      replicas.every((node) => !node.mayLead || breaks.some((one) => one.leader === leader && one.node === node)),
    );
    const sources = formatNodes(breaks.map(({ source }) => source));
    return {
      title: 'A nostream node gets no WAL',
      severity: isAlone ? 'no-failover' : 'outage',
      text: `on ${sources}, the tag nostream is set without a restore_command: no WAL reaches ${formatNodes(breaks.map(({ node }) => node))}${isAlone ? ', so no current replica can take over' : ''}`,
      rulesOut: isAlone ? 'rto' : undefined,
      cause: { of: 'node', node: breaks[0].source.name, path: ['tags', 'nostream'] },
      symptoms: isAlone ? CANNOT_FOLLOW : [...inAnyDrill('no-cluster', 'no-lead'), ...STAYS_OUT],
      fix: {
        edits: [byHand(`give ${sources} a \`restore_command\` or remove the tag, and reload Patroni`)],
        preconditions: [
          requirement('No postgresql.conf has that command, and no program of yours copies WAL into pg_wal.'),
        ],
        cost: 'A node that has missed WAL which is gone needs a new copy of all data.',
      },
    };
  },
});

export const REPLICATEFROM_RULES = [circle, noStandby, namesItself, oneStandby, namesNoMember];
