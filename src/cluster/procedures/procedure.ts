/** A step that changes a user's cluster: it ends a process, erases data or changes a setting. */
export type Procedure = Precondition & {
  /** An imperative clause in lower case, which fits into another sentence. */
  action: string;
  /** Whole sentences, which follow the sentence with the action. */
  costs: string;
  tried: readonly [Evidence, ...Evidence[]];
};

/**
 * What must be true first. `needs` has whole sentences, which follow the action. A step that can destroy data or moves
 * the leader has `first` instead: an imperative clause that stands directly before the action, where it is not missed.
 */
type Precondition = { needs: string; first?: never } | { first: string; needs?: never };

/**
 * Where a procedure was carried out, in the state for which it is advised: in a built-in scenario, or in a trial of
 * src/dev/trials/. `has` is the part of that file's stack, load, clients or steps that carries it out. The
 * fix of a `rule` is carried out by every audit that proposes it, in its rehearsal.
 */
export type Evidence = { scenario: string; has: string } | { trial: string; has: string } | { rule: string };
