import { Document, isCollection, isSeq, visit } from 'yaml';
import type { ImportedStack } from './import-stack.js';

/** The text of a stack file. It has the keys that `stack:` of a scenario has. */
export function renderStack({ stack, members }: ImportedStack, command: string): string {
  const lines = [
    `Written by: ${command}`,
    'Run a scenario on it: npx patroni-chaos run leader-kill --stack THIS-FILE',
    'Its keys are those of `stack:` in a scenario. Change what you like.',
    ...members.map((line) => line.replace(/ \(.*\)(?= is )/, '')),
  ];
  const comment = lines.map((line) => `# ${line.replaceAll(/\s+/g, ' ')}\n`).join('');
  const document = new Document(stack);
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
