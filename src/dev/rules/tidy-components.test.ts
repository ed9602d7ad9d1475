import { describe, expect, it } from 'vitest';
import { CONSUMER_NAMES } from '../../cluster/components/consumer-models.js';
import { DCS_NAMES } from '../../cluster/components/dcs-models.js';
import { PROXY_NAMES, ROUTER_NAMES } from '../../cluster/components/router-models.js';
import { importsOf } from './imports.js';
import { isExempt, sourceFiles, type SourceFile } from './sources.js';
import { walk, type Node } from './syntax.js';

/** What the code may know of DCS, routers and ports: as tidy.test.ts, which has the other rules. */

/** The homes of a stack's `programs`, which have a model of each program: how a twin runs it, and how a rule follows it. */
const isOfPrograms = (path: string) => /^(cluster\/topology\/programs|rules\/way)\//.test(path);

/** Where the name of a router or a DCS may be asked for: its own folder. */
const inFolderOf = (path: string, names: readonly string[]) =>
  names.some(
    (name) => path.startsWith(`cluster/components/${name}/`) || path.startsWith(`deployment/programs/${name}/`),
  );

/** "run/run.ts: role === 'haproxy'" for each place that asks which router there is instead of asking the route. */
function asksForRouters(files: readonly SourceFile[], names: readonly string[]): string[] {
  const name = `['"](?:${names.join('|')})['"]`;
  const asking = [`[\\w.)\\]]+\\s*[!=]==?\\s*${name}`, `${name}\\s*[!=]==?`, `\\bcase ${name}`, `\\.get\\(${name}\\)`];
  const pattern = new RegExp(asking.join('|'), 'g');
  return files
    .filter((file) => !isExempt(file) && !inFolderOf(file.path, names) && !isOfPrograms(file.path))
    .flatMap(({ path, text }) => [...text.matchAll(pattern)].map(([found]) => `${path}: ${found}`));
}

/** Where a DCS or a consumer may be named, besides its folder: the lists of all of them, and of all settings. */
const LISTS = [
  'cluster/components/consumer-models.ts',
  'cluster/components/consumers.ts',
  'cluster/components/dcs-models.ts',
  'cluster/components/dcs-quota.ts',
  'cluster/components/dcs-registry.ts',
  'cluster/components/process-models.ts',
  'cluster/components/settings-table.ts',
  'deployment/deployment.ts',
  'deployment/from-stack.ts',
  'deployment/load.ts',
  'deployment/registry.ts',
];

/**
 * "run/run.ts: role === 'etcd'" for each place that asks which DCS or consumer it has, or knows the folder of one,
 * instead of asking the interface.
 */
function asksForComponents(files: readonly SourceFile[], names: readonly string[]): string[] {
  const name = `['"](?:${names.join('|')})['"]`;
  const asking = [
    `\\w+ ?[!=]==? ?${name}`,
    `${name} ?[!=]==? ?\\w+`,
    `\\bcase ${name}`,
    `\\b(?:role|component): ${name}(?! as)`,
    `${name}[^\\]\\n]*\\]\\.includes\\(`,
  ];
  const pattern = new RegExp(asking.join('|'), 'g');
  return files
    .filter(
      (file) =>
        !isExempt(file) && !inFolderOf(file.path, names) && !LISTS.includes(file.path) && !isOfPrograms(file.path),
    )
    .flatMap((file) => [
      ...[...file.text.matchAll(pattern)].map(([found]) => `${file.path}: ${found}`),
      ...importsOf(file)
        .filter(({ of }) => inFolderOf(of, names))
        .map(({ of }) => `${file.path} imports ${of}`),
    ]);
}

/** Ports of the topologies. Histories from before routes were recorded had two of them. */
const PORTS = /\b(?:5000|5001|5432|7000|8008|2379)\b/;
const FORMER_PORTS = 'history/route.ts';
/** A name that says that the number is a length of time. */
const IN_MS = /ms$/i;
/** A component's own model, which may list the ports where it usually listens. */
const MODEL = /^cluster\/components\/[\w-]+\/model\.ts$/;

/**
 * "run/load/targets.ts: 5432" for each port outside topologies: as text, or as a number that is neither a length of time by
 * its name, nor part of a calculation or of a list that is not named after ports.
 */
function namesPorts(files: readonly SourceFile[]): string[] {
  return files
    .filter((file) => PORTS.test(file.text) && !isExempt(file) && file.path !== FORMER_PORTS)
    .flatMap((file) => {
      const found: string[] = [];
      walk(file, (node, around) => {
        const value = node.type === 'Literal' ? node.value : node.type === 'TemplateElement' ? node.value.raw : null;
        const mayBePort = typeof value === 'string' || (typeof value === 'number' && !isLength(file, around));
        if (mayBePort && PORTS.test(String(value))) found.push(`${file.path}: ${value}`);
      });
      return found;
    });
}

