import { realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { UsageError } from '../../../core/errors.js';
import { nearestTo } from '../../../core/nearest-path.js';
import { readUserTextOrLatin1 } from '../../../core/user-text.js';
import { PATRONI_FILE, renderingHint } from '../../../cluster/deployment/foreign-files.js';
import type { Sources } from '../import-stack.js';
import { refuseStatements } from '../../../cluster/deployment/placeholders.js';
import { nodesOf, oneCluster, type Node } from './clusters.js';
import { linesOf, oneOfCopies, type Instance } from './copies.js';
import { withoutDrafts } from './drafts.js';
import { namesIn, orderEnvFiles, usedBy } from './env-files.js';
import { FILE_KINDS, type FileKind, type FileList, type Found, type Leave, type TakenFile } from './file-list.js';
import { haproxyInstances } from './haproxy-instances.js';
import { mainFiles, type MainFile } from './included.js';
import { poolerInstances } from './pooler-instances.js';
import { findProject, listProjectFiles } from './projects.js';
import { survey, type Candidate } from './survey.js';

export type FileOptions = Partial<Record<FileKind, string | readonly string[] | undefined>> & {
  /** Folders and files, which are known by their content. */
  paths?: readonly string[] | undefined;
  /** The scope of the cluster to read, where they have several. */
  cluster?: string | undefined;
  inventory?: string | readonly string[] | undefined;
  url?: string | undefined;
};

export interface FoundSources {
  /** Those of the options, and those that were found. `stack`: a stack file, where there is nothing else. */
  sources: Pick<Sources, FileKind | 'found' | 'deployed'> & { stack?: string };
  files: FileList;
}

/** An etcd, a keepalived or a PgBouncer that is found without one of these may serve anything. */
const OF_PATRONI = ['patroni', 'showConfig', 'haproxy'];
const OPTIONS = { showConfig: '--show-config', haproxy: '--haproxy', pgbouncer: '--pgbouncer' };

/**
 * Sorts the files at `paths` into the sources of an import. An option adds a file, but replaces those that were found
 * where a cluster has only one. @throws UsageError where it is not clear which files count, or none does.
 */
export async function findSources(options: FileOptions): Promise<FoundSources> {
  const choice = new Choice(options);
  const { candidates, paths, files, hints } = survey(options.paths ?? [], choice.leave);
  const { paths: roots = [], envFile = [], inventory } = options;
  const project = await findProject({ roots, files, envFile: [envFile].flat(), inventory });
  await choice.makeAmong(project ? [] : candidates);
  if (project) {
    choice.taken.push(...listProjectFiles(project));
    choice.sources.deployed = project.deployed;
    choice.hasCluster = true;
    for (const file of candidates) choice.leave(file, 'nothing deploys it');
  }
  const { taken } = choice;
  const left = choice.left.filter((file) => !taken.some(({ path }) => path === file.path));
  const isListed = new Set([...taken, ...left].map(({ path }) => resolve(path)));
  const unlisted = paths.filter((path) => !isListed.has(resolve(path)));
  const named = unlisted.filter((path) => options.paths?.some((one) => resolve(one) === resolve(path)));
  for (const path of named) left.push({ path, why: "not a file of the cluster's programs" });
  if (options.paths?.length && options.url === undefined && !choice.hasCluster)
    throw nothingIn(
      options.paths,
      [...left, ...taken.map(({ path }) => ({ path, why: 'it shows no Patroni' }))],
      hints,
    );
  const kindsNotGiven = FILE_KINDS.filter((kind) => !taken.some((one) => one.kind === kind));
  return { sources: choice.sources, files: { taken, left, others: unlisted.length - named.length, kindsNotGiven } };
}

/** Which files count. */
class Choice {
  readonly taken: TakenFile[] = [];
  readonly left: FileList['left'] = [];
  readonly sources: FoundSources['sources'] = {};
  /** Whether there is anything to audit. */
  hasCluster = false;
  private readonly texts: { text: string }[] = [];

  constructor(private readonly options: FileOptions) {}

  readonly leave: Leave = ({ path }, why) => void this.left.push({ path, why });

  async makeAmong(all: readonly Candidate[]): Promise<void> {
    const isGiven = ({ realPath, kind }: Candidate): boolean =>
      FILE_KINDS.some((option) => {
        const given = this.given(option).map(realPathOf);
        return (
          given.includes(realPath) ||
          (option === (kind === 'part' ? 'patroni' : kind) && given.includes(dirname(realPath)))
        );
      });
    const { nodes, files, takesDrafts } = await this.chooseNodes(all.filter((one) => !isGiven(one)));
    const of = (kind: Candidate['kind']): Promise<Candidate[]> => {
      const own = files.filter((one) => one.kind === kind);
      const option = (OPTIONS as Partial<Record<string, string>>)[kind];
      if (option === undefined || this.given(kind as FileKind).length === 0)
        return readWhole(withoutDrafts(own, takesDrafts, this.leave));
      for (const file of own) this.leave(file, `${option} names another`);
      return Promise.resolve([]);
    };
    this.take('patroni', nodes.flat());
    this.sources.patroni = this.options.patroni;
    if (nodes.length > 0)
      this.sources.found = { ...this.sources.found, patroni: nodes.map((node) => node.map(({ path }) => path)) };
    this.takeOne('showConfig', (await of('showConfig')).map(dynamicInstance), 'patroni.dynamic.json');
    this.takeOne('haproxy', haproxyInstances(await of('haproxy'), this.leave), 'haproxy.cfg');
    const poolers = await mainFiles('pgbouncer', await of('pgbouncer'));
    this.takeOne('pgbouncer', poolerInstances(poolers, nodes), 'pgbouncer.ini');
    this.noteIncluded('pgbouncer', poolers);
    this.take('etcd', await of('etcd'));
    const includers = files.filter(({ kind, draft }) => kind === 'includer' && draft === undefined);
    const keepalived = await mainFiles('keepalived', await of('keepalived'), includers);
    this.take(
      'keepalived',
      keepalived.map(({ file }) => file),
    );
    this.noteIncluded('keepalived', keepalived);
    this.take('vipManager', await of('vipManager'));
    this.hasCluster = this.taken.some(
      ({ path, kind }) => OF_PATRONI.includes(kind) || all.find((one) => one.path === path)?.isNamed !== false,
    );
    const chosen = all.filter((one) => one.kind === 'envFile' && isGiven(one));
    await this.takeVariables(files, { nodes, chosen, takesDrafts });
    this.takeStack(files.filter(({ kind }) => kind === 'stack'));
  }

  /** Also returns the other files, without those that lie nearer to another cluster. */
  private async chooseNodes(all: readonly Candidate[]) {
    const { url, cluster } = this.options;
    const own = all.filter(({ kind }) => kind === 'patroni');
    const hasOthers = url !== undefined || this.given('patroni').length > 0;
    const takesDrafts = !hasOthers && own.every(({ draft }) => draft !== undefined);
    const whole = await readWhole(withoutDrafts(own, takesDrafts, this.leave));
    // An audit without the nodes' files would look sound.
    for (const { text, path } of takesDrafts && whole.length === 0 ? own : [])
      refuseStatements(text, path, 'IMPORT_PATRONI', renderingHint(text, PATRONI_FILE));
    const parts = all.filter(({ kind, draft }) => kind === 'part' && draft === undefined);
    const found = nodesOf(whole, parts, this.leave);
    const nodes = oneCluster(found, this.options.paths?.length ? cluster : undefined);
    const isOurs = ({ path }: Found): boolean =>
      nodes.length === found.length || nearestTo(path, found, (node) => node).some((node) => nodes.includes(node));
    const others = all.filter(({ kind }) => kind !== 'patroni' && kind !== 'part');
    const strangers = [
      ...found.filter((node) => !nodes.includes(node)).flat(),
      ...others.filter((one) => !isOurs(one)),
    ];
    for (const file of new Set(strangers)) this.leave(file, 'of another cluster');
    return { nodes, files: others.filter(isOurs), takesDrafts };
  }

  private async takeVariables(
    files: readonly Candidate[],
    { nodes, chosen, takesDrafts }: { nodes: Node[]; chosen: Candidate[]; takesDrafts: boolean },
  ): Promise<void> {
    const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
    const own = files.filter(({ kind }) => kind === 'envFile');
    const given = FILE_KINDS.flatMap((kind) => (kind === 'envFile' || own.length === 0 ? [] : this.given(kind)));
    const texts = await Promise.all(given.filter(isFile).map((path) => readUserTextOrLatin1(path, 'a file')));
    const isUsed = usedBy([...this.texts, ...texts.map((text) => ({ text }))]);
    const used = own.filter((file) => namesIn(file).some(isUsed));
    const plain = await readWhole(withoutDrafts(used, takesDrafts && chosen.length === 0, this.leave));
    const named = used.length === 0 ? [] : await readWhole(chosen);
    const hosts = [this.sources.etcd, this.sources.keepalived, this.sources.vipManager].map((paths) => paths ?? []);
    const ordered = orderEnvFiles([...plain, ...named], { nodes, hosts, isUsed, chosen: named }, this.leave);
    this.take(
      'envFile',
      ordered.filter((file) => plain.some((one) => one === file)),
    );
    const namesNode = (file: Found): boolean =>
      namesIn(file).some((name) => /^PATRONI_(SCOPE|CONFIGURATION)$/.test(name));
    this.hasCluster ||= [...plain, ...chosen].some(namesNode);
  }

  /** A stack file holds a whole cluster, so it counts only alone. */
  private takeStack(files: readonly Found[]): void {
    const [only, second] = files;
    if (!only || second || this.hasCluster || this.options.url !== undefined) {
      for (const file of files) this.leave(file, 'a stack file; --stack reads it');
      return;
    }
    this.taken.push({ path: only.path, kind: 'stack' });
    this.sources.stack = only.path;
    this.hasCluster = true;
  }

  private takeOne(kind: keyof typeof OPTIONS, instances: readonly Instance[], usualName: string): void {
    const { chosen, copies } = oneOfCopies(instances, { usualName, option: OPTIONS[kind] }, this.leave);
    this.take(kind, chosen);
    for (const copy of copies) this.taken.push({ ...copy, kind });
  }

  private take(kind: FileKind, files: readonly Found[]): void {
    const paths = [...new Set(files.map(({ path }) => path)), ...this.given(kind)];
    this.taken.push(...paths.map((path) => ({ path, kind })));
    this.texts.push(...files);
    const isSingle = ['showConfig', 'pgbouncer'].includes(kind);
    if (paths.length > 0) Object.assign(this.sources, { [kind]: isSingle ? paths[0] : paths });
  }

  private noteIncluded(kind: FileKind, mains: readonly MainFile[]): void {
    for (const { file, included, lines } of mains.filter((one) =>
      this.taken.some(({ path }) => path === one.file.path),
    )) {
      this.texts.push(...lines);
      for (const path of included.filter((one) => !this.taken.some((other) => other.path === one)))
        this.taken.push({ path, kind, includedBy: file.path });
    }
  }

  private given(kind: FileKind): string[] {
    return [this.options[kind] ?? []].flat();
  }
}

/** The option's reader says so if the file is not there. */
function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}

