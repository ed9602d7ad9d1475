import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Makes a group of each table in the manual's index, which has the guides first. */
export function readSidebar(docs) {
  const [contents] = readFileSync(join(docs, 'README.md'), 'utf8').split('## What patroni-chaos does not do');
  return contents
    .split('\n\n')
    .filter((block) => block.startsWith('|'))
    .map((table) => {
      const subject = table.split('|')[1].trim();
      const links = [...table.matchAll(/\[([^\]]+)\]\((\w[^)#]*)\.md\)/g)];
      return {
        text: subject.charAt(0).toUpperCase() + subject.slice(1),
        collapsed: !links.some(([, , path]) => path.startsWith('guides/')),
        items: links.map(([, text, path]) => ({ text, link: `/${path}` })),
      };
    });
}
