import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Makes a group of the links under each heading of the manual's index. Groups without a guide are folded. */
export function readSidebar(docs) {
  const [contents] = readFileSync(join(docs, 'README.md'), 'utf8').split('## What patroni-chaos does not do');
  return contents
    .split(/^##+ /m)
    .slice(1)
    .map((section) => {
      const links = [...section.matchAll(/\[([^\]]+)\]\((\w[^)#]*)\.md\)/g)];
      return {
        text: section.slice(0, section.indexOf('\n')),
        collapsed: !links.some(([, , path]) => path.startsWith('guides/')),
        items: links.map(([, text, path]) => ({ text: text.replaceAll('\n', ' '), link: `/${path}` })),
      };
    })
    .filter(({ items }) => items.length > 0);
}
