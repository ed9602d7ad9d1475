import { posix } from 'node:path';
import type { EnvEntry } from '../../../cluster/source/env-file.js';
import { splitLines, type ConfigCommand, type SourceFile } from '../../../cluster/source/source.js';
import type { FileLine } from '../../../core/user-text.js';
import { findConfigCommands } from '../config-commands.js';
import type { ContainerFiles } from './container-files.js';
import { parseCopies, type Copy } from './copy-command.js';
import { isProgram, type ContainerProgram } from './programs.js';
import { expandText, expandWord, isRedirection, splitCommands } from './shell-commands.js';

export interface Process {
  program: ContainerProgram;
  args: FileLine[];
  env: EnvEntry[];
}

/** Commands that run the rest of their words, after options and perhaps a user's name. */
const WRAPPER =
  /^(exec|env|nohup|gosu|su-exec|su|sudo|runuser|setpriv|chpst|tini|dumb-init|python[\d.]*|(ba|da|a)?sh|source|\.|docker-entrypoint\.sh|wait-for[\w.-]*)$/;
const SHELL = /^((ba|da|a)?sh|su|runuser)$/;
const READS_ONLY = /^(\[\[?|test|:|echo|printf|log\w*|cat|grep|head|ls|chown|chmod|mkdir|patronictl)$/;
const PATH = ['/usr/local/bin', '/usr/bin', '/bin'];
const MOST_SCRIPTS = 100;

/**
 * Follows a container's command to the programs that it starts, and runs nothing. Of a script it applies assignments
 * and plain copies. Every other command counts as a possible change of each file that it names.
 */
export class Startup {
  readonly processes: Process[] = [];
  readonly scripts: string[] = [];
  /** The words of commands that may write files. */
  readonly touched: FileLine[] = [];
  /** Commands that may change any setting. */
  readonly opaque: FileLine[] = [];
  /** Commands that change Patroni's dynamic configuration. */
  readonly edits: ConfigCommand[] = [];
  /** The shell's variables that are not exported. */
  readonly locals = new Map<string, EnvEntry>();

  constructor(
    readonly files: ContainerFiles,
    readonly env: Map<string, EnvEntry>,
    private folder: string,
  ) {}

  resolve(path: string): string {
    return posix.resolve(this.folder, path);
  }

  /**
   * Returns whether the command is one of our programs, or a script of the repository. A script that is sourced without
   * arguments sees `callerArgs`.
   */
  async follow(
    argv: readonly FileLine[],
    isConditional = false,
    callerArgs: readonly FileLine[] = [],
  ): Promise<boolean> {
    const inheritsArgs = argv.length === 2 && /^(source|\.)$/.test(argv[0]?.text ?? '');
    for (const [index, word] of argv.entries()) {
      const [name, args] = [posix.basename(word.text).replace(/\.py$/, ''), argv.slice(index + 1)];
      const isUser = /^(gosu|su-exec|su|-[uUg]?|--(re[ug]id|user|group))$/.test(
        posix.basename(argv[index - 1]?.text ?? ''),
      );
      if (isUser || name === '.' || name === args[0]?.text || this.assign(word, { isExported: true, isConditional }))
        continue;
      const isOfShell = argv.slice(0, index).some(({ text }) => SHELL.test(posix.basename(text)));
      if (/^-[a-z]*c$/.test(word.text) && args[0] && isOfShell)
        return this.readScript(args[0], args.slice(2), isConditional);
      const paths = [this.resolve(word.text), ...PATH.map((folder) => posix.resolve(folder, word.text))];
      const [script] = await this.files.readAll(paths).catch(() => []);
      if (script && (/^#!.*sh\b/.test(script.text) || name.endsWith('.sh')))
        return this.readScript(
          { ...script, line: script.origins?.[0]?.line ?? 1 },
          inheritsArgs ? callerArgs : args,
          isConditional,
        );
      if (isProgram(name)) {
        const isCheck = args.some(({ text }) => /^(--(version|help|validate-config)|-c)$/.test(text));
        if (!isCheck) this.processes.push({ program: name, args, env: [...this.env.values()] });
        return true;
      }
      if (script) this.opaque.push(word);
      if (!argv.slice(0, index + 1).some(({ text }) => WRAPPER.test(posix.basename(text)))) break;
    }
    this.noteConfigCommands(argv, isConditional);
    return false;
  }

  private noteConfigCommands(argv: readonly FileLine[], isConditional: boolean): void {
    const [first] = argv;
    if (!first) return;
    const { folder } = this;
    const readFile: ConfigCommand['readFile'] = async (name) => {
      const path = posix.resolve(folder, name);
      const isTouched = this.touched.some(({ text }) => this.resolve(text) === path);
      return isTouched ? undefined : this.files.read(path);
    };
    const words = argv.map(({ text }) => text);
    this.edits.push(...findConfigCommands({ path: first.path, line: first.line, words, isConditional, readFile }));
  }

  async readScript(script: FileLine, args: readonly FileLine[] = [], isInBranch = false): Promise<boolean> {
    if (this.scripts.push(script.path) > MOST_SCRIPTS) {
      this.opaque.push(script);
      return false;
    }
    const lookUp = (name: string): string | undefined =>
      args[Number(name) - 1]?.text ?? (this.env.get(name) ?? this.locals.get(name))?.value;
    // `if [ -z "$A" ]; then A=b; fi` only gives a default.
    const text = script.text.replaceAll(
      /if \[+ -z "\$\{?(\w+)(?::-)?\}?" \]+; then(\s+(?:export )?)\1=([^;\n]*)(;?\s+)fi/g,
      '$2$1=$${$1:-$3}$4',
    );
    const wrappers = [...text.matchAll(/(\w+) ?\(\) *\{[^}]*\bexec [^}]*"\$@"/g)].map(([, name]) => name);
    for (const command of splitCommands({ ...script, text }, args[0]?.text ?? '')) {
      const [first] = command.words;
      if (first && wrappers.includes(first.text)) first.text = 'exec';
      const words = command.words.flatMap((word) =>
        /^"?\$\{?[@*]\}?"?$/.test(word.text) ? args : { ...word, text: expandWord(word.text, lookUp).slice(0, 65_536) },
      );
      const isConditional = isInBranch || command.isConditional;
      for (const word of command.words) {
        const [all, name] = /\$\{(\w+):?=.*\}/.exec(word.text) ?? [];
        if (all)
          this.assign({ ...word, text: `${name}=${expandText(all, lookUp)}` }, { isExported: false, isConditional });
      }
      const { document } = command;
      const input = document && {
        ...document,
        text: document.isLiteral ? document.text : expandText(document.text, lookUp),
      };
      await this.readCommand(words, isConditional, args, input);
    }
    return true;
  }

  private async readCommand(
    words: readonly FileLine[],
    isConditional: boolean,
    scriptArgs: readonly FileLine[],
    document?: FileLine,
  ): Promise<void> {
    const findTarget = (sign: RegExp): FileLine | undefined =>
      words.find((_word, index) => sign.test(words[index - 1]?.text ?? ''));
    const argv = words.filter((word, index) => !isRedirection(word) && !isRedirection(words[index - 1]));
    const [name = '', first = ''] = argv.map(({ text }) => text);
    const text = argv.map((word) => word.text).join(' ');
    if (/^(export|readonly|local|declare)$/.test(name) || argv.every((word) => /^\w+=/.test(word.text))) {
      for (const word of argv) {
        const local = this.locals.get(word.text);
        if (local && name === 'export') this.env.set(local.name, local);
        this.assign(word, { isExported: name === 'export' || first === '-x', isConditional });
      }
      if (!text.startsWith('export {{')) return;
    }
    if (name === 'cd') this.folder = this.resolve(first);
    if (name === 'unset' && !isConditional) for (const word of argv) this.env.delete(word.text);
    const command = {
      argv: argv.map((word) => word.text),
      input: findTarget(/^<$/)?.text,
      output: findTarget(/^>$/)?.text,
    };
    const script = isConditional ? undefined : parsePrintedScript(argv);
    if (script && command.output) this.files.mounts.push({ target: this.resolve(command.output), source: script });
    const target = name === 'tee' && argv.length === 2 ? first : text === 'cat' ? findTarget(/^>>?$/)?.text : undefined;
    const isWritten =
      document && target && (await this.writeDocument(document, target, name === 'cat' && !command.output));
    if (isWritten && !isConditional) return;
    const copies = parseCopies(command, (variable) => this.env.get(variable)?.value);
    const done = await Promise.all(copies.map((copy) => this.copy(copy)));
    if (done.length > 0 && !done.includes(false) && !isConditional) return;
    const isFollowed = await this.follow(argv, isConditional, scriptArgs);
    const isHidden =
      !isFollowed && /^(source|\.|eval|export|set -\w*a\w*)( |$)/.test(text) && !first.endsWith('/activate');
    if (isHidden) this.opaque.push(...argv.slice(0, 1));
    this.touched.push(
      ...(isFollowed || READS_ONLY.test(name) || name === 'cd' ? [] : argv),
      ...[findTarget(/^>+$/) ?? []].flat(),
    );
  }

  /** Returns false for an addition to a file that the repository does not have. */
  private async writeDocument(document: FileLine, to: string, appends: boolean): Promise<boolean> {
    const before = appends ? await this.files.read(this.resolve(to)).catch(() => undefined) : undefined;
    if (appends && !before) return false;
    const earlier = before ? splitLines(before) : [];
    const added = document.text
      .split('\n')
      .map((_text, index) => ({ path: document.path, line: document.line + index }));
    const origins = [...earlier.slice(0, -1), ...added].map(({ path, line }) => ({ path, line }));
    const source = { path: before?.path ?? document.path, text: (before?.text ?? '') + document.text, origins };
    this.files.mounts.push({ target: this.resolve(to), source: { ...source, renderedBy: 'Compose' } });
    return true;
  }

  private async copy({ from, to, fill }: Copy): Promise<boolean> {
    const file = await this.files.read(this.resolve(from)).catch(() => undefined);
    if (!file) return false;
    const text = fill(file.text);
    this.files.mounts.push({
      target: this.resolve(to),
      source: text === file.text ? file : { ...file, text, renderedBy: 'Compose' },
    });
    const change = this.touched.find((word) => this.resolve(word.text) === file.deployedAt);
    if (change) this.touched.push({ ...change, text: to });
    return true;
  }

  private assign(
    { text, path, line }: FileLine,
    { isExported, isConditional }: Record<'isExported' | 'isConditional', boolean>,
  ): boolean {
    const [, name, value = ''] = /^(\w+)=(.*)/s.exec(text) ?? [];
    if (name === undefined) return false;
    const scope = isExported || this.env.has(name) ? this.env : this.locals;
    if (scope.get(name)?.value !== value)
      scope.set(name, { name, value: isConditional ? `{{ ${name} }}` : value, file: path, line });
    return true;
  }
}

/** Returns the script that `echo` or `printf` prints, if it ends with `exec`, so that no appended line matters. */
function parsePrintedScript(argv: readonly FileLine[]): SourceFile | undefined {
  const [name, word, more] = argv.filter(({ text }) => text !== '-e');
  if (!word || more || !/^(echo|printf)$/.test(name?.text ?? '')) return undefined;
  const text = word.text.replaceAll('\\n', '\n');
  return /^#![^]*\n *exec .*$/.test(text.trimEnd()) ? { path: word.path, text, origins: [word] } : undefined;
}
