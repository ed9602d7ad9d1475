import type { ClusterRoute } from '../../cluster/components/routers.js';
import type { ClientEnd, ClientStart, ClientWrite } from '../../history/client.js';
import type { TimedRequest } from '../../verdict/measure/outage/find-outages.js';
import type { ReadyStack } from '../parts/part.js';

export interface ProgramListener {
  onWrite: (write: Omit<ClientWrite, 'id'>) => void;
  /** The client has ended unasked, or is of no use. `problem` is the rest of a sentence that begins with its name. */
  onProblem: (problem: string, lastLines: string[]) => void;
}

/** What makes the requests of one client: a driver in its container, or the harness for a service or a function. */
export interface ClientProgram {
  /** What the history says of it beyond its name. */
  describeStart: (route: ClusterRoute) => Pick<ClientStart, 'service' | 'isFunction' | 'isReadOnly' | 'usedDatabase'>;
  describeEnd: () => Pick<ClientEnd, 'driver' | 'lastLines' | 'loggedError'>;
  /** Throws, before there is a stack, if it cannot start. */
  check?: () => Promise<void>;
  /** Starts what is slow to start, before that can disturb the load. */
  launch?: (stack: ReadyStack, route: ClusterRoute) => Promise<void>;
  /** Begins its requests. */
  start: (stack: ReadyStack, route: ClusterRoute, writer: number) => Promise<void> | void;
  /** The requests that are under way. */
  listUnanswered: () => TimedRequest[];
  /** The cluster has recovered from the last fault. */
  onHealthy?: () => void;
  /** Reports as a problem that it has no `count` successes in a row after `waited`. */
  giveUp: (count: number, waited: string) => void;
  /** The error of a run in which it had this problem before any fault. */
  explain: (problem: string, lastLines: readonly string[]) => Error;
  stop: () => Promise<void>;
  /** Records which of its writes the leader has, where those are not in the ledger's table. */
  readWrites?: () => Promise<void>;
}
