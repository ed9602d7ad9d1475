import type { Endpoint } from '../../core/http.js';
import { queryOnce } from '../../core/postgres.js';
import { timeout } from '../../core/timeouts.js';
import { waitFor } from '../../core/wait.js';
import { DROP_OWN } from '../../scenario/workload/tables.js';
import { defineUndo, nothingLeft } from '../../scenario/faults/undo/define-undo.js';
import type { PublishedPort } from '../../cluster/components/cluster.js';
import { adviseSwitchover } from '../../cluster/state/switch-back.js';
import { reached } from '../inspect/answer.js';
import { clientTlsOf, type TlsNeed } from '../../core/libpq/tls-need.js';

export interface DropTables {
  undo: 'drop-tables';
  /** Where the members are reached; one of them is the primary. */
  hosts: readonly (Endpoint & { tunnel?: PublishedPort['tunnel']; name?: string })[];
  /** The member that led when the command began, and Patroni's scope. */
  lead?: { member: string; scope: string } | undefined;
  user: string;
  /** The journal is readable by its owner only. */
  password: string;
  database: string;
  needsTls: TlsNeed;
}

/** The schema stays where it holds something that is not ours. */
const DROP = `${DROP_OWN}
DO $$ BEGIN DROP SCHEMA IF EXISTS patroni_chaos; EXCEPTION WHEN dependent_objects_still_exist THEN NULL; END $$`;

/** Removes the tables of the workload from a cluster that is not ours, once one of its members takes writes. */
export const dropTables = defineUndo<DropTables>({
  name: 'drop-tables',
  order: 'in-running-node',
  restoresProject: true,
  undo: async ({ remoteOf }, { ref, hosts, lead, ...login }) => {
    const { is, isGone } = await remoteOf(ref).state();
    if (isGone) return 'the cluster is gone';
    if (is === 'down' && ref.via === 'docker') {
      throw new Error(
        'the tables of the load are still there, and its containers are stopped: start them, then `patroni-chaos heal`',
      );
    }
    const look = async () => {
      const primary = await Promise.any(hosts.map(async (host) => dropAt(await reached(host), login).then(() => host)));
      return { done: true as const, value: `the tables of the load are gone${describeMove(lead, primary.name)}` };
    };
    return waitFor(look, {
      what: 'a primary, to drop the tables of the load',
      timeoutMs: timeout(is === 'unknown' ? 'answer' : 'recovered'),
      intervalMs: 500,
    });
  },
  describeLeft: ({ database }) => `the database ${database}: it may still have the schema patroni_chaos.`,
  leftover: nothingLeft,
});

/** A heal makes no switchover, since that is an outage which its user has not asked for. Nor does it read the members. */
function describeMove(lead: DropTables['lead'], primary: string | undefined): string {
  if (!lead || primary === undefined || primary === lead.member) return '';
  const { scope, member: candidate } = lead;
  const advice = adviseSwitchover({ scope, candidate, leader: { name: primary }, isCandidateReady: false });
  return `\n${primary} remains the primary, and ${candidate} was the primary before. You can switch back. ${advice}`;
}

async function dropAt(
  { host, port }: Endpoint,
  { user, password, database, needsTls }: Omit<DropTables, 'undo' | 'hosts'>,
): Promise<void> {
  const limits = { connectionTimeoutMillis: timeout('answer'), query_timeout: timeout('answer') };
  const ssl = clientTlsOf(needsTls);
  await queryOnce({ host, port, user, password: () => password, database, ssl, ...limits }, DROP);
}
