import { timeout } from '../../../core/timeouts.js';
import { describeLostAnswer, type LostAnswer } from '../../../history/lost-answer.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { execute } from '../../../infra/remote/remote.js';
import type { FaultContext, Injection, SuperuserSession, Prepare } from '../fault.js';
import { FIND_SOCKET } from '../find-socket.js';
import { formatReleaseScript, HOLD_COMMITS, RELEASE_COMMITS } from '../commits/held-commits.js';
import { COMMIT_LOOP, type CommitLoop } from '../commits/lose-each.js';
import { formatBound } from '../../../core/units.js';
import { isOfClient, listWrittenTables, writesTo } from '../commits/commit.js';
import { WaitingCommits, type CommitGate } from '../commits/waiting-commits.js';
import { NOTHING_TO_HIT } from '../optional.js';
import { momentBetweenStamps } from '../timing.js';

export const prepareCommitAnswerLost: Prepare<'commit-answer-lost'> = (nodes, step, context) =>
  nodes.map((node) => loseAnswers(node, step, context));

const SELECT_OWN = `SELECT pg_backend_pid() AS pid, current_setting('synchronous_standby_names') <> '' AS "isSynchronous"`;
const WOULD_WEAKEN =
  'with `table`, other commits of your cluster would be answered before a synchronous standby has them. Leave it out.';

interface Parameters {
  commits: number;
  table?: string | undefined;
  [COMMIT_LOOP]?: CommitLoop;
}

interface Aim {
  commits: number;
  table?: string | undefined;
  hasApplication: boolean;
  waitMs: number;
}

/**
 * Holds all commits between their WAL record and their answer, and ends the sessions that wait there. Unlike dropped
 * packets, this hits only commits: also that of a longer transaction, on every route, and with TLS.
 */
function loseAnswers(node: StackNode, step: Parameters, context: FaultContext): Injection {
  const { commits, table, [COMMIT_LOOP]: loop } = step;
  const { signal, connect, hasApplication = false } = context;
  const run = (title: string, script: string, timeoutMs: number) =>
    execute(context.remoteOf(node.ref), ['bash', '-ec', script], { user: 'postgres', title, timeoutMs, signal });
  const waitMs = timeout('step');
  const holdMs = (loop ? timeout('commitLoop') : waitMs) + 2 * timeout('answer');
  const answersOthers = loop !== undefined || table !== undefined;
  const open = (database?: string): SuperuserSession => {
    if (!connect) throw new Error('a run without sessions of the superuser');
    return connect(node.name, database);
  };
  let session: SuperuserSession;
  let pid = 0;
  let held = '';
  return {
    node,
    undo: {
      undo: 'execute',
      ref: node.ref,
      node: node.name,
      command: ['bash', '-ec', FIND_SOCKET + RELEASE_COMMITS],
      user: 'postgres',
      proof: 'commits are answered again',
    },
    slowMs: waitMs + holdMs + timeout('answer'),
    arm: async () => {
      // Before the hold, so that no commit waits for our login.
      session = open();
      try {
        const [own] = await session.query<{ pid: number; isSynchronous: boolean }>(SELECT_OWN);
        if (answersOthers && own?.isSynchronous && context.cluster.isUserProject) throw new Error(WOULD_WEAKEN);
        pid = own?.pid ?? 0;
        held = await run('the holding of commits', HOLD_COMMITS, waitMs);
        if (/^replica$/m.test(held)) throw new Error(`${NOTHING_TO_HIT} commit on a replica`);
      } catch (error) {
        await session.close();
        throw error;
      }
    },
    inject: async () => {
      const gate = new WaitingCommits(session, open, signal, !hasApplication);
      const losing = loop ? loop.loseEach(gate) : loseNext(gate, { commits, table, hasApplication, waitMs });
      const script = formatReleaseScript(pid, holdMs);
      const [lost, released] = await Promise.allSettled([
        losing.finally(() => session.close()),
        run('the release of commits', script, holdMs + timeout('answer') + timeout('faultEffective')),
      ]);
      if (lost.status === 'rejected') throw lost.reason;
      if (released.status === 'rejected') throw released.reason;
      // A failover could lose them, and the cluster would be blamed.
      if (answersOthers && /^unconfirmed true$/m.test(released.value))
        throw new Error('no synchronous standby has received the commits that were answered meanwhile');
      const moment = await momentBetweenStamps(held, node, context);
      return { ...moment, text: describeLost(lost.value, hasApplication), lostAnswers: lost.value };
    },
  };
}

function describeLost(lost: readonly LostAnswer[], hasApplication: boolean): string {
  const count = `${lost.length} ${lost.length === 1 ? 'commit' : 'commits'}${hasApplication ? ' of the application' : ''}`;
  const named = lost.slice(0, 3).map(describeLostAnswer);
  return `${count} succeeded without an answer: ${named.join(', ')}${lost.length > named.length ? ', …' : ''}`;
}

/** Loses the answers of the next commits. With a table, all others are answered. @throws if too few come in time. */
export async function loseNext(gate: CommitGate, aim: Aim): Promise<LostAnswer[]> {
  const { commits, table, hasApplication, waitMs } = aim;
  const deadlineMs = performance.now() + waitMs;
  const lost: LostAnswer[] = [];
  const written = new Set<string>();
  while (lost.length < commits) {
    if (performance.now() > deadlineMs) throw new Error(describeShortfall(lost.length, [...written], aim));
    const waiting = await gate.next();
    const ofClients = waiting.filter((commit) => isOfClient(commit, !hasApplication));
    for (const name of ofClients.flatMap(listWrittenTables)) written.add(name);
    const hit = ofClients.filter((commit) => table === undefined || writesTo(commit, table));
    if (table !== undefined) await gate.answer(waiting.filter((commit) => !hit.includes(commit)));
    for (const commit of hit) {
      const answer = await gate.lose(commit);
      if (answer) lost.push(answer);
    }
  }
  return lost;
}

function describeShortfall(lost: number, written: string[], { commits, table, hasApplication, waitMs }: Aim): string {
  const what = lost === 0 ? `${NOTHING_TO_HIT} commit` : `there are only ${lost} of ${commits} commits`;
  const whose = `${hasApplication ? ' of the application' : ''}${table === undefined ? '' : ` to ${table}`}`;
  const fact = `${what}${whose} within ${formatBound(waitMs)}`;
  if (lost > 0) return `${fact}. A statement that changes no row makes no commit.`;
  if (written.length > 0) return `${fact}. Commits wrote to ${written.join(', ')}.`;
  if (!hasApplication) return fact;
  return `${fact}. Let it write after this step and before the next, without turning synchronous_commit off.`;
}
