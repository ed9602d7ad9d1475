import { patroniNodes, type StackNode } from '../../cluster/components/cluster.js';
import { shellQuoted } from '../../core/shell.js';
import { timeout } from '../../core/timeouts.js';
import { retry, within } from '../../core/wait.js';
import { requireNoSubscriber } from '../../scenario/workload/subscribers.js';
import { reachMember } from './state.js';
import type { FoundProject } from './target.js';

/**
 * Returns the cluster if the tables of the load are safe there. Every member is asked, since each has its own slots.
 * @throws as requireNoSubscriber; EnvironmentError `WAIT_TIMEOUT` if a member does not answer.
 */
export async function requireSafeTables(found: FoundProject): Promise<FoundProject> {
  const { database } = found.description;
  await requireNoSubscriber({
    database,
    schemas: ['patroni_chaos'],
    query: async (text, name) => {
      const ask = (node: StackNode): Promise<object[]> => {
        const once = (): Promise<object[]> => queryMember(found, node, name, text);
        return name === database ? retry(`the publications and slots of ${node.name}`, once) : once();
      };
      return (await Promise.all(patroniNodes(found).map(ask))).flat();
    },
    describeChoice: (other) => describeChoice(found, other),
  });
  return found;
}

async function queryMember(found: FoundProject, node: StackNode, database: string, text: string): Promise<object[]> {
  const session = await (await reachMember(found, node)).connect(database);
  try {
    return (await within(session.query(text), `a statement on ${node.name}`, timeout('answer'))).rows as object[];
  } finally {
    await within(session.end(), `the end of a session with ${node.name}`, timeout('answer'));
  }
}

/** A `--dsn` without a user keeps the superuser of the cluster's own configuration. */
function describeChoice({ way }: FoundProject, database: string): string {
  const formatUrl = (login: string): string => shellQuoted(`postgresql://${login}/${encodeURIComponent(database)}`);
  return way?.role === undefined
    ? `Add --dsn ${formatUrl('')}, or name it in the --dsn or --via that you gave.`
    : `Name it in --via, as in --via ${formatUrl(`${encodeURIComponent(way.role)}@`)}.`;
}
