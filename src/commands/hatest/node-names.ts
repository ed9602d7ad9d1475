import pg from 'pg';
import type { NodeNames } from '../../core/node-names.js';

/** SQL for the user's name of the node that answers. It is null unless `storeNodeNames` has run on that cluster. */
export const USERS_NAME = `current_setting('chaos.name_of_' || current_setting('chaos.node', true), true)`;

/** SQL for the leader of a test cluster. A setting of all roles reaches every replica, also one that is copied anew. */
export function storeNodeNames(names: NonNullable<NodeNames>): string {
  return Object.entries(names)
    .map(
      ([node, name]) =>
        `ALTER ROLE ALL SET chaos.${pg.escapeIdentifier(`name_of_${node}`)} = ${pg.escapeLiteral(name)};`,
    )
    .join('\n');
}
