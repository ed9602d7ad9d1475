import { parseBoolean } from '../../cluster/components/patroni/values.js';
import { setDynamic } from '../../cluster/source/edit.js';
import { parameterOf, type Files } from '../../deployment/files.js';
import { caveat, requirement, type Fix, type Precondition } from '../../deployment/fix.js';
import { plural } from '../../core/units.js';
import { type Problem, type Subject, fileRule } from '../rule.js';
import { describeSkipping, listCommitEdits } from './skipping-commits.js';
import { countStandbys, STANDBY_NAMES } from './standby-names.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const SYNCHRONOUS_MODE = getProcedure('synchronous-mode');
const STRICT_MODE = getProcedure('strict-on');

/** Patroni ignores synchronous mode in a standby cluster (global_config.py). */
export const asynchronous: Problem = {
  name: 'asynchronous',
  warn: (subject) => {
    const { configuration, promises, objectives, files } = subject;
    const { patroni, commitsWait, isStandbyCluster } = configuration;
    if (promises.keepsWrites || isStandbyCluster) return undefined;
    const isManual = commitsWait !== false && hasStandbyNames(files);
    const waitsForAll = files?.nodes.every((node) => {
      const { needed, eligible } = countStandbys(files, node) ?? {};
      return needed === files.nodes.length - 1 && eligible === needed;
    });
    return {
      title: 'A failover can lose acknowledged writes',
      severity: 'data-loss',
      text: isManual
        ? `commits wait for a standby by ${STANDBY_NAMES}, but synchronous_mode is off: ${waitsForAll ? 'Patroni does not check that the node which it promotes has them' : 'Patroni may promote another, which lacks them'}`
        : describeLoss(subject),
      // Unless the RPO is 0, asynchronous replication is the user's choice.
      isGuess: objectives.rpoMs !== 0 && !patroni.synchronousMode && (!isManual || waitsForAll === true),
      cause: isManual ? { of: 'dynamic', path: ['postgresql', 'parameters', STANDBY_NAMES] } : undefined,
      symptoms: [
        {
          harm: 'loss',
          when: ['divergence', 'leader-gone'],
          ...(objectives.rpoMs !== 0 && { isExpected: false }),
        },
      ],
      rulesOut: objectives.rpoMs === 0 ? 'rpo' : undefined,
      fix: turnOnSynchronousMode(subject),
    };
  },
};

/** The fix after which every commit waits for a standby that Patroni has chosen. */
export function turnOnSynchronousMode({ configuration, files }: Subject): Fix {
  const { patroni, commitsWait, skippingCommits = [] } = configuration;
  // Strict mode has no effect until synchronous mode is on.
  const isStrict = files && parseBoolean(files.dynamic['synchronous_mode_strict']) === true;
  const edits = [
    ...(patroni.synchronousMode ? [] : [setDynamic('synchronous_mode', true)]),
    ...(commitsWait === false ? listCommitEdits(skippingCommits) : []),
  ];
  return {
    edits,
    preconditions: [
      caveat(SYNCHRONOUS_MODE.needs),
      ...(isStrict ? [requireTwoReplicas(files)] : []),
      // A node's own synchronous_commit is in force at its restart, and synchronous_mode only after edit-config.
      ...(hasStandbyNames(files) && commitsWait === false
        ? [requirement(`The standbys in ${STANDBY_NAMES} stream.`)]
        : []),
    ],
    isTrade: true,
    cost: SYNCHRONOUS_MODE.costs,
  };
}

function hasStandbyNames(files: Files | undefined): boolean {
  return files?.nodes.some((node) => parameterOf(files, node, STANDBY_NAMES)) ?? false;
}

/** Where the nodes are known, `strict-two-nodes` keeps strict mode from a cluster with fewer. */
function requireTwoReplicas({ deployment }: Files): Precondition {
  return requirement('Two replicas stream.', !deployment.patroni.assumedCount);
}

function describeLoss({ configuration: { patroni, skippingCommits = [] }, objectives: { rpoMs } }: Subject): string {
  const setting = skippingCommits.length > 0 ? describeSkipping(skippingCommits) : 'synchronous_commit';
  const why = patroni.synchronousMode ? `${setting} does not wait for a standby` : 'replication is asynchronous';
  const bound = rpoMs ? ', however old they are, since maximum_lag_on_failover limits bytes, not seconds' : '';
  return `${why}: a failover loses the writes that no replica has yet${bound}`;
}

export const notStrict = fileRule('not-strict', (files, { configuration, promises, objectives }) => {
  const { patroni, nodes } = configuration;
  const confirming = nodes.filter(({ tags }) => !tags.nosync && !tags.nostream && !tags.replicatefrom);
  if (objectives.rpoMs !== 0 || !promises.keepsWrites || patroni.synchronousModeStrict) return undefined;
  const found = {
    title: 'A leader without a standby commits alone',
    severity: 'data-loss',
    isRefinement: true,
    text: 'synchronous_mode_strict is off, so an RPO of 0 holds for one failure only: a leader without a standby commits alone, and those writes are lost with its disk',
  } as const;
  if (confirming.length < 3) {
    const whyNoFix =
      'With fewer than three nodes that can confirm a commit, strict mode stops writes whenever one is down. Add a node, and then turn it on.';
    return { ...found, whyNoFix };
  }
  return {
    ...found,
    fix: {
      edits: [setDynamic('synchronous_mode_strict', true)],
      preconditions: [requireTwoReplicas(files), caveat(STRICT_MODE.needs)],
      isTrade: true,
      cost: STRICT_MODE.costs,
    },
  };
});

export const syncCount = fileRule('sync-count', ({ deployment }, { configuration: { patroni, nodes } }) => {
  const wanted = Number(deployment.patroni.shared.dynamic['synchronous_node_count'] ?? 1);
  const most = Math.min(nodes.length - 1, nodes.filter(({ tags }) => !tags.nosync).length);
  if (!patroni.synchronousMode || most === 0 || wanted <= most) return undefined;
  return {
    title: 'Commits have fewer copies than configured',
    severity: 'advice',
    text: `synchronous_node_count is ${wanted}, with at most ${plural(most, 'standby')}: Patroni uses only those, so commits have fewer copies than it says, and wait for each standby`,
    fix: {
      edits: [setDynamic('synchronous_node_count', most)],
      preconditions: [requirement('The cluster has no further nodes.', !deployment.patroni.assumedCount)],
      cost: 'Nothing changes now. A node that you add later does not raise the number of copies.',
    },
  };
});
