import { realpathSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { groupHaproxyFiles, servesDatabase } from '../../programs/haproxy/collect.js';
import { openLocalFiles } from '../../../cluster/source/file-system.js';
import { PATRONI_FILE, adviseOnTemplate } from '../../../cluster/source/foreign-files.js';
import { refuseStatements } from '../../../cluster/source/placeholders.js';
import type { Launch } from '../../../cluster/source/source.js';
import { nearestTo } from '../../../core/nearest-path.js';
import { readProgramText } from '../../../core/user-text.js';
import { saySame } from '../../file-forms.js';
import { findUnitProxy } from '../proxy-units.js';
import { nodesOf, oneCluster, type Node } from './clusters.js';
import { withoutDrafts } from './drafts.js';
import { chooseDynamicConfig } from './dynamic-config.js';
import { namesIn, orderEnvFiles, usedBy } from './env-files.js';
import {
  FILE_KINDS,
  OPTION_KEYS,
  raiseDoubt,
  type FileKind,
  type Found,
  type Leave,
  type TakenFile,
} from './file-list.js';
import type { FileOptions, FoundSources } from './find-sources.js';
import { isNodeConfig } from './fill-gaps.js';
import { findReferencedFiles } from './referenced-files.js';
import type { Candidate } from './survey.js';
import { isFile } from './walk.js';

/** An etcd, a keepalived or a PgBouncer that is found without one of these may serve anything. */
const OF_PATRONI = ['patroni', 'showConfig', 'haproxy'];
const OPTIONS = { showConfig: '--show-config', haproxy: '--haproxy', pgbouncer: '--pgbouncer' };

/** Chooses among files of which no deployment tool says where they run. */
export class LooseChoice {
  readonly taken: TakenFile[] = [];
  readonly sources: FoundSources['sources'] = {};
  /** Whether there is anything to audit. */
  hasCluster = false;
  /** Whether a file has variables of Patroni itself. */
  hasPatroniVariables = false;
  private readonly texts: { text: string }[] = [];

  constructor(
    private readonly options: FileOptions,
    private readonly leave: Leave,
  ) {}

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
      const isGivenToo = this.given(kind as FileKind).length > 0;
      const takes = takesDrafts ? 'drafts' : isGivenToo ? 'named' : 'plain-templates';
      if (option === undefined || !isGivenToo)
        return readWhole(withoutDrafts(isGivenToo ? this.omitReplaced(own) : own, takes, this.leave));
      for (const file of own) this.leave(file, `${option} names another`);
      return Promise.resolve([]);
    };
    this.takeProgram('patroni', this.withSupplements(this.withSupplements(nodes, files, 'unit'), files, 'hba'));
    const dynamic = await of('showConfig');
    const given = dynamic.length > 0 ? await this.readGiven(['patroni']) : [];
    const shown = chooseDynamicConfig(dynamic, [...nodes.flat(), ...given], this.leave);
    this.sources.showConfig = this.take('showConfig', shown)[0];
    this.takeProxies(await of('haproxy'));
    await this.takeMainFiles('pgbouncer', await of('pgbouncer'));
    this.takeProxyUnits(files.filter(({ kind }) => kind === 'proxyUnit'));
    this.takeProgram('etcd', await of('etcd'));
    const includers = files.filter(({ kind, draft }) => kind === 'includer' && draft === undefined);
    await this.takeMainFiles('keepalived', await of('keepalived'), includers);
    this.takeProgram('vip-manager', await of('vipManager'));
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
    const files = all.filter(({ kind }) => kind === 'patroni');
    const own = this.given('patroni').some(isNodeConfig) ? this.omitReplaced(files) : files;
    const hasOthers = url !== undefined || this.given('patroni').length > 0;
    const takesDrafts = !hasOthers && own.every(({ draft }) => draft !== undefined);
    const whole = await readWhole(withoutDrafts(own, takesDrafts ? 'drafts' : 'named', this.leave));
    // An audit without the nodes' files would look sound.
    for (const { text, path } of takesDrafts && whole.length === 0 ? own : [])
      refuseStatements(text, path, 'IMPORT_PATRONI', adviseOnTemplate(text, PATRONI_FILE));
    const parts = all.filter(({ kind, draft }) => kind === 'part' && draft === undefined);
    const found = nodesOf(whole, parts, this.leave);
    const { paths: roots = [] } = this.options;
    const paths = all.flatMap(({ path, draft }) => (draft === undefined || takesDrafts ? path : []));
    const nodes = oneCluster(found, roots.length > 0 ? cluster : undefined, { roots, paths });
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

  /** Leaves the templates and examples of a program whose deployed files an option names. */
  private omitReplaced(files: readonly Candidate[]): Candidate[] {
    const replaced = files.filter(({ draft, isNamed }) => draft !== undefined && !isNamed);
    for (const file of replaced) this.leave(file, 'an option names another');
    return files.filter((file) => !replaced.includes(file));
  }

  private async takeVariables(
    files: readonly Candidate[],
    { nodes, chosen, takesDrafts }: { nodes: Node[]; chosen: Candidate[]; takesDrafts: boolean },
  ): Promise<void> {
    const own = files.filter(({ kind }) => kind === 'envFile');
    const given = await this.readGiven(FILE_KINDS.filter((kind) => kind !== 'envFile' && own.length > 0));
    const isUsed = usedBy([...this.texts, ...given]);
    const used = own.filter((file) => namesIn(file).some(isUsed));
    const plain = await readWhole(
      withoutDrafts(used, takesDrafts && chosen.length === 0 ? 'drafts' : 'named', this.leave),
    );
    const named = used.length === 0 ? [] : await readWhole(chosen);
    const hosts = ['etcd', 'keepalived', 'vipManager'].map((kind) =>
      this.taken.flatMap((one) => (one.kind === kind && !one.includedBy ? one.path : [])),
    );
    const ordered = orderEnvFiles([...plain, ...named], { nodes, hosts, isUsed, chosen: named }, this.leave);
    const paths = this.take(
      'envFile',
      ordered.filter((file) => plain.some((one) => one === file)),
    );
    if (paths.length > 0) this.sources.envFile = paths;
    const namesNode = (file: Found): boolean =>
      namesIn(file).some((name) => /^PATRONI_(SCOPE|CONFIGURATION)$/.test(name));
    this.hasPatroniVariables = [...plain, ...chosen].some(namesNode);
    this.hasCluster ||= this.hasPatroniVariables;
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

  /** Adds to each node the one file of that kind that lies beside its own, or in its host's folder. */
  private withSupplements(nodes: readonly Node[], all: readonly Candidate[], kind: 'hba' | 'unit'): Node[] {
    const files = all.filter((file) => file.kind === kind);
    const joined = nodes.map((node) => {
      const own = files.filter(({ path, draft }) => {
        const owners = nearestTo(path, nodes, (one) => one.slice(0, 1));
        const isNear =
          kind === 'unit' || owners.length < nodes.length || dirname(path) === dirname(node[0]?.path ?? '');
        return draft === undefined && isNear && owners.includes(node);
      });
      return own.length === 1 ? [...node, ...own] : node;
    });
    const mayCount = kind === 'hba' && nodes.some((node) => !node.some(({ text }) => /^ +pg_hba:/m.test(text)));
    for (const file of files.filter((one) => !joined.flat().includes(one)))
      this.leave(file, file.draft ?? 'no file says which node has it', mayCount ? raiseDoubt('patroni') : undefined);
    return joined;
  }

  private takeProxies(files: readonly Found[]): void {
    const proxies = groupHaproxyFiles(files).filter(servesDatabase);
    for (const file of files)
      if (!proxies.flat().includes(file)) this.leave(file, 'an HAProxy without a port for PostgreSQL');
    this.takeProgram('haproxy', this.withoutVariants(proxies, 'haproxy.cfg'));
  }

  private takeProxyUnits(files: readonly Candidate[]): void {
    for (const file of files) {
      const kind = this.taken.find((one) => one.kind === findUnitProxy(file.text))?.kind;
      if (!kind || file.draft) {
        this.leave(file, file.draft ?? 'a unit without the configuration of its program');
        continue;
      }
      this.taken.push({ path: file.path, kind });
      this.sources.proxyUnits = [...(this.sources.proxyUnits ?? []), file.path];
    }
  }

  /** A file beside that of the usual name may be another host's, or one that nothing runs. */
  private withoutVariants<Item extends Found | Found[]>(items: readonly Item[], usualName: string): Item[] {
    const mains = items.flatMap((item): Found[] => (Array.isArray(item) ? item.slice(0, 1) : [item]));
    const variants = mains.filter((file) => {
      const usual = mains.find(({ path }) => basename(path) === usualName && dirname(path) === dirname(file.path));
      const isVariant = usual && !file.isNamed && !saySame(usual.text, file.text);
      const doubt = { ...raiseDoubt('haproxy'), file: file.path };
      if (isVariant) this.leave(file, `it differs from ${usual.path}; name the files that run`, doubt);
      return isVariant;
    });
    return items.filter((_item, index) => !variants.some((file) => file === mains[index]));
  }

  /** Takes the files that no other includes. One of `includers` counts if it includes one of `files`. */
  private async takeMainFiles(
    kind: 'pgbouncer' | 'keepalived',
    files: readonly Found[],
    includers: readonly Found[] = [],
  ): Promise<void> {
    const [all, fileSystem] = [files.length > 0 ? [...files, ...includers] : [], openLocalFiles()];
    const links = (
      await Promise.all(
        all.map(async (from) => (await findReferencedFiles(from, fileSystem)).map((to) => ({ from, to }))),
      )
    ).flat();
    const isSame = (a: { path: string }, b: { path: string }): boolean => resolve(a.path) === resolve(b.path);
    const own = all.filter(
      (file) =>
        files.includes(file) || links.some(({ from, to }) => from === file && files.some((one) => isSame(one, to))),
    );
    const mains = own.filter((file) => !links.some(({ to }) => isSame(to, file)));
    // Files that include each other have no main one. Their program's reader says so.
    this.takeProgram(kind, this.withoutVariants(mains.length > 0 ? mains : own, 'pgbouncer.ini'));
    for (const { from, to } of links.filter((link) => own.includes(link.from))) {
      this.texts.push(to);
      if (!this.taken.some((one) => isSame(one, to))) this.taken.push({ path: to.path, kind, includedBy: from.path });
    }
  }

  /** A list stands for the files of one launch. */
  private takeProgram(program: Launch['program'], items: readonly (Found | Found[])[]): void {
    const kind = OPTION_KEYS[program];
    this.take(kind, items.flat());
    Object.assign(this.sources, { [kind]: this.options[kind] });
    const paths = items.map((item) => (Array.isArray(item) ? item.map(({ path }) => path) : item.path));
    if (paths.length > 0) this.sources.found = { ...this.sources.found, [program]: paths };
  }

  /** Returns the paths of these files, and then those of the option. */
  private take(kind: FileKind, files: readonly Found[]): string[] {
    const paths = [...new Set(files.map(({ path }) => path)), ...this.given(kind)];
    for (const path of paths) {
      const own = /^(haproxy|pgbouncer|showConfig)$/.test(kind) ? files.find((file) => file.path === path) : undefined;
      const first = files.find(({ text }) => text === own?.text);
      this.taken.push({ path, kind, ...(first && first !== own && { copyOf: first.path }) });
    }
    this.texts.push(...files);
    return paths;
  }

  private readGiven(kinds: readonly FileKind[]): Promise<{ text: string }[]> {
    const paths = kinds.flatMap((kind) => this.given(kind)).filter(isFile);
    return Promise.all(paths.map(async (path) => ({ text: await readProgramText(path, 'a file') })));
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

/** @throws as readProgramText, for a file that is too large or in another encoding. */
async function readWhole(files: readonly Candidate[]): Promise<Candidate[]> {
  const whole: Candidate[] = [];
  for (const file of files) whole.push({ ...file, text: await readProgramText(file.path, 'a configuration') });
  return whole;
}
