import { valueAt } from '../../cluster/components/patroni/node-config.js';
import { formatList } from '../../core/words.js';
import { formatNodes } from '../../deployment/describe.js';
import { byHand, setDynamic, switchTag } from '../../cluster/source/edit.js';
import { findSettings, applyDelayOf } from '../../deployment/files.js';
import { caveat, requirement, type Fix } from '../../deployment/fix.js';
import { formatBytes } from '../../core/units.js';
import { inAnyDrill, fileRule } from '../rule.js';

/** Patroni's race counts the WAL that a node has received, not what it has replayed (ha.py, _is_healthiest_node). */
export const delayedCandidate = fileRule('delayed-candidate', (files, { configuration: { patroni } }) => {
  const candidates = files.nodes.filter(({ mayLead }) => mayLead);
  const delayed = candidates.filter(({ name }) => applyDelayOf(files, name));
  if (!delayed[0]) return undefined;
  const tags = patroni.synchronousMode ? (['nofailover', 'nosync'] as const) : (['nofailover'] as const);
  const keepOut: Fix = {
    edits: delayed.flatMap(({ name }) => tags.map((tag) => switchTag(findSettings(files, name).tags, name, tag, true))),
    preconditions: [requirement('The delay is wanted, and a node without it is the leader now.')],
    isTrade: true,
    cost: 'Fewer nodes can take over.',
  };
  const removeDelay: Fix = {
    edits: [
      byHand(
        `remove recovery_min_apply_delay from at least two nodes that can become the leader, tag the others ${formatList(tags)}, and reload Patroni`,
      ),
    ],
    preconditions: [requirement('You do not need their delayed state to undo a recent mistake.')],
    cost: 'They replay all their WAL at once, and are delayed copies no longer.',
  };
  const path = ['postgresql', 'recovery_conf', 'recovery_min_apply_delay'];
  const who =
    delayed.length === candidates.length
      ? 'every node that can become the leader'
      : `${formatNodes(delayed)} can become the leader, but`;
  return {
    title: 'A delayed replica may become the leader',
    severity: 'outage',
    text: `${who} replays WAL ${formatList(delayed.map(({ name }) => applyDelayOf(files, name) ?? ''))} late: Patroni does not count that as lag, and a promotion has to replay it all first`,
    cause: valueAt(delayed[0].written, path) ? { of: 'node', node: delayed[0].name, path } : { of: 'dynamic', path },
    symptoms: inAnyDrill('stuck', 'no-lead', 'stale-reads'),
    fix: candidates.length - delayed.length >= 2 ? keepOut : removeDelay,
  };
});

const DEFAULT_LAG_BYTES = 1024 ** 2;
/** A few pages of WAL, and a thousand times the default. */
const USUAL_LAG = { leastBytes: 64 * 1024, mostBytes: 1024 ** 3 };

export const failoverLag = fileRule('failover-lag', (_files, { configuration: { patroni }, promises }) => {
  const bytes = patroni.maximumLagOnFailoverBytes;
  const isTiny = bytes < USUAL_LAG.leastBytes;
  if (!isTiny && (bytes < USUAL_LAG.mostBytes || promises.keepsWrites)) return undefined;
  const harm = isTiny
    ? 'under load every replica can be further behind, and then none is promoted'
    : 'Patroni promotes a replica that lacks so much of the acknowledged writes';
  return {
    title: isTiny ? 'The allowed lag is too small for a failover' : 'The allowed lag lets a failover lose much data',
    severity: isTiny ? 'no-failover' : 'data-loss',
    text: `maximum_lag_on_failover is ${formatBytes(bytes)}: ${harm}`,
    symptoms: isTiny ? [{ harm: 'outage', when: ['leader-gone'], lastsUntilHeal: true }, ...inAnyDrill('no-lead')] : [],
    fix: {
      edits: [setDynamic('maximum_lag_on_failover', DEFAULT_LAG_BYTES)],
      preconditions: [caveat('A replica usually lags by less than 1 MB: see `patronictl list` at your busiest time.')],
      isTrade: !isTiny || !promises.keepsWrites,
      cost: isTiny
        ? 'Without synchronous mode, a failover can lose 1 MB of WAL more.'
        : 'While all replicas lag by more, there is no failover until a person acts.',
    },
  };
});
