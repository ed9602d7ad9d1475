import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { derivedSections } from '../tables/derived-sections.js';
import { readSection } from '../tables/write-page.js';
import { commentsOf } from './sources.js';

/** Made by runs: nothing that people wrote. */
const GENERATED = /^reports\/example\//;

const root = packageRoot();
const files = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', '-z'], {
  cwd: root,
  encoding: 'utf8',
})
  .split('\0')
  .filter((path) => path !== '' && existsSync(join(root, path)));
const markdown = files.filter((path) => path.endsWith('.md') && !GENERATED.test(path));
const sources = files.filter((path) => /^(src|scenarios\/tests)\/.*\.ts$/.test(path));
const read = (path: string) => readFileSync(join(root, path), 'utf8');

/** Links that lead to no file of the repository, or to no heading of a page. */
function brokenLinks(path: string, text: string): string[] {
  const targets = [...text.matchAll(/\]\(([^)\s]+)\)|^\[[^\]]+\]: (\S+)$|<(?:img|a) [^>]*?(?:src|href)="([^"]+)/gm)];
  const links = targets.map((match) => match.slice(1).find(Boolean) ?? '').filter((link) => !/^[a-z]+:/.test(link));
  return links.filter((link) => !leadsSomewhere(path, link)).map((link) => `${path}: ${link}`);
}

function leadsSomewhere(path: string, link: string): boolean {
  const [file = '', anchor] = link.split('#');
  const target = file === '' ? path : posix.join(posix.dirname(path), file);
  if (!existsSync(join(root, target))) return false;
  return anchor === undefined || anchorsOf(read(target)).includes(anchor);
}

/** Paths into the manual, such as a message prints, that lead to no file or to no heading. */
function brokenManualPaths(path: string, text: string): string[] {
  const paths = text.match(/(?<![\w/.-])docs\/[\w/-]+\.(?:md|png|svg|yaml|service)(?:#[\w-]+)?/g) ?? [];
  return paths.filter((link) => !leadsSomewhere('.', link)).map((link) => `${path}: ${link}`);
}

/** A page's explicit anchors, and those that its headings get: lower case, without punctuation, hyphens for spaces. */
function anchorsOf(text: string): string[] {
  const headings = [...withoutFences(text).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) => heading.toLowerCase());
  const explicit = [...text.matchAll(/<a id="([^"]+)">/g)].map(([, id = '']) => id);
  return [...headings.map((heading) => heading.replace(/[^\p{L}\p{N}_\- ]/gu, '').replaceAll(' ', '-')), ...explicit];
}

/** TypeScript, Markdown and YAML files, and paths below compose/, that a text names and that do not exist. */
function missingFiles(path: string, text: string, known: readonly string[]): string[] {
  const named = /(?<![\w.*/<-])(?:[\w./-]*\w\.(?:ts|md|yaml)|compose\/[\w./-]*\w)(?![\w-])/g;
  const names = [...text.matchAll(named)].map(([name]) => name);
  const isThere = (name: string) => {
    const near = posix.normalize(posix.join(posix.dirname(path), name));
    const bare = name.replace(/^(\.\/)+/, '');
    return known.some(
      (file) => file === near || file === bare || file.endsWith(`/${bare}`) || file.startsWith(`${bare}/`),
    );
  };
  return [...new Set(names)].filter((name) => !isThere(name)).map((name) => `${path}: ${name}`);
}

/** Names that stand for a file of the reader's, or that a run writes. */
const FOR_EXAMPLE = [
  'accepted.yaml',
  'audit-answers.yaml',
  'my.yaml',
  'mine.yaml',
  'file.yaml',
  'failover.ts',
  'failover.test.ts',
  'index.md',
  'change.md',
  'bug-report.md',
  'runbook-script.md',
];
const isExample = (finding: string) => FOR_EXAMPLE.some((name) => finding.endsWith(`: ${name}`));
const withoutFences = (text: string) => text.replace(/^( *)```[\s\S]*?^\1```$/gm, '');

it('the generated sections are fresh: npm run tool -- table', () => {
  const unformatted = (text: string) =>
    text
      .replace(/-{3,}|\\/g, '')
      .replace(/\s+/g, ' ')
      .trim();
  for (const [page, sections] of Object.entries(derivedSections()))
    for (const [name, text] of Object.entries(sections))
      expect(unformatted(readSection(page, name)), `${page}: ${name}`).toBe(unformatted(text));
});

it('messages, comments, scenarios and pages name only pages and headings of the manual that exist', () => {
  const current = files.filter((path) => !/^(reports|src\/dev\/(released|histories))\/|\.png$/.test(path));
  expect(current.flatMap((path) => brokenManualPaths(path, read(path)))).toEqual([]);
});

it('no page and no message starts the command with npx, which would fetch that name from the registry', () => {
  const current = files.filter((path) => !/^src\/dev\/(released|histories)\//.test(path));
  expect(current.filter((path) => /npx\s+patroni-chaos/.test(read(path)))).toEqual([]);
});

describe.each(markdown)('%s', (path) => {
  it('links to files that exist', () => expect(brokenLinks(path, read(path))).toEqual([]));
  it('names files that exist', () => {
    const missing = missingFiles(path, withoutFences(read(path)), files);
    expect(missing.filter((finding) => !isExample(finding))).toEqual([]);
  });
});

describe('the comments of the sources', () => {
  it('name files that exist', () => {
    const missing = sources.flatMap((path) => missingFiles(path, commentsOf(read(path)), files));
    expect(missing.filter((finding) => !isExample(finding))).toEqual([]);
  });
});

describe('these rules', () => {
  it('see a file or a link that leads nowhere', () => {
    const known = ['src/verdict/judge/outage/outage.ts', 'docs/reference/findings.md'];
    const text =
      'judge/outage/outage.ts, `outage.ts` and findings.md; also profiles/*.yaml, judge/inage.ts and ../inage.ts.';
    expect(missingFiles('src/README.md', text, known)).toEqual([
      'src/README.md: judge/inage.ts',
      'src/README.md: ../inage.ts',
    ]);
    const paths = 'compose/etcd, compose/etcd/start and compose/etcd/stop.';
    expect(missingFiles('src/README.md', paths, ['compose/etcd/start'])).toEqual(['src/README.md: compose/etcd/stop']);
    const links =
      '[a](../README.md#limits) [b](../README.md#nowhere) <img src="none.svg"> [c](https://example.org)\n[1]: #one';
    expect(brokenLinks('src/README.md', links)).toEqual([
      'src/README.md: ../README.md#nowhere',
      'src/README.md: none.svg',
      'src/README.md: #one',
    ]);
  });

  it('see a message that names a page or a heading that the manual lacks', () => {
    const [page, heading] = ['guides/none.md', 'guides/install.md#nowhere'].map((path) => `docs/${path}`);
    const text = `See ${page}, ${heading} and docs/guides/install.md.`;
    expect(brokenManualPaths('a.ts', text)).toEqual([`a.ts: ${page}`, `a.ts: ${heading}`]);
  });

  it('read comments and nothing else', () => {
    const text = "/** judge.ts */\nconst b = 'b.ts'; // facts.ts\nfunction d(/* lsn.ts */) { // nodes.ts\n}";
    expect(commentsOf(text).split('\n')).toEqual(['/** judge.ts */', '// facts.ts', '/* lsn.ts */', '// nodes.ts']);
  });
});
