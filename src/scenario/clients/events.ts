import type { ClientWrite } from '../../history/client.js';
import type { NewEvent } from '../../history/events.js';
import { classify, TIMEOUT, type Failure } from '../workload/classify.js';
import { nodeIdentity } from '../workload/node-identity.js';
import type { Request } from './protocol.js';

/** The request of an application as an event. */
export function clientWriteOf({ begin, answer, startMs, endMs }: Request, client: string): Omit<ClientWrite, 'id'> {
  const base = { kind: 'client-write' as const, t: endMs, unc: 0, src: client, client, seq: begin.id, startMs };
  const warned = answer?.type === 'ok' && answer.localOnly ? { localOnly: true } : {};
  return { ...base, ...(answer ? outcomeOf(answer) : { outcome: 'unanswered' }), ...warned };
}

/** The request of a route's load, as the workload thread would record it. Its sessions count from `first`. */
export function routeEventOf(request: Request, route: string, first: number): NewEvent {
  const { begin, answer, startMs, endMs, openedMs } = request;
  const number = first + (begin.session ?? 0);
  const ok = answer?.type === 'ok' ? answer : null;
  // The columns of INSERT_WRITE and SELECT_NEWEST.
  const [node, inRecovery, ...rest] = ok?.row ?? [];
  const by = ok ? nodeIdentity(node as string | null, inRecovery === true ? 't' : 'f') : {};
  const base = { t: endMs, unc: 0, startMs, route, stage: stageOf(answer), ...outcomeOf(answer), ...by };
  if (begin.read) {
    const newestUs = rest[0] as number | null | undefined;
    const seen = ok ? { newestSentMs: newestUs == null ? null : newestUs / 1000 } : {};
    return { kind: 'read', src: `reader-${number}`, reader: number, ...base, ...seen };
  }
  const [timeline, lsn] = rest as [number | undefined, string | undefined];
  return {
    kind: 'write',
    src: `writer-${number}`,
    writer: number,
    seq: begin.id,
    ...base,
    ...(timeline === undefined ? {} : { timeline }),
    ...(lsn === undefined ? {} : { lsn }),
    ...(ok?.localOnly ? { localOnly: true } : {}),
    ...(ok || begin.nth === undefined ? {} : { nth: begin.nth }),
    ...(openedMs === undefined ? {} : { firstByteMs: openedMs }),
  };
}

function stageOf(answer: Request['answer']): 'connect' | 'execute' {
  return answer?.type === 'error' && answer.sent === false ? 'connect' : 'execute';
}

function outcomeOf(answer: Request['answer']): Failure | { outcome: 'ok' } {
  if (answer?.type === 'ok') return { outcome: 'ok' };
  const { code, message = '' } = answer ?? { code: TIMEOUT, message: 'no answer when the load ended' };
  return classify(Object.assign(new Error(message), code ? { code } : {}), stageOf(answer));
}
