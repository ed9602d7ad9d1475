import { setDynamic } from '../edit.js';
import { FAILOVER_DRILLS, type Rule } from '../rule.js';

export const asynchronous: Rule = ({ configuration: { patroni, commitsWait }, promises, objectives: { rpoMs } }) => {
  if (promises.keepsWrites) return [];
  const edits = [
    ...(patroni.synchronousMode ? [] : [setDynamic('synchronous_mode', true)]),
    ...(commitsWait === false ? [setDynamic('postgresql.parameters.synchronous_commit', 'on')] : []),
  ];
  const why = patroni.synchronousMode
    ? 'synchronous_commit does not wait for a standby'
    : 'replication is asynchronous';
  // Whoever allows a loss, or leaves synchronous mode off, has chosen this.
  const isUnwanted = rpoMs === 0 || (patroni.synchronousMode && rpoMs === undefined);
  return [
    {
      about: 'asynchronous',
      text: `${why}: a failover loses the writes that no replica has yet`,
      isGuess: !isUnwanted,
      symptoms: [{ harm: 'loss', drills: ['diverged-leader-returns', ...FAILOVER_DRILLS] }],
      rulesOut: rpoMs === 0 ? 'rpo' : undefined,
      fix: {
        edits,
        preconditions: ['A replica streams without lag, and is near enough for every commit to wait for it.'],
        cost: 'Each commit waits for a standby. When that one fails, commits hang until Patroni has named another.',
      },
    },
  ];
};
