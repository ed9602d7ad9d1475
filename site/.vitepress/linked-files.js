import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';

/** The pages link to files that are no pages, such as scenarios. The site has each as text, by its address here. */
const copies = new Map();

/** Points such links at the copies. A link to a missing file fails the build, as one to a missing page does. */
export function linkToFiles(markdown, docs) {
  markdown.core.ruler.push('linked-files', ({ tokens, env }) => {
    const links = tokens.flatMap(({ children }) => children ?? []).filter(({ type }) => type === 'link_open');
    for (const link of links) {
      const [path, anchor] = link.attrGet('href').split('#');
      if (path === '' || /^[a-z]+:/.test(path)) continue;
      const target = resolve(dirname(env.path), decodeURIComponent(path));
      if (!existsSync(target)) throw new Error(`${env.path} has a dead link: ${path}`);
      if (target === join(docs, 'README.md')) link.attrSet('href', anchor ? `/#${anchor}` : '/');
      if (target.startsWith(`${docs}${sep}`) && target.endsWith('.md')) continue;
      const address = `/files/${relative(dirname(docs), target)
        .replaceAll(sep, '/')
        .replaceAll(/(^|\/)\./g, '$1')}`;
      const copy = /\.(png|svg)$/.test(address) ? address : `${address}.txt`;
      copies.set(copy, target);
      link.attrSet('href', copy);
      link.attrSet('target', '_self');
    }
  });
}

export function copyLinkedFiles(outDir) {
  for (const [address, source] of copies) {
    mkdirSync(dirname(join(outDir, address)), { recursive: true });
    writeFileSync(join(outDir, address), statSync(source).isDirectory() ? joinFiles(source) : readFileSync(source));
  }
}

/** A folder, such as a sample service, becomes one text. */
function joinFiles(folder) {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    statSync(join(folder, name)).isFile(),
  );
  return names.map((name) => `==> ${name} <==\n${readFileSync(join(folder, name), 'utf8')}`).join('\n');
}
