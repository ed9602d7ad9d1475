import { plural } from '../../../core/units.js';
import type { AmcheckResult } from '../../../history/data.js';

/** The gravest thing that amcheck has to say of a node, as a clause. */
export function describeAmcheck({ node, tables, indexes, damaged, unchecked }: AmcheckResult): string {
  const [first, ...others] = damaged;
  if (first) {
    const more = others.length === 0 ? '' : `; also damaged: ${others.map(({ relation }) => relation).join(', ')}`;
    return `${first.relation} in the database ${first.database} is damaged on ${node}: ${first.message}${more}`;
  }
  if (unchecked !== undefined) return `${node} was not checked${tables + indexes > 0 ? ' fully' : ''}: ${unchecked}`;
  const ofIndexes = plural(indexes, 'index', 'indexes');
  return tables === 0
    ? `no damage in ${ofIndexes} of ${node}; its amcheck is too old to check tables`
    : `no damage in ${plural(tables, 'table')} and ${ofIndexes} of ${node}`;
}
