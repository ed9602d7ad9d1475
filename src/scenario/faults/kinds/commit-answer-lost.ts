import { z } from 'zod';
import { timeout } from '../../../core/timeouts.js';
import { formatBound } from '../../../core/units.js';
import type { StackNode } from '../../../cluster/components/cluster.js';
import { execute } from '../../../infra/remote/remote.js';
import { defineFault } from '../define-fault.js';
import { notPredicted } from '../failure-mode.js';
import type { FaultContext, Injection } from '../fault.js';
import { FIND_SOCKET } from '../find-socket.js';
import { ARE_HELD, ASK, HOLD_COMMITS, RELEASE_COMMITS } from '../held-commits.js';
import { NOTHING_TO_HIT } from '../optional.js';
import { momentBetweenStamps } from '../timing.js';

export const commitAnswerLost = defineFault({
  name: 'commit-answer-lost',
  description: 'The next commit succeeds, but its session ends before the answer. All commits wait until then.',
  parameters: z.strictObject({
    commits: z.int().min(1).default(1).describe('At least this many commits lose their answer.'),
  }),
  targets: ['patroni'],
  peers: [],
  needs: [],
  waitsForStop: false,
  returnsFrom: 'injection',
  breaks: 'target',
  traits: () => ({
    container: 'runs',
    nodeSilent: false,
    takesNodeAway: false,
    canMoveLeader: false,
    healable: false,
    // It undoes itself when it strikes. Its undo is only needed after an interruption.
    undoneInRunningNode: false,
    stackable: true,
    exclusiveKey: null,
    answer: null,
    toServer: 'disconnect',
    failureMode: notPredicted,
  }),
  problems: ({ target }) => {
    const message = `expected leader, since a replica takes no commit, got ${target}`;
    return ['any-replica', 'all-replicas'].includes(target) ? [{ key: 'target', message }] : [];
  },
  prepare: (nodes, { commits }, context) => nodes.map((node) => loseAnswers(node, commits, context)),
});

/** A commit whose session has ended without an answer, and what PostgreSQL says of its transaction afterwards. */
const lostSchema = z.array(z.object({ xid: z.number(), status: z.string().nullable(), statement: z.string() }));

/**
 * Holds all commits between their WAL record and their answer, and ends the sessions that wait there. Unlike dropped
 * packets, this hits only commits: also that of a longer transaction, on every route, and with TLS.
 */
function loseAnswers(node: StackNode, commits: number, context: FaultContext): Injection {
  const { signal, hasApplication = false } = context;
  const run = (title: string, script: string, timeoutMs: number) =>
    execute(context.remoteOf(node.ref), ['bash', '-ec', script], { user: 'postgres', title, timeoutMs, signal });
  const waitMs = timeout('step');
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
    slowMs: 2 * waitMs + timeout('answer'),
    arm: async () => {
      held = await run('the holding of commits', HOLD_COMMITS, waitMs);
      if (/^replica$/m.test(held)) throw new Error(`${NOTHING_TO_HIT} commit on a replica`);
    },
    inject: async () => {
      const script = formatScript(commits, hasApplication ? OF_APPLICATION : OF_ANY_CLIENT, waitMs);
      const output = await run('the wait for a commit', script, waitMs + timeout('answer') + timeout('faultEffective'));
      const ended = lostSchema.parse(JSON.parse(/^ended (.*)$/m.exec(output)?.[1] ?? '[]'));
      const lost = ended.filter(({ status }) => status === 'committed');
      if (lost.length < commits) throw new Error(describeShortfall(lost.length, commits, hasApplication, waitMs));
      return { ...(await momentBetweenStamps(held, node, context)), text: describeLost(lost, hasApplication) };
    },
  };
}

function describeLost(lost: z.infer<typeof lostSchema>, hasApplication: boolean): string {
  const count = `${lost.length} ${lost.length === 1 ? 'commit' : 'commits'}${hasApplication ? ' of the application' : ''}`;
  const named = lost.slice(0, 3).map(({ xid, statement }) => `transaction ${xid} (${statement})`);
  return `${count} succeeded without an answer: ${named.join(', ')}${lost.length > named.length ? ', …' : ''}`;
}

function describeShortfall(lost: number, commits: number, hasApplication: boolean, waitMs: number): string {
  const what = lost === 0 ? `${NOTHING_TO_HIT} commit` : `there are only ${lost} of ${commits} commits`;
  const where = `${what}${hasApplication ? ' of the application' : ''} within ${formatBound(waitMs)}`;
  return hasApplication
    ? `${where}. Let it write after inject() and before the next step, without turning synchronous_commit off.`
    : where;
}

/** Conditions on pg_stat_activity. Every session of the harness has an application_name that begins with its name. */
const OF_APPLICATION = "application_name !~ '^(patroni-chaos|Patroni)'";
const OF_ANY_CLIENT = "application_name !~ '^(patroni-chaos probe|Patroni)'";

/**
 * Ends waiting sessions until it has enough, and prints `ended` with their commits. A statement is cut before its first
 * value. The script then lets commits go on, and gives the standbys time to receive these, so that a failover keeps them.
 */
function formatScript(commits: number, sessions: string, waitMs: number): string {
  return `${ASK}
release() { ${RELEASE_COMMITS}
}
trap release EXIT
cat >&3 <<'SQL'
DO $$
DECLARE
  deadline timestamptz := clock_timestamp() + interval '${Math.round(waitMs)} ms';
  epoch bigint := txid_snapshot_xmax(txid_current_snapshot()) >> 32 << 32;
  ended jsonb := '[]';
  waiting record;
BEGIN
  WHILE jsonb_array_length(ended) < ${commits} AND clock_timestamp() < deadline AND ${ARE_HELD} LOOP
    FOR waiting IN
      SELECT pid, epoch + backend_xid::text::bigint AS xid, coalesce(substring(query FROM '[A-Za-z][A-Za-z_. ]{0,39}'), '') AS head
      FROM pg_stat_activity
      WHERE backend_type = 'client backend' AND wait_event = 'SyncRep' AND backend_xid IS NOT NULL AND ${sessions}
    LOOP
      PERFORM pg_terminate_backend(waiting.pid);
      WHILE EXISTS (SELECT FROM pg_stat_activity WHERE pid = waiting.pid) LOOP
        PERFORM pg_sleep(0.005), pg_stat_clear_snapshot();
      END LOOP;
      ended := ended || jsonb_build_object('xid', waiting.xid, 'status', txid_status(waiting.xid), 'statement', trim(waiting.head));
    END LOOP;
    PERFORM pg_sleep(0.02), pg_stat_clear_snapshot();
  END LOOP;
  PERFORM set_config('patroni_chaos.ended', ended::text, false);
END $$;
SQL
ask "SELECT current_setting('patroni_chaos.ended')"
echo "ended $answer"
release
cat >&3 <<'SQL'
DO $$
DECLARE
  deadline timestamptz := clock_timestamp() + interval '${Math.round(timeout('answer'))} ms';
  written pg_lsn := pg_current_wal_flush_lsn();
BEGIN
  WHILE clock_timestamp() < deadline
    AND EXISTS (SELECT FROM pg_stat_replication WHERE state = 'streaming' AND flush_lsn < written) LOOP
    PERFORM pg_sleep(0.01), pg_stat_clear_snapshot();
  END LOOP;
END $$;
SQL
ask 'SELECT 1'`;
}
