import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { variablesOf, type EnvEntry } from '../../../cluster/source/env-file.js';
import type { Change } from '../../../cluster/topology/changes.js';
import type { SourceLine } from '../../../cluster/source/origin.js';
import { fillIn } from '../../../cluster/source/placeholders.js';
import { UsageError } from '../../../core/errors.js';
import { shellQuoted } from '../../../core/shell.js';
import { readProgramText } from '../../../core/user-text.js';
import { isFile } from '../folder/walk.js';
import { OUTSIDE, type Boundary } from './boundary.js';
import { mayPassWatchdog } from './devices.js';
import { parseComposeEnv, quoteRawValues } from './env-files.js';
import { getChild, INVALID, keepKeys, listItems, parseTree, printTree, type Tree } from './yaml-tree.js';

/** The keys of a service that the audit reads. Compose gets to see only these. */
const READ_KEYS = [
  'image build command entrypoint post_start working_dir environment env_file extends profiles',
  'volumes configs secrets tmpfs deploy scale restart',
  'networks network_mode ports links external_links extra_hosts dns hostname domainname container_name',
].flatMap((line) => line.split(' '));

/** The keys that change neither a program's configuration nor whom it can reach. Any further key is a doubt. */
const HARMLESS_KEYS = [
  // They describe a container, or say when it starts and stops.
  'annotations attach depends_on develop expose healthcheck label_file labels logging platform pull_policy pull_refresh_after',
  'init stdin_open stop_grace_period stop_signal tty',
  // They size it.
  'blkio_config cgroup cgroup_parent cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares',
  'cpus cpuset gpus mem_limit mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj pids_limit',
  'shm_size storage_opt sysctls ulimits',
  // They give it rights. Of these, devices.ts reads what the watchdog needs.
  'cap_add cap_drop device_cgroup_rules devices group_add ipc isolation privileged read_only runtime security_opt user',
  'userns_mode',
  // The project's own names go before these.
  'dns_opt dns_search mac_address',
].flatMap((line) => line.split(' '));

