/** A step that changes a user's cluster: it ends a process, erases data or changes a setting. */
export interface Procedure {
  /** An imperative clause in lower case, which fits into another sentence. */
  action: string;
  /** What must be true first. Like `costs`, whole sentences, which follow the sentence with the action. */
  needs: string;
  costs: string;
  tried: readonly [Evidence, ...Evidence[]];
}

/**
 * Where a procedure was carried out, in the state for which it is advised: in a built-in scenario, or in a trial of
 * src/dev/trials/. `has` is the part of that file's stack, load, clients or steps that carries it out. The
 * fix of a `rule` is carried out by every audit that proposes it, in its rehearsal.
 */
export type Evidence = { scenario: string; has: string } | { trial: string; has: string } | { rule: string };
