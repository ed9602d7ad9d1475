import type { Campaign, Round } from '../campaign.js';
import { countsForRoutes } from '../route-analysis.js';
import { BaselineError, NotPossibleError, type ChaosError } from '../../../core/errors.js';
import type { Task } from './round-queue.js';

/** A round that could not begin is offered to other workers this often. */
const MOST_RETURNS = 2;
/** After a round that could not be run or measured here, so that hosts which can get the next ones. */
const REST_MS = 30_000;

/** What a worker does after a round. */
export interface AfterRound {
  /** The error that the round ended with. */
  failure: ChaosError | null;
  /** Another worker runs it: this host may be the cause. */
  isGivenBack: boolean;
  /** It counts among the errors after which a worker ends. */
  isOfHost: boolean;
  restMs: number;
}

/** Whether an error says nothing of the next round: a scenario that is skipped or inconclusive. */
export function isOfOneRound(failure: ChaosError): boolean {
  return failure instanceof NotPossibleError || failure instanceof BaselineError;
}

/** What follows from a round that was run to its end, or to an error. Either is its result. */
export function afterRound(
  failure: ChaosError | null,
  round: Pick<Round, 'leftOut'>,
  { runs }: Pick<Campaign, 'runs'>,
): AfterRound {
  // Single jobs differ in their scenarios: the error of one says nothing of the next.
  const isOfHost = runs > 1 && failure !== null && !isOfOneRound(failure);
  const isUnmeasured = runs > 1 && !countsForRoutes(round);
  return { failure, isGivenBack: false, isOfHost, restMs: isUnmeasured ? REST_MS : 0 };
}

/**
 * What follows from an error that left no result, as where no image was built. A round that is not given back has failed
 * for all workers: `isOwn`, that this one has given it back before, proves nothing about others.
 */
export function afterNoResult(failure: ChaosError, { retries }: Pick<Task, 'retries'>, isOwn: boolean): AfterRound {
  const isGivenBack = retries < MOST_RETURNS || isOwn;
  return { failure, isGivenBack, isOfHost: !isOfOneRound(failure), restMs: REST_MS };
}

/** The errors of this host in a row, after another round. That of a single job neither counts nor resets them. */
export function errorsInARow(before: number, { failure, isOfHost }: Pick<AfterRound, 'failure' | 'isOfHost'>): number {
  if (isOfHost) return before + 1;
  return failure === null || isOfOneRound(failure) ? 0 : before;
}
