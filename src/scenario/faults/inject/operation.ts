import { messageOf } from '../../../core/errors.js';
import { getOnce, isAnswerLost, post, type HttpResponse, type Endpoint } from '../../../core/http.js';
import { timeout } from '../../../core/timeouts.js';
import { changePatroniConfig, rawPatroniConfig, restOf } from '../../../cluster/components/patroni/client.js';
import { patroniNodes, type StackNode } from '../../../cluster/components/cluster.js';
import type { FaultContext, Injection, Prepare } from '../fault.js';
import { atSite } from '../../../cluster/components/sites.js';
import { movesLeader, type OperationName, type Requested } from '../kinds/operation.js';

export const prepareOperation: Prepare<'operation'> = async (nodes, step, context) => {
  const wanted = step.candidate ?? (step.operation === 'failover' ? 'any-replica' : null);
  const [candidate = null] = wanted === null ? [] : await context.resolve(wanted);
  // Roles name the nodes of the serving site, and a standby leader hands over within its own.
  const candidateFor = (node: StackNode): StackNode | null =>
    step.candidate !== undefined || candidate === null || candidate.site === node.site
      ? candidate
      : (patroniNodes(atSite(context.cluster, node.site)).find((other) => other !== node) ?? null);
  return nodes.map((node) => operate(node, step, candidateFor(node), context));
};

/** For a sign of life of a busy Patroni, which has nothing to look up for it. */
const ALIVE_MS = 5000;

/** One call of the REST API of the target's Patroni (docs/rest_api.rst). In force from the request on. */
export function operate(
  node: StackNode,
  requested: Requested,
  candidate: StackNode | null,
  context: FaultContext,
): Injection {
  const { operation } = requested;
  const endpoint = restOf(node);
  const base = { ref: node.ref, node: node.name };
  const endpoints = patroniNodes(atSite(context.cluster, node.site)).map(restOf);
  let hasPaused = false;
  return {
    node,
    // Where no member can read the configuration, none can change it.
    lapse: async () => {
      const members = hasPaused ? patroniNodes(atSite(context.cluster, node.site)) : [];
      const config = await Promise.any(members.map((member) => rawPatroniConfig(member))).catch(() => undefined);
      return config && !(config as { pause?: unknown }).pause ? 'something else had resumed the cluster' : null;
    },
    undo: operation === 'maintenance' ? { ...base, undo: 'end-maintenance', endpoints } : { ...base, undo: 'nothing' },
    // An unexpected refusal is an outcome of the cluster. The check `answers` judges it.
    inject: async () => {
      // The kernel accepts connections for a Patroni that is stopped. Its silence would pass for an open outcome.
      if (movesLeader(requested)) await getOnce(endpoint, '/liveness', ALIVE_MS);
      const atMs = context.clock.now();
      let answer: HttpResponse;
      try {
        answer = await call(endpoint, operation, node.name, candidate?.name ?? null);
      } catch (error) {
        // A leader that dies during its switchover answers nothing, and a replica may take over all the same.
        if (!movesLeader(requested) || !isAnswerLost(error)) throw error;
        const text = `the answer was lost: ${messageOf(error)} (the outcome is open)`;
        return { atMs, uncertaintyMs: 5, outcome: 'open', text };
      }
      const said = answer.body.trim().slice(0, 200);
      const outcome = outcomeOf(answer);
      if (outcome === null) throw new Error(`Patroni answered ${answer.status}: ${said}`);
      const seconds = ((context.clock.now() - atMs) / 1000).toFixed(1);
      hasPaused = outcome === 'accepted' && operation === 'maintenance';
      const body = hasPaused ? 'pause: true' : said;
      const open = outcome === 'open' ? ' (the outcome is open: Patroni goes on with it)' : '';
      const text = `${answer.status} after ${seconds} s: ${body}${open}`;
      return {
        atMs,
        uncertaintyMs: 5,
        outcome,
        text,
        ...(outcome === 'refused' && { refusedMs: context.clock.now() }),
      };
    },
  };
}

/**
 * The meaning of an answer to a request; null if it is not a valid answer. A switchover that is not over within 2 ×
 * max(10, loop_wait) s is answered `503 … status unknown` and continues (patroni/api.py, poll_failover_result; #743).
 * Any other 503, and a 412, is a refusal.
 */
export function outcomeOf({
  status,
  body,
}: Pick<HttpResponse, 'status' | 'body'>): 'accepted' | 'refused' | 'open' | null {
  if (status < 300) return 'accepted';
  if (status === 503 && /status unknown/i.test(body)) return 'open';
  return status === 412 || status === 503 ? 'refused' : null;
}

function call(
  endpoint: Endpoint,
  operation: OperationName,
  name: string,
  candidate: string | null,
): Promise<HttpResponse> {
  // Longer than Patroni takes to answer a slow switchover (`outcomeOf`), and 15 s less than the injector waits.
  const answerMs = timeout('gracefulStop');
  const ask = (path: string, body: object) => post(endpoint, path, JSON.stringify(body), answerMs);
  switch (operation) {
    case 'switchover':
      return ask('/switchover', { leader: name, ...(candidate === null ? {} : { candidate }) });
    case 'failover':
      return ask('/failover', { candidate });
    case 'restart':
      return ask('/restart', {});
    case 'reinit':
      return ask('/reinitialize', {});
    case 'reload':
      return ask('/reload', {});
    case 'maintenance':
      return changePatroniConfig(endpoint, { pause: true }, answerMs);
  }
}
