import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { packageRoot } from '../../core/paths.js';
import { FAULTS } from '../../scenario/faults/registry.js';
import { importsOf, type Import } from './imports.js';
import { isExempt, sourceFiles, type SourceFile } from './sources.js';

/** The folders of src/ with their parts. Each imports only those before it, types included, so there is no cycle. */
const ORDER = Object.entries({
  core: [],
  history: [],
  infra: ['docker', 'remote', 'images', 'setup'],
  cluster: ['procedures', 'components', 'topology', 'state', 'source'],
  scenario: ['workload', 'clients', 'faults', 'steps', 'file'],
  targets: [
    ...['stack', 'inspect', 'scripts', 'shared', 'find', 'compose', 'lab', 'ssh', 'containers', 'kube'],
    ...['registry.ts', 'place.ts', 'name-target.ts', 'restore-projects.ts', 'left.ts'],
  ],
  verdict: ['hazards', 'model', 'measure', 'checks', 'explain', 'judge', 'report'],
  run: [],
  // The empty name stands for all that lies in no other part.
  deployment: ['', 'sources', 'input'],
  rules: ['', 'weigh', 'question'],
  commands: ['request', 'campaign', 'change', 'bisect', 'library', 'hatest', 'explore'],
  'index.ts': [],
  'vitest.ts': [],
  // The harness ends here.
  audit: ['watch', '', 'game-day'],
  cli: [],
  dev: [],
}).flatMap(([folder, parts]) => (parts.length === 0 ? folder : parts.map((part) => posix.join(folder, part))));

/** The packages that the judge and the reports may load. Any other one counts as a driver. */
const HARMLESS_PACKAGES = [
  ...['zod', 'yaml', 'asciichart', 'picocolors', 'fastest-levenshtein', 'diff'],
  ...['node:async_hooks', 'node:crypto', 'node:fs', 'node:os', 'node:path', 'node:url', 'node:util'],
];

/** Our own code that acts on a cluster, even where it is given its connection and imports none. */
const ACTING_FILES = [
  /^(infra|targets|run)\//,
  /^scenario\/workload\//,
  /^scenario\/faults\/(inject\/|undo\/|commits\/|injector$|prepare$)/,
  /^scenario\/steps\/actions$/,
  /^cluster\/components\/[\w-]+\/(client|observer|router|dcs|consumer)$/,
];

function isDriver({ of, isLocal, names }: Import): boolean {
  if (isLocal) return ACTING_FILES.some((pattern) => pattern.test(of));
  // `isIP` only looks at a text.
  if (of === 'node:net') return names?.join() !== 'isIP';
  return !HARMLESS_PACKAGES.includes(of);
}

/** The rules read a user's files with more of our code, but need neither a database nor an engine. */
const isClientLibrary = ({ of }: Import) => ['pg', 'dockerode', 'testcontainers', 'etcd3'].includes(of);

const MAY_PRINT = ['cli', 'verdict/report', 'dev'];
/** Written in pieces, so that this file does not contain what it looks for. */
const REGISTRIES = [
  'docker' + '.io/',
  'registry.npm' + 'js',
  'deb.' + 'debian.org',
  'quay' + '.io',
  'ghcr' + '.io',
  'pypi' + '.org',
];

