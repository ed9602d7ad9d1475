import { nodeOf, type StackNode } from '../../cluster/components/cluster.js';
import { restOf } from '../../cluster/components/patroni/client.js';
import { post } from '../../core/http.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, WaitTimeout, type Seen } from '../../core/wait.js';
import { outcomeOf } from '../../scenario/faults/inject/operation.js';
import type { HistoryEvent } from '../../history/events.js';
import type { ActionContext, LeadOutcome } from '../../scenario/steps/actions.js';
import { layoutSchema } from '../../cluster/topology/layout.js';
import { explainLog, refusalIn } from '../../cluster/topology/twin/log-causes.js';
import { recovery } from './conditions.js';
import type { RunState } from '../run-state.js';
import { keepApart } from '../state/keep-apart.js';
import { switchOver, type SwitchContext, type Switched } from './switch-over.js';

type Run = Pick<RunState, 'clock' | 'view' | 'signal' | 'recorder'> &
  Pick<ActionContext, 'readLog' | 'cluster'> &
  Pick<SwitchContext, 'readDelayed' | 'readNewLeader'>;

/** Hands the lead to a node unless it has it, and waits for a whole cluster. Says what is missing if none comes. */
export async function tryLeader(run: Run, node: StackNode, timeoutMs: number): Promise<LeadOutcome> {
  const { view, clock, cluster } = run;
  const sinceMs = clock.now();
  let astray: readonly string[] = [];
  const isWhole = recovery(cluster, run);
  const whyNotWhole = (): Promise<string | null> =>
    whyNot(run, timeoutMs, async () => {
      const seen = await isWhole();
      astray = seen.astray ?? [];
      return seen;
    });
  // Patroni refuses a candidate that lags.
  if (view.leader !== node.name) await whyNotWhole();
  const awaitWhole = async (): Promise<boolean> => (await whyNotWhole()) === null || astray.length === 0;
  const handOver = (): Promise<Switched> =>
    cluster.isUserProject ? switchApart(run, node, { timeoutMs, awaitWhole }) : forceOver(run, node, timeoutMs);
  const { via, failure }: Switched = view.leader === node.name || astray.length > 0 ? { via: [] } : await handOver();
  const detour = via.length === 0 ? '' : ` (the primary role went to ${via.join(', then to ')} first)`;
  if (failure) {
    const { kind, text } = failure;
    const outcome = `${kind === 'not-tried' ? 'left out: ' : ''}${text}${detour}`;
    return { outcome, problem: { kind, node: node.name } };
  }
  const wasPutOff = cluster.isUserProject === true && astray.length > 0;
  const saw = await whyNotWhole();
  const [stuck] = astray.includes(node.name) ? [node.name] : astray;
  if (saw === null && view.leader === node.name)
    return { outcome: describeWhole(run.recorder.events, sinceMs) + detour };
  const outcome = saw ?? `${view.leader ?? 'no node'} leads`;
  if (stuck === undefined && wasPutOff && view.leader !== node.name)
    return {
      outcome: `left out: the cluster was not healthy in time${detour}`,
      problem: { kind: 'not-tried', node: node.name },
    };
  if (stuck === undefined)
    return { outcome, problem: { kind: view.leader === node.name ? 'no-route' : 'no-lead', node: node.name } };
  const lines = await run.readLog(stuck, sinceMs)();
  const layout = layoutSchema.parse(cluster.topology.twin?.layout ?? {});
  const leader = cluster.nodes.find(({ name }) => name === view.leader);
  const cause = explainLog(lines, { layout, node: nodeOf(cluster, stuck), leader });
  return { outcome, problem: { kind: 'stuck', node: stuck, logLine: refusalIn(lines), ...cause } };
}

/** On a user's cluster, clients are served for a while before each switchover that follows another outage. */
async function switchApart(
  run: Run,
  node: StackNode,
  { timeoutMs, awaitWhole }: Pick<SwitchContext, 'timeoutMs' | 'awaitWhole'>,
): Promise<Switched> {
  const isEarlier = (event: HistoryEvent): boolean =>
    event.kind === 'fault' || (event.kind === 'step' && event.stage === 'ended');
  if (run.recorder.events.some(isEarlier)) await keepApart(run, run.clock.now());
  const awaitServed = async (): Promise<boolean> => {
    if (!(await awaitWhole())) return false;
    await keepApart(run, run.clock.now());
    return true;
  };
  return switchOver(node, { ...run, timeoutMs, awaitWhole: awaitServed });
}

/** On a stack of our own, every node can be tried: /failover also takes one that is no synchronous standby. */
async function forceOver(run: Run, node: StackNode, timeoutMs: number): Promise<Switched> {
  const body = JSON.stringify({ candidate: node.name });
  const answer = await post(restOf(node), '/failover', body, timeout('gracefulStop'));
  const saw = `Patroni answered "${answer.body.trim()}"`;
  const leads = (): Seen<string> => (run.view.leader === node.name ? { done: true, value: '' } : { done: false, saw });
  const text = (outcomeOf(answer) ?? 'refused') === 'refused' ? saw : await whyNot(run, timeoutMs, leads);
  return { via: [], ...(text !== null && { failure: { kind: 'no-lead', text } }) };
}

async function whyNot(
  { signal }: Run,
  timeoutMs: number,
  check: () => Promise<Seen<string>> | Seen<string>,
): Promise<string | null> {
  try {
    await waitFor(check, { what: 'the new leader', timeoutMs, signal, intervalMs: 500 });
    return null;
  } catch (error) {
    if (error instanceof WaitTimeout) return error.saw;
    throw error;
  }
}

function describeWhole(events: readonly HistoryEvent[], sinceMs: number): string {
  const rewound = events.flatMap((event) =>
    event.kind === 'log' && event.tag === 'rewind-done' && event.t >= sinceMs ? event.node : [],
  );
  return rewound.length === 0 ? 'all follow' : `all follow, ${[...new Set(rewound)].join(' and ')} after pg_rewind`;
}
