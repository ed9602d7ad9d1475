import { byHand, setDynamic, type Edit } from '../../cluster/source/edit.js';
import { ALL_ROLES, isSetBySql } from '../../cluster/state/commits.js';
import type { Commits } from '../../cluster/topology/commits.js';
import { formatList } from '../../core/words.js';

/** What the rule `asynchronous` says of the values of synchronous_commit that a running cluster has told. */

type Skipping = Commits['skipping'];

/** "synchronous_commit = local on db1 and db2 (ALTER SYSTEM)" */
export function describeSkipping(skipping: Skipping): string {
  const alike = Map.groupBy(skipping, (one) => `${one.value} ${nameStatement(one)}`);
  const parts = [...alike.values()].flatMap((same) => {
    const [first] = same;
    if (!first) return [];
    const origin = nameStatement(first) ?? first.file;
    return `${first.value} on ${listMembers(same)}${origin === undefined ? '' : ` (${origin})`}`;
  });
  return `synchronous_commit = ${parts.join(', and ')}`;
}

/** Returns the edits after which commits wait. Without `skipping`, only Patroni's configuration is known. */
export function listCommitEdits(skipping: Skipping): Edit[] {
  const bySql = [...Map.groupBy(skipping.filter(isSetBySql), nameStatement)].map(([statement, same]) => {
    const reset = `run \`${statement} RESET synchronous_commit\``;
    return byHand(
      same[0]?.file === undefined
        ? `${reset} on the leader, and let its sessions connect again`
        : `${reset} and \`SELECT pg_reload_conf()\` on ${listMembers(same)}`,
    );
  });
  const isOfPatroni = skipping.length === 0 || !skipping.every(isSetBySql);
  return [...(isOfPatroni ? [setDynamic('postgresql.parameters.synchronous_commit', 'on')] : []), ...bySql];
}

/** Returns the start of the statement that has made a setting, if one has. */
function nameStatement(setting: Skipping[number]): string | undefined {
  const { role, database } = setting;
  if (role === ALL_ROLES) return 'ALTER ROLE ALL';
  if (role !== undefined) return `ALTER ROLE ${quote(role)}${database ? ` IN DATABASE ${quote(database)}` : ''}`;
  if (database !== undefined) return `ALTER DATABASE ${quote(database)}`;
  return isSetBySql(setting) ? 'ALTER SYSTEM' : undefined;
}

function quote(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

function listMembers(skipping: Skipping): string {
  return formatList(skipping.map(({ member }) => member).toSorted());
}