/** Whether the nodes around a number say that it is no port. */
function isLength(file: SourceFile, around: readonly Node[]): boolean {
  const [parent] = around;
  if (parent?.type === 'Property') return !/port|container/i.test(nameOf(file, parent));
  if (parent?.type === 'VariableDeclarator' || parent?.type === 'AssignmentPattern')
    return IN_MS.test(nameOf(file, parent));
  return parent?.type === 'BinaryExpression' || (parent?.type === 'ArrayExpression' && !isListOfPorts(file, around));
}

function isListOfPorts(file: SourceFile, around: readonly Node[]): boolean {
  const named = around.find(({ type }) => type === 'VariableDeclarator' || type === 'Property');
  return named !== undefined && /port/i.test(nameOf(file, named)) && !MODEL.test(file.path);
}

/** The name with which a property, a variable or a parameter begins. */
function nameOf({ text }: SourceFile, { start, end }: Node): string {
  return /\w+/.exec(text.slice(start, end))?.[0] ?? '';
}

const sources = sourceFiles();

describe('src/', () => {
  it('asks the route, and not which router it is', () => {
    expect(asksForRouters(sources, [...ROUTER_NAMES, ...PROXY_NAMES])).toEqual([]);
  });
  it('asks the DCS, whichever it is', () => expect(asksForComponents(sources, DCS_NAMES)).toEqual([]));
  it('asks the consumer, whichever it is', () => expect(asksForComponents(sources, CONSUMER_NAMES)).toEqual([]));
  it('names no port of a topology', () => expect(namesPorts(sources)).toEqual([]));
});

describe('these rules', () => {
  const file = (path: string, ...lines: string[]) => ({ path, text: lines.join('\n') });

  it('see which code asks for the name of a router, outside its folder and tests', () => {
    const asking = ["if (role === 'haproxy') return;", "if ('haproxy' !== router) return;", "    case 'haproxy':"];
    expect(asksForRouters([file('run/a.ts', ...asking)], ['haproxy', 'libpq'])).toHaveLength(asking.length);
    const allowed = [
      file('cluster/components/haproxy/a.ts', ...asking),
      file('run/a.test.ts', ...asking),
      file('run/b.ts', "const names = ['haproxy'];", "if (role === 'patroni') return;"),
    ];
    expect(asksForRouters(allowed, ['haproxy', 'libpq'])).toEqual([]);
  });

  it('see which code asks for the name of a DCS, outside its folder and tests', () => {
    const asking = [
      "if (node.role === 'etcd') skip();",
      "if ('consul' !== role) skip();",
      "switch (role) { case 'etcd': }",
      "const needs = { role: 'consul', count: 1 };",
      "const isDcs = ['etcd', 'consul'].includes(role);",
      "import { readEtcd } from '../cluster/components/etcd/client.js';",
    ];
    const found = asksForComponents([file('run/a.ts', ...asking)], ['etcd', 'consul']);
    expect(found).toHaveLength(asking.length);
    expect(found).toContain("run/a.ts: role === 'etcd'");
    expect(found).toContain('run/a.ts imports cluster/components/etcd/client');
    const allowed = [
      file('cluster/components/etcd/client.ts', ...asking),
      file('cluster/components/dcs-models.ts', ...asking),
      file('run/a.test.ts', ...asking),
      file('run/b.ts', "record({ src: 'etcd-watch' });", "if (target === 'etcd-leader') skip();"),
    ];
    expect(asksForComponents(allowed, ['etcd', 'consul'])).toEqual([]);
  });

  it('see a port, and no length of time', () => {
    const ports = [
      'const POSTGRES = 5432;',
      'endpointOf(node, 8008);',
      "const text = 'port 5000';",
      'const more = `${host}:5001`;',
      'const at = { port: 2379 };',
      'const USUAL_PORTS = [5000, 6432] as const;',
    ];
    expect(namesPorts([file('run/a.ts', ...ports)])).toHaveLength(ports.length);
    const allowed = [
      file('history/route.ts', ...ports),
      file('run/a.test.ts', ...ports),
      file('cluster/components/haproxy/model.ts', 'const process = { usualPorts: [5000, 5001] };'),
      file(
        'run/b.ts',
        'const WAIT_MS = 5000;',
        'const half = ms / 5000;',
        'const values = [500, 5000];',
        '// port 5432',
      ),
    ];
    expect(namesPorts(allowed)).toEqual([]);
  });
});