/** @throws as readUserTextOrLatin1, for a file that is too large or in another encoding. */
async function readWhole(files: readonly Candidate[]): Promise<Candidate[]> {
  const whole: Candidate[] = [];
  for (const file of files) whole.push({ ...file, text: await readUserTextOrLatin1(file.path, 'a configuration') });
  return whole;
}

function dynamicInstance(file: Found): Instance {
  return { files: [file], lines: linesOf(file, (line) => line.replace(/(^|\s)#.*/, '').trimEnd()) };
}

function nothingIn(paths: readonly string[], left: FileList['left'], hints: ReadonlyMap<string, string>): UsageError {
  const first = left.find(({ path }) => hints.has(path) && !/compose|\.service/.test(path)) ?? left[0];
  const shown = left.slice(0, 5).map(({ path, why }) => `  ${path}: ${why}`);
  const more = left.length > shown.length ? [`  and ${left.length - shown.length} more`] : [];
  const message = `expected a patroni.yml in ${paths.map((path) => (path === '.' ? 'this folder' : path)).join(', ')}, got none${left.length > 0 ? '. Left:' : ''}`;
  const fromHosts = 'Give the patroni.yml of each node as it runs, or read the hosts with --ssh HOSTS.';
  return new UsageError([message, ...shown, ...more].join('\n  '), {
    code: 'NOTHING_TO_IMPORT',
    hint: hints.get(first?.path ?? '') ?? fromHosts,
  });
}
