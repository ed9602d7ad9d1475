import { Document, isCollection, isSeq, visit } from 'yaml';
import type { ImportedStack } from './import-stack.js';
import { decidedText } from '../../cluster/source/addresses.js';
import { assignNodeNames, SCOPE, type NodeNames } from '../../core/node-names.js';

/** The user's name for each node of the twin. */
export function nameNodes({ stack, members }: Pick<ImportedStack, 'stack' | 'members'>): NodeNames {
  return assignNodeNames(members, stack.nodes ?? 3);
}

/** The user's scope, if a test cluster can have it. */
function findScope({ source, deployment }: Pick<ImportedStack, 'source' | 'deployment'>): string | undefined {
  const [first] = deployment.nodes.files.values();
  const scope = source.cluster?.scope ?? decidedText(first?.values['scope']);
  return scope !== undefined && SCOPE.test(scope) ? scope : undefined;
}

/** The text of a stack file. It has the keys that `stack:` of a scenario has. */
export function renderStack(imported: ImportedStack, command: string): string {
  const { stack, members, legend } = imported;
  const scope = findScope(imported);
  // Servers, members and folders are often named after their addresses.
  const known = Object.entries(legend?.names ?? {}).filter(([standIn]) => /^(patroni|dcs|nobody)\d/.test(standIn));
  const masked = (text: string): string =>
    text.replaceAll(
      /\d{1,3}(\.\d{1,3}){3}/g,
      (found) => `<${known.find(([, one]) => one === found)?.[0] ?? 'address'}>`,
    );
  const lines = [
    `Written by: ${command}`,
    'Run a scenario on it: patroni-chaos run leader-kill --config THIS-FILE',
    'Its keys are those of `stack:` in a scenario. Change what you like.',
    'It copies your settings, so it can hold secrets, although passwords and commands are left out.',
  ];
  const comment = lines.map((line) => `# ${masked(line).replaceAll(/\s+/g, ' ')}\n`).join('');
  const document = new Document({
    clusterName: scope !== undefined && masked(scope) === scope ? scope : undefined,
    nodeNames: nameNodes({ stack, members: members.filter(({ name }) => masked(name) === name) }),
    ...stack,
    changes: stack.changes?.map((one) => JSON.parse(masked(JSON.stringify(one))) as unknown),
  });
  const changes = document.get('changes');
  // A line for each.
  for (const change of isSeq(changes) ? changes.items : []) if (isCollection(change)) change.flow = true;
  const layout = document.get('layout');
  if (isCollection(layout))
    visit(layout, (_key, node) => {
      if (isCollection(node)) node.flow = node.has('method') || !/.[[{]/.test(JSON.stringify(node));
    });
  return `${comment}\n${document.toString({ lineWidth: 0, blockQuote: 'literal', flowCollectionPadding: true })}`;
}
