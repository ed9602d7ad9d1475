import { replaceReferences } from '../../cluster/procedures/expand.js';
import { PROCEDURES_BY_SUBJECT } from '../../cluster/procedures/registry.js';

/** The procedures for docs/reference/procedures.md, in the words of the reports. */
export function listProcedures(): string {
  const sections = Object.entries(PROCEDURES_BY_SUBJECT).map(([subject, procedures]) => {
    const items = Object.entries(procedures).map(([name, { action, first, needs, costs }]) => {
      const step =
        first === undefined
          ? `**${replaceReferences(`{Do:${name}}`, (text) => text)}.** ${needs}`
          : `First ${first}, and then **${action}.**`;
      return `- <a id="${name}"></a>${step} ${costs}`;
    });
    return `## ${subject}\n\n${items.join('\n')}`;
  });
  return sections.join('\n\n');
}