/** Matches `$$`, and a variable that has no default. */
const VARIABLE = /\$\$|\$\{(\w+)(?::?\?[^}]*)?\}|\$([A-Za-z_]\w*)/g;
/** Matches the name of a variable that has a default. */
const DEFAULTED = /(?<=(?<!\$)\$\{)\w+(?=:?[-+])/g;
/** An unset variable passes through Compose as this word. Compose itself would take it for empty. */
export const UNSET = /unset--(\w+)--/g;

const NOT_WITHIN = { ...INVALID, hint: 'A file outside the repository is read only if you name it too.' };

/** What one file says of a service. */
export interface Definition {
  name: string;
  tree: Tree;
  base?: { path: string; name: string | undefined };
  /** The variables of its env files. */
  env: EnvEntry[];
  unread: Unread[];
  mayHaveWatchdog: boolean;
  /** The unset variables whose defaults it takes. */
  defaults: string[];
  hasUnknownPorts?: boolean;
  /** Swarm may put its containers on several hosts. */
  isPlaced?: boolean;
}

/** Something that may decide a setting, and that cannot be read. */
export interface Unread extends SourceLine, Pick<Change, 'overrules' | 'changesSettings'> {
  name: string;
  why: string;
  option?: string;
  maySetVariables?: boolean;
}

/**
 * The copy of a project that Compose gets to see. It has only keys that describe containers, and refers only to other
 * copies. So no release of Compose can fetch an include or run a provider, and a missing env file stops nothing.
 */
export class ProjectCopy {
  readonly definitions: Definition[] = [];
  readonly unread: Unread[] = [];
  /** The Compose files, by their paths. */
  readonly trees = new Map<string, Tree>();
  readonly variables: EnvEntry[] = [];

  /** `envFiles` are those of `--env-file`. They also stand in for a missing `env_file`. */
  constructor(
    private readonly root: string,
    private readonly envFiles: readonly string[],
    readonly boundary: Boundary,
  ) {}

  locate(path: string): string {
    return join(this.root, resolve(path));
  }

  /** Copies an env file, appends its variables to `entries`, and returns the copy's path. */
  async addEnvFile(path: string, entries: EnvEntry[] = this.variables, isRaw = false): Promise<string> {
    const written = await this.read(path, 'an env file');
    const text = isRaw ? quoteRawValues(written) : written;
    entries.push(...parseComposeEnv(text, path));
    return this.write(
      path,
      text.replaceAll(/(?<![$\\])\$\{\w+\}/g, (variable) => this.markUnset(variable, entries)),
    );
  }

  /** Copies a Compose file with all that it refers to, and returns the copy's path. Its paths start at `folder`. */
  async addFile(path: string, folder: string = dirname(path)): Promise<string> {
    if (this.trees.has(path)) return this.locate(path);
    const tree = parseTree(path, await this.read(path, 'a Compose file'));
    this.trees.set(path, tree);
    keepKeys(tree, /^(name|include|services|configs|secrets|networks|volumes)$/);
    for (const key of ['networks', 'volumes'])
      for (const one of getChild(tree, key)?.keys?.values() ?? []) {
        keepKeys(one, /^(name|external)$/);
        if (getChild(one, 'external')?.text?.includes('$'))
          one.keys?.set('external', { path, line: 1, literal: 'true' });
      }
    const items: Tree[] = [];
    for (const entry of listItems(getChild(tree, 'include'))) items.push(...(await this.addInclude(entry, folder)));
    if (tree.keys?.delete('include') && items.length > 0) tree.keys.set('include', { path, line: 1, items });
    for (const [name, service] of getChild(tree, 'services')?.keys ?? []) await this.addService(name, service, folder);
    return this.write(
      path,
      printTree(tree, (text) => this.markUnset(text)),
    );
  }

  private async addInclude(entry: Tree, folder: string): Promise<Tree[]> {
    const files = listItems(getChild(entry, 'path') ?? entry).map((one) => this.resolvePath(one, folder));
    const place = { path: entry.path, line: entry.line };
    const directory = getChild(entry, 'project_directory');
    const home = directory ? this.resolvePath(directory, folder) : dirname(files[0] ?? '');
    const named = listItems(getChild(entry, 'env_file')).map((one) => this.resolvePath(one, folder));
    const variableFiles = (named.length > 0 ? named : [join(home, '.env')]).filter(isFile);
    const isOutside = [...files, ...variableFiles].some((file) => this.boundary.excludes(file));
    if (isOutside || !files.every(isFile)) {
      this.unread.push({ ...place, name: 'include', why: isOutside ? OUTSIDE : 'it is not a file of the repository' });
      return [];
    }
    const [paths, envFiles]: [Tree[], Tree[]] = [[], []];
    for (const file of variableFiles) envFiles.push({ ...place, text: await this.addEnvFile(file) });
    for (const file of files) paths.push({ ...place, text: await this.addFile(file, home) });
    const keys = new Map<string, Tree>()
      .set('path', { ...place, items: paths })
      .set('env_file', { ...place, items: envFiles })
      .set('project_directory', { ...place, text: this.locate(home) });
    return [{ ...place, keys }];
  }

  private async addService(name: string, tree: Tree, folder: string): Promise<void> {
    const definition: Definition = {
      name,
      tree,
      env: [],
      unread: [],
      defaults: [],
      mayHaveWatchdog: mayPassWatchdog(tree),
    };
    for (const [key, value] of tree.keys ?? []) {
      if (!isUnderstood(key))
        definition.unread.push({ ...value, name: key, why: 'the audit does not know what this key does' });
      if (!isRead(key)) tree.keys?.delete(key);
    }
    definition.isPlaced = getChild(tree, 'deploy', 'placement') !== undefined;
    keepKeys(getChild(tree, 'deploy'), /^(replicas|mode|restart_policy|placement)$/);
    keepKeys(getChild(tree, 'deploy', 'placement'), /^constraints$/);
    keepKeys(getChild(tree, 'deploy', 'restart_policy'), /^condition$/);
    const isSet = (variable: string): boolean => this.variables.some((entry) => entry.name === variable);
    definition.defaults = (printTree(tree, String).match(DEFAULTED) ?? []).filter((variable) => !isSet(variable));
    keepKeys(getChild(tree, 'build'), /^(context|dockerfile|dockerfile_inline|args|target)$/);
    const isUnset = (one: Tree): boolean => printTree(one, (text) => this.markUnset(text)).search(UNSET) >= 0;
    const extraHosts = getChild(tree, 'extra_hosts');
    // Compose refuses a host without an address. An unknown list may have any name, as a DNS server does.
    if (extraHosts && isUnset(extraHosts) && tree.keys?.delete('extra_hosts'))
      tree.keys.set('dns', { path: tree.path, line: tree.line, text: '192.0.2.1' });
    // Compose wants numbers here.
    for (const [key, value] of tree.keys ?? []) {
      const numbers = key === 'deploy' ? [...(value.keys ?? [])].filter(([one]) => one !== 'placement') : undefined;
      const isUnknown = isUnset(numbers ? { ...value, keys: new Map(numbers) } : value);
      if (!/^(ports|deploy|scale)$/.test(key) || !(isUnknown || getChild(value, 'mode')?.text === 'global')) continue;
      tree.keys?.delete(key);
      if (key === 'ports') definition.hasUnknownPorts = true;
      else definition.unread.push({ ...value, name: key, why: 'the number of containers is not known' });
    }
    moveHooks(tree);
    const [base, baseFile] = [getChild(tree, 'extends'), getChild(tree, 'extends', 'file')];
    const path = baseFile ? this.resolvePath(baseFile, folder) : tree.path;
    if (baseFile && !this.boundary.hasFile(path))
      throw new UsageError(
        `${tree.path}:${baseFile.line}:1: expected a file of the repository to extend, got none`,
        NOT_WITHIN,
      );
    if (baseFile) base?.keys?.set('file', { path, line: 1, text: await this.addFile(path) });
    if (base) definition.base = { path, name: (getChild(base, 'service') ?? base).text };
    await this.addServiceEnv(definition, folder);
    this.definitions.push(definition);
  }

  private async addServiceEnv({ tree, env, unread }: Definition, folder: string): Promise<void> {
    const list = getChild(tree, 'env_file');
    const copies = new Set<string>();
    for (const entry of listItems(list)) {
      const path = this.resolvePath(getChild(entry, 'path') ?? entry, folder);
      const standIns = this.envFiles.filter(
        (one) => path === join(folder, '.env') || resolve(one).startsWith(resolve(path)),
      );
      const files = this.boundary.hasFile(path) ? [path] : standIns;
      for (const file of files) copies.add(await this.addEnvFile(file, env, getChild(entry, 'format')?.text === 'raw'));
      if (files.length === 0 && this.boundary.excludes(path)) unread.push({ ...entry, name: 'env_file', why: OUTSIDE });
      else if (files.length === 0 && getChild(entry, 'required')?.literal !== 'false')
        unread.push({ ...entry, name: 'env_file', why: 'the file is missing', option: '--env-file FILE' });
    }
    if (list) list.items = [...copies].map((text) => ({ path: list.path, line: list.line, text }));
  }

  /** An absolute path is one on the user's Docker host, so it gives no file here. */
  private resolvePath({ text = '' }: Tree, folder: string): string {
    const path = fillIn(text, { ...variablesOf(this.variables), PWD: '.' });
    return isAbsolute(path) || path.includes('$') ? '' : join(folder, path);
  }

  private markUnset(text: string, more: readonly EnvEntry[] = []): string {
    return text.replaceAll(VARIABLE, (all: string, braced?: string, bare?: string) => {
      const name = braced ?? bare;
      const isSet = [...this.variables, ...more].some((entry) => entry.name === name);
      return name === undefined || isSet || /^(PWD|COMPOSE_PROJECT_NAME)$/.test(name) ? all : `unset--${name}--`;
    });
  }

  private async read(path: string, what: string): Promise<string> {
    if (!this.boundary.excludes(path)) return readProgramText(path, what);
    throw new UsageError(`${path}:1:1: expected ${what} of the repository, got one from outside it`, NOT_WITHIN);
  }

  private async write(path: string, text: string): Promise<string> {
    await mkdir(dirname(this.locate(path)), { recursive: true });
    await writeFile(this.locate(path), text);
    return this.locate(path);
  }
}

/**
 * Compose before 2.30 refuses hooks. As labels, their commands pass through each release, which fills in their variables
 * and merges the files. read-services.ts takes them out again.
 */
function moveHooks(service: Tree): void {
  const hooks = listItems(getChild(service, 'post_start'));
  const commands = hooks.flatMap((hook) => getChild(hook, 'command') ?? []);
  const entries = commands.map(({ path, line, text, items }): [string, Tree] => [
    `${line}:${path}`,
    { path, line, text: text ?? items?.map((word) => shellQuoted(word.text ?? word.literal ?? '')).join(' ') ?? '' },
  ]);
  service.keys?.delete('post_start');
  if (entries.length > 0)
    service.keys?.set('labels', { path: service.path, line: service.line, keys: new Map(entries) });
}

function isRead(key: string): boolean {
  return READ_KEYS.includes(key);
}

function isUnderstood(key: string): boolean {
  return key.startsWith('x-') || isRead(key) || HARMLESS_KEYS.includes(key);
}
