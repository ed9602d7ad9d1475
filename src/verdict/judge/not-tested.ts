import { formatBound } from '../../core/units.js';
import { predictionInput, type Analysis } from './analysis.js';
import { estimateRewindWaitMs } from './bounds/standby-reply.js';
import { findStandbyWaitMs } from './bounds/takeover.js';
import { findAwaitedRewind } from './outage/standby-rewind.js';

/** Something that can go wrong in this failure, and that the run has not met. A pass says nothing about it. */
export interface NotTested {
  text: string;
  /** The longer form, for the report. */
  detail?: string | undefined;
  /** The user's lines that it comes from: "db3.yml:27". */
  at?: string[] | undefined;
}

/** Lists what the run itself knows to lie beyond its worst case. */
export function listNotTested(analysis: Analysis): NotTested[] {
  const texts = [describeStandbyWait(analysis), describeLaggingReplica(analysis), describeMissedAim(analysis)];
  return texts.flatMap((text) => (text === undefined ? [] : { text }));
}

/** Whether the other standby is ahead depends on the last packets of the dying leader. */
function describeStandbyWait(analysis: Analysis): string | undefined {
  const { facts, limits, predictions, leadership } = analysis;
  if (!limits.writeOutage?.isWorstCase || !facts.config || !predictions || !leadership.change) return undefined;
  // A leader that shuts down first sends all its WAL to every standby.
  if (predictions.mode === 'graceful' || predictions.mode === 'switchover') return undefined;
  const waits = findStandbyWaitMs(predictionInput(analysis, facts.config, predictions.mode)) > 0;
  // With quorum commit, the standby that is ahead is promoted.
  if (!waits || findAwaitedRewind(analysis) || facts.config.patroni.quorumCommit) return undefined;
  const waitMs = estimateRewindWaitMs(facts.config.patroni.loopWaitMs);
  return `A standby that is ahead of the new leader. Commits then wait for its rewind, which can add ${formatBound(waitMs)}.`;
}

function describeLaggingReplica({ facts, scenario, leadership }: Analysis): string | undefined {
  const rpoMs = scenario.userOptions?.rpoMs ?? scenario.expect.drill?.rpo?.ms ?? 0;
  if (rpoMs === 0 || facts.config?.patroni.synchronousMode !== false || !leadership.change) return undefined;
  return LAGGING_REPLICA;
}

export const LAGGING_REPLICA =
  'A replica that lags when it is promoted. Replication is asynchronous, and maximum_lag_on_failover limits the loss in bytes, not in seconds.';

/** The worst case makes up for a fault that comes late. It cannot tell what a brief one would have done in time. */
function describeMissedAim({ facts, routeOutages: [load] }: Analysis): string | undefined {
  const missed = facts.waits.find(({ what, reached }) => what === 'worst-moment' && !reached);
  const isMadeUp = load.records.some(({ timers }) => timers.some(({ used, isOfRouter }) => used && !isOfRouter));
  return missed && !isMadeUp ? `The fault at its worst moment, since ${missed.saw}.` : undefined;
}
