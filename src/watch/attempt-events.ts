import type { NodeAnswer, StatementAttempt } from './hatest/attempt.js';
import type { NewEvent } from '../history/events.js';

/** The name of the member that gave an answer; undefined: not known yet. */
type NameOf = (answer: NodeAnswer) => string | undefined;

/** A route of the session, and the names of the nodes. */
export interface AttemptSource {
  /** Its place among the routes, from 0; the first is that of the load. */
  index: number;
  name: string | null;
  nameOf: NameOf;
}

/** Numbers for attempts that sent no row: the judge knows a write by its number, and no row has a negative one. */
let unsent = 0;

/** The answers of nodes whose names were not known yet. */
const unnamed = new WeakMap<NewEvent, NodeAnswer>();

/**
 * An attempt of a session of hatest as the event that a run records for it. It has no node while the name is not known:
 * an address in its place would look like a second primary.
 */
export function eventOf(attempt: StatementAttempt, source: AttemptSource, isRead: boolean): NewEvent {
  const { answer } = attempt;
  const node = answer && (answer.node ?? source.nameOf(answer));
  const event = withoutName(attempt, source, isRead);
  if (node !== undefined) return { ...event, node };
  if (answer) unnamed.set(event, answer);
  return event;
}

/** The event with the name of its node, if that has become known since. */
export function withName(event: NewEvent, nameOf: NameOf): NewEvent {
  const answer = unnamed.get(event);
  const node = answer && nameOf(answer);
  return node === undefined ? event : ({ ...event, node } as NewEvent);
}

function withoutName(
  attempt: StatementAttempt,
  { index, name }: AttemptSource,
  isRead: boolean,
): Extract<NewEvent, { kind: 'read' | 'write' }> {
  const { answer, t, startMs, outcome, stage, host, code, message, seq, localOnly } = attempt;
  const common = {
    t,
    startMs,
    outcome,
    stage,
    unc: 0,
    ...(index === 0 || name === null ? {} : { route: name }),
    ...(answer ? { inRecovery: answer.inRecovery } : {}),
    ...(code === undefined ? {} : { code }),
    ...(message === undefined ? {} : { message }),
  };
  if (isRead) return { kind: 'read', src: `reader-${index}`, reader: index, ...common };
  return {
    kind: 'write',
    src: `writer-${index}`,
    writer: index,
    seq: seq ?? (unsent -= 1),
    ...common,
    ...(host === undefined ? {} : { host }),
    ...(answer?.timeline === undefined ? {} : { timeline: answer.timeline }),
    ...(answer?.lsn === undefined ? {} : { lsn: answer.lsn }),
    ...(localOnly ? { localOnly } : {}),
  };
}
