import { replaceReferences } from '../../cluster/procedures/expand.js';
import { PROCEDURES } from '../../cluster/procedures/registry.js';

/** The procedures for docs/reference/procedures.md, in the words of the reports. */
export function listProcedures(): string {
  const items = [...PROCEDURES].map(([name, { needs, costs }]) => {
    const action = replaceReferences(`{Do:${name}}`, (text) => text);
    return `- <a id="${name}"></a>**${action}.** ${needs} ${costs}`;
  });
  return items.join('\n');
}
