import { nodeOf, patroniNodes, type Cluster, type StackNode } from '../../cluster/components/cluster.js';
import {
  isLeader,
  LEADER_ROLES,
  patroniConfig,
  patroniMembers,
  patroniStatus,
  restOf,
} from '../../cluster/components/patroni/client.js';
import { mostSwitchovers, wayToLead, type Candidates } from '../../cluster/components/patroni/handover.js';
import { post } from '../../core/http.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor, WaitTimeout, type Seen } from '../../core/wait.js';
import { outcomeOf } from '../../scenario/faults/inject/operation.js';

export interface SwitchContext {
  cluster: Cluster;
  signal: AbortSignal;
  /** For each wait. */
  timeoutMs: number;
  /** The members that replay late on purpose. */
  readDelayed: () => Promise<string[]>;
  /** Waits for a whole cluster after a switchover to another member; false if a member does not follow. */
  awaitWhole: () => Promise<boolean>;
  /** Reads the state under a member that leads on the way; false if the lead must stay there. */
  readNewLeader?: (() => Promise<boolean>) | undefined;
}

export interface Switched {
  /** The other members that have led on the way. */
  via: string[];
  /** `not-tried`: no switchover without risk leads there. `no-lead`: one was asked for, and failed. */
  failure?: { kind: 'not-tried' | 'no-lead'; text: string };
}

type Next = { leader: string; candidate: string } | { reason: string };

/** With a lower limit, a replica of a busy leader would never count as caught up. */
const LEAST_LAG_BYTES = 1_048_576;

/**
 * Gives the lead to a member of the user's cluster, only by POST /switchover: /failover skips Patroni's check for a
 * synchronous standby. If the member is not that standby, the lead goes to the standby first, which names a new one.
 */
export async function switchOver(node: StackNode, context: SwitchContext): Promise<Switched> {
  const via: string[] = [];
  for (let asked = 0; ; asked += 1) {
    const next = await chooseNext(node, asked, context);
    if ('reason' in next) return { via, failure: { kind: 'not-tried', text: next.reason } };
    const { leader, candidate } = next;
    if (leader === node.name) return { via };
    const rest = restOf(nodeOf(context.cluster, leader));
    const answer = await post(rest, '/switchover', JSON.stringify(next), timeout('gracefulStop'));
    const text = `Patroni answered "${answer.body.trim()}"${candidate === node.name ? '' : ` for ${candidate}`}`;
    if ((outcomeOf(answer) ?? 'refused') === 'refused') {
      // The standby or the lag may have changed since the choice, which is no defect of the candidate.
      const now = await look(node, asked, context);
      if (now.done && 'candidate' in now.value && now.value.candidate === candidate)
        return { via, failure: { kind: 'no-lead', text } };
      continue;
    }
    if (!(await comesToLead(candidate, context))) return { via, failure: { kind: 'no-lead', text } };
    if (candidate === node.name) return { via };
    via.push(candidate);
    if (!(await context.awaitWhole())) return { via };
    if ((await context.readNewLeader?.()) === false)
      return { via, failure: { kind: 'not-tried', text: `${candidate} cannot archive its WAL` } };
  }
}

async function chooseNext(node: StackNode, asked: number, context: SwitchContext): Promise<Next> {
  const { timeoutMs, signal } = context;
  try {
    return await waitFor(() => look(node, asked, context), { what: 'a candidate', timeoutMs, signal, intervalMs: 500 });
  } catch (error) {
    if (error instanceof WaitTimeout) return { reason: error.saw };
    throw error;
  }
}

/** The next switchover towards a member. It is not done while its candidate lags. */
async function look(node: StackNode, asked: number, { cluster, readDelayed }: SwitchContext): Promise<Seen<Next>> {
  const [members, config, delayed, statuses] = await Promise.all([
    patroniMembers(node),
    patroniConfig(node),
    readDelayed(),
    Promise.all(patroniNodes(cluster).map(async (one) => [one.name, await patroniStatus(one)] as const)),
  ]);
  const statusOf = new Map(statuses);
  const leader = members.find(({ role }) => LEADER_ROLES.includes(role))?.name;
  if (leader === undefined) return { done: false, saw: 'no member is the leader' };
  const candidates: Candidates = {
    ...{ members, delayed, version: statusOf.get(leader)?.patroni.version },
    ...{ synchronousMode: config.synchronous_mode, synchronousNodeCount: config.synchronous_node_count },
  };
  const found = wayToLead(node.name, candidates);
  if ('reason' in found) return { done: true, value: found };
  if (asked + found.way.length > mostSwitchovers(candidates))
    return { done: true, value: { reason: `Patroni has not made it the synchronous standby in ${asked} switchovers` } };
  const [candidate = leader] = found.way;
  const written = statusOf.get(leader)?.xlog?.location ?? 0;
  const lagBytes = written - (statusOf.get(candidate)?.xlog?.replayed_location ?? written);
  if (lagBytes > Math.max(config.maximum_lag_on_failover, LEAST_LAG_BYTES))
    return { done: false, saw: `${candidate} lags by ${lagBytes} bytes, more than maximum_lag_on_failover` };
  return { done: true, value: { leader, candidate } };
}

async function comesToLead(name: string, { cluster, timeoutMs, signal }: SwitchContext): Promise<boolean> {
  const leads = async (): Promise<Seen<true>> =>
    isLeader(await patroniStatus(nodeOf(cluster, name))) ? { done: true, value: true } : { done: false, saw: '' };
  return waitFor(leads, { what: 'the new leader', timeoutMs, signal, intervalMs: 500 }).catch((error: unknown) => {
    if (error instanceof WaitTimeout) return false;
    throw error;
  });
}
