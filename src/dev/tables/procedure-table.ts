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

/** For a page in docs/reference/results/: makes links of the procedures and the pages that an on-call text names. */
export function linkProcedures(act: string): string {
  const withPages = act.replaceAll(/docs\/reference\/([\w-]+\.md#([\w-]+))/g, '[$2](../$1)');
  return replaceReferences(withPages, (action, name) => `[${action}](../procedures.md#${name})`);
}