/** A program's part of the deployment lies in its own folder. */
function folderOf(path: string): string {
  if (/^cluster\/components\/[\w-]+\/source\//.test(path)) return 'cluster/source';
  const around = ORDER.filter((folder) => `${path}/`.startsWith(`${folder}/`));
  return around.toSorted((a, b) => b.length - a.length)[0] ?? '';
}

/** "judge/judge.ts imports run/steps" for each arrow that runs the wrong way. */
function wrongArrows(files: readonly SourceFile[]): string[] {
  return files
    .filter((file) => !isExempt(file))
    .flatMap((file) => {
      const allowed = ORDER.slice(0, ORDER.indexOf(folderOf(file.path)) + 1);
      if (allowed.length === 0) return [`${file.path} is in a folder that has no place in the order`];
      return importsOf(file)
        .filter(({ of, isLocal }) => isLocal && !allowed.includes(folderOf(`${of}.ts`)))
        .map(({ of, isType }) => `${file.path} imports ${isType ? 'a type of ' : ''}${of}`);
    });
}

/**
 * "verdict/judge/a > core/b > pg" for each forbidden import that a folder reaches, with the shortest chain to it.
 * An `import()` counts like any other import of a value.
 */
function driversReached(files: readonly SourceFile[], folder: string, isForbidden = isDriver): string[] {
  const byName = new Map(files.filter((file) => !isExempt(file)).map((file) => [file.path.replace(/\.ts$/, ''), file]));
  const chains = new Map([...byName.keys()].filter((name) => name.startsWith(folder)).map((name) => [name, name]));
  if (chains.size === 0) throw new Error(`no file in ${folder}`);
  const found: string[] = [];
  for (const [name, chain] of chains) {
    const file = byName.get(name);
    for (const one of file ? importsOf(file) : []) {
      if (one.isType) continue;
      if (isForbidden(one)) found.push(`${chain} > ${one.of}`);
      else if (one.isLocal && !chains.has(one.of)) chains.set(one.of, `${chain} > ${one.of}`);
    }
  }
  return found;
}

/** The files that are loaded at once with these, themselves included. */
function listLoaded(files: readonly SourceFile[], entries: readonly string[]): string[] {
  const byName = new Map(files.map((file) => [file.path.replace(/\.ts$/, ''), file]));
  const loaded = new Set(entries);
  for (const name of loaded) {
    const file = byName.get(name);
    const imports = file ? importsOf(file) : [];
    for (const { of, isLocal, isType, isOnDemand } of imports) if (isLocal && !isType && !isOnDemand) loaded.add(of);
  }
  return [...loaded];
}

/** The command line, and each file that `run leader-kill` loads on demand. */
const PLAIN_RUN = [
  'cli/main',
  'commands/request/mask-options',
  'cli/run/run',
  'run/stack/image-needs',
  'run/jobs/local',
  'verdict/judge/judge',
  'run/output/reports',
  'cli/run/print-run',
];
const FOR_USERS_CLUSTERS = /^(targets\/(ssh|kube|compose|containers|shared|find)|deployment|rules|audit)\//;
/** The command line needs these to define its options. What they import counts. */
const OPTION_PARSERS = ['deployment/fix', 'deployment/input/parse-facts'];

/** Where a fault's name may be asked for: its own files. */
const FAULT_FILES = /^scenario\/faults\/(kinds|inject)\//;

/**
 * "measure/rejoin/rejoin.ts: fault === 'kill'" for each place that asks which fault it has instead of asking the fault: a
 * comparison, a switch, a list of names, or a table by names.
 */
function asksForFaults(files: readonly SourceFile[], names: readonly string[]): string[] {
  const name = `['"](?:${names.join('|')})['"]`;
  const asking = [
    `\\bfault\\s*[!=]==?\\s*${name}`,
    `${name}\\s*[!=]==?\\s*[\\w.]*\\bfault\\b`,
    `\\bswitch \\([\\w.]*\\bfault\\)`,
    `\\.includes\\([\\w.]*\\bfault\\)`,
    `\\.has\\([\\w.]*\\bfault\\)`,
    `\\bRecord<(?:FaultName|FaultStep\\['fault'\\])`,
    `\\b(?:FaultName|FaultStep\\['fault'\\])\\[\\]`,
    `(?:FaultParameters|FaultStep) & \\{ fault: ${name}`,
  ];
  const pattern = new RegExp(asking.join('|'), 'g');
  return files
    .filter((file) => !isExempt(file) && !FAULT_FILES.test(file.path))
    .flatMap(({ path, text }) => [...text.matchAll(pattern)].map(([found]) => `${path}: ${found}`));
}

/** The targets, the ways to their nodes, and the reader of what runs have stored of them. */
const KNOWS_TARGETS = ['targets/', 'deployment/sources/', 'infra/remote/', 'cluster/topology/project.ts', 'dev/'];

/** "run/run.ts: ref.via ===" for each place that asks which target it has, or imports one of a user's targets. */
function asksForTargets(files: readonly SourceFile[]): string[] {
  const asking = [
    /\bvia\s*[!=]==?\s*['"]/,
    /(?:switch \(|includes\()[\w.]*\bref\.via\)/,
    /\b(?:options|request|source|kept)\.(?:ssh|kube|compose)\b/,
    /\bproject\??\.(?:hosts|namespace)\b/,
    /\btargets\/(?!(?:stack|inspect|shared|lab)\/)[\w-]+\//,
  ];
  const pattern = new RegExp(asking.map(({ source }) => source).join('|'), 'g');
  return files
    .filter((file) => !isExempt(file) && !KNOWS_TARGETS.some((own) => file.path.startsWith(own)))
    .flatMap(({ path, text }) => [...text.matchAll(pattern)].map(([found]) => `${path}: ${found}`));
}

const printing = (files: readonly SourceFile[]) =>
  files
    .filter(({ path, text }) => /\bconsole\s*\./.test(text) && !MAY_PRINT.includes(folderOf(path)))
    .map(({ path }) => path);

const root = packageRoot();
const sources = sourceFiles();

describe('src/', () => {
  it('imports only from earlier folders', () => expect(wrongArrows(sources)).toEqual([]));
  it('loads no file of the audit with the harness', () => {
    const harness = ['index', 'vitest', 'run/run', 'commands/campaign/run-campaign'];
    expect(harness.filter((path) => !sources.some((file) => file.path === `${path}.ts`))).toEqual([]);
    expect(listLoaded(sources, harness).filter((path) => path.startsWith('audit/'))).toEqual([]);
  });
  it("loads nothing for a user's own cluster or files in a plain run", () => {
    expect(PLAIN_RUN.filter((path) => !sources.some((file) => file.path === `${path}.ts`))).toEqual([]);
    const loaded = listLoaded(sources, PLAIN_RUN).filter((path) => !OPTION_PARSERS.includes(path));
    expect(loaded.filter((path) => FOR_USERS_CLUSTERS.test(path))).toEqual([]);
  });
  it('loads the code of a run only when the library starts one', () => {
    const loaded = listLoaded(sources, ['index', 'vitest']);
    expect(loaded.filter((path) => path === 'run/run' || path === 'targets/stack/stack')).toEqual([]);
  });
  it('judges and reports without a driver', () => expect(driversReached(sources, 'verdict/')).toEqual([]));
  it('applies the rules without a database or an engine', () => {
    expect(driversReached(sources, 'rules/registry', isClientLibrary)).toEqual([]);
  });
  it('prints only where a person reads', () => expect(printing(sources)).toEqual([]));
  it('asks a target what it can do, and not which one it is', () => expect(asksForTargets(sources)).toEqual([]));
  it('asks a fault what it does, and not which one it is', () => {
    const names = FAULTS.map(({ name }) => name);
    expect(asksForFaults(sources, names)).toEqual([]);
  });
});

describe('the repository', () => {
  it('names no registry: they are configured on the machine', () => {
    const tracked = execFileSync('git', ['ls-files', '-z'], { cwd: root, encoding: 'utf8' })
      .split('\0')
      .filter(Boolean);
    const naming = tracked.filter((path) => {
      const text = readIfThere(join(root, path));
      return REGISTRIES.some((registry) => text.includes(registry));
    });
    expect(naming).toEqual([]);
  });
});

/** A file may be listed and already deleted in the work tree. */
function readIfThere(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}

describe('these rules', () => {
  const file = (path: string, ...lines: string[]) => ({ path, text: lines.join('\n') });

  it('see an arrow that runs the wrong way, in every form of import', () => {
    const bad = [
      file(
        'verdict/judge/a.ts',
        "import { x } from '../../run/steps.js';",
        "import type { Y } from '../../cli/main.js';",
      ),
      file('core/b.ts', "export * from '../history/events.js';"),
      file('cluster/topology/c.ts', "const d = await import('../../targets/stack/engine.js');"),
      file('targets/stack/e.ts', "import { F } from '../../history/events.js';", "import { G } from './g.js';"),
      file('attic/h.ts', ''),
    ];
    expect(wrongArrows(bad)).toEqual([
      'verdict/judge/a.ts imports run/steps',
      'verdict/judge/a.ts imports a type of cli/main',
      'core/b.ts imports history/events',
      'cluster/topology/c.ts imports targets/stack/engine',
      'attic/h.ts is in a folder that has no place in the order',
    ]);
  });

  it('see what is loaded behind another file, and not behind a type or on demand', () => {
    const files = [
      file('run/a.ts', "import './b.js';", "import type { C } from '../audit/c.js';", "await import('../audit/d.js');"),
      file('run/b.ts', "export * from '../audit/e.js';"),
    ];
    expect(listLoaded(files, ['run/a'])).toEqual(['run/a', 'run/b', 'audit/e']);
  });

  it.each([
    ["import pg from 'pg';", 'pg'],
    ["const { execa } = await import('execa');", 'execa'],
    ["export { spawn } from 'node:child_process';", 'node:child_process'],
    ["import { connect, isIP } from 'node:net';", 'node:net'],
    ["import * as isIP from 'node:net';", 'node:net'],
    ["import { type Engine } from '../infra/docker/engine.js';", 'infra/docker/engine'],
    ["import '../scenario/faults/inject/cpu.js';", 'scenario/faults/inject/cpu'],
    ["import '../cluster/components/etcd/observer.js';", 'cluster/components/etcd/observer'],
    ["import type { Client } from 'pg';", null],
    ["import { isIP, type Socket } from 'node:net';", null],
    ["import '../cluster/components/etcd/model.js';", null],
  ])('see whether a driver is behind other files: %s', (line, driver) => {
    const files = [
      file('verdict/judge/a.ts', "import { b } from '../../core/b.js';"),
      file('core/b.ts', "import './c.js';"),
      file('core/c.ts', "import './b.js';", line),
    ];
    expect(driversReached(files, 'verdict/')).toEqual(driver ? [`verdict/judge/a > core/b > core/c > ${driver}`] : []);
  });

  it('see which code asks for the name of a fault, outside its file and tests', () => {
    const asking = [
      "if (step.fault === 'kill') return;",
      "if ('stop' !== injection.fault) return;",
      'switch (step.fault) {',
      "const silent = ['kill', 'stop'].includes(step.fault);",
      'const modes: Record<FaultName, string> = {};',
      "const over: readonly FaultStep['fault'][] = [];",
      "function f(step: FaultStep & { fault: 'kill' }) {}",
    ];
    const found = asksForFaults([file('verdict/judge/a.ts', ...asking)], ['kill', 'stop']);
    expect(found).toHaveLength(asking.length);
    expect(found[0]).toBe("verdict/judge/a.ts: fault === 'kill'");
    const allowed = [
      file('scenario/faults/kinds/kill.ts', ...asking),
      file('verdict/judge/a.test.ts', ...asking),
      file('verdict/judge/b.ts', "if (signal === 'kill') return;", 'if (step.fault === earlier.fault) return;'),
    ];
    expect(asksForFaults(allowed, ['kill', 'stop'])).toEqual([]);
  });

  it('see which code asks for its target, outside the targets', () => {
    const asking = [
      "if (node.ref.via === 'ssh') return;",
      'switch (ref.via) {',
      "if (['ssh', 'kube'].includes(record.ref.via)) return;",
      'if (options.kube !== undefined) return;',
      'const isReal = stack.project?.hosts;',
      "import { findOnHosts } from '../targets/ssh/find.js';",
    ];
    expect(asksForTargets([file('run/a.ts', ...asking)])).toHaveLength(asking.length);
    const allowed = [file('targets/ssh/a.ts', ...asking), file('run/b.ts', "import '../targets/shared/target.js';")];
    expect(asksForTargets(allowed)).toEqual([]);
  });

  it('see which files print', () => {
    const files = [file('core/a.ts', 'console.log(1)'), file('cli/b.ts', 'console.log(1)')];
    expect(printing(files)).toEqual(['core/a.ts']);
  });
});
