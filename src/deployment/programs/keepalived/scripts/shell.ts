import { posix } from 'node:path';
import { FILTERS, matchesGlob, OPAQUE, passIf, printed, test, type Result } from './filters.js';
import { connects, pidOf, PROBES, type Asker, type World } from './probes.js';
import { ensure, parseShell, Unreadable, type Command, type Word } from './syntax.js';

/** Works out what a script would do for given answers. Nothing is executed: a command is a function of ours, or unknown. */

/** Functions and scripts can call themselves, and a variable can double. */
const [MOST_COMMANDS, LONGEST_WORD] = [500, 4096];

/** They neither ask nor change anything that decides which host has an address. */
const HARMLESS = /^(:|true|logger|date|mailx?|sendmail|basename|dirname)$/;
const SHELL = /^(ba|da)?sh$/;
const WRAPPER = /^(sudo|runuser|env|exec|command|timeout|su)$/;
/** Options, fields, and the words that our imitations print wherever the real programs do. */
const IMITATED = /^-\w+|print +\$\d|\\s|:space:|role|state|running|master|primary|leader|replica|streaming|200 OK/gi;

/** Whether a command needs no file of the user's to be understood. */
export function isKnownCommand(path: string): boolean {
  const name = posix.basename(path);
  return [HARMLESS, SHELL, WRAPPER].some((one) => one.test(name)) || Object.hasOwn(PROBES, name);
}

/** Its message is `exit` or `return`, and its code is the shell's `$?`. */
class Exit extends Error {}

export class Shell implements Asker {
  variables = new Map<string, string>();
  path = '';
  timeoutS: number | undefined;
  /** /bin/sh is dash on some hosts and Bash on others, so its scripts may use only what both have. */
  isBash = false;
  /** The letters of `set`, with `o` for pipefail. */
  options = '';
  /** `set -e` does not hold in a condition. */
  isTested = false;
  status = 0;
  functions = new Map<string, Command>();
  /** The variables to restore when the present function returns. */
  locals: string[] | undefined;
  private readonly budget = { commands: MOST_COMMANDS };
  private output = '';

  constructor(readonly world: World) {}

  /** @throws Unreadable */
  call(argv: readonly string[], input = ''): Result {
    const [path = '', ...args] = argv;
    const [name, text, { files, user, member }] = [posix.basename(path), args.join(' '), this.world];
    ensure((this.budget.commands -= 1) > 0);
    ensure(user === 'root' || !/^(p?kill|killall|su|sudo|runuser)$/.test(name));
    ensure(/^(root|postgres)$/.test(user) || !/^(psql|patronictl) |--(cert|key)/.test(`${name} ${text}`));
    if (/grep|awk/.test(name) && (input + text).includes(OPAQUE))
      ensure(!text.includes(OPAQUE) && !args.some((one) => /\w/.test(one.replace(member, '').replace(IMITATED, ''))));
    if (files.has(path)) return this.runScript(files.get(path), argv);
    if (HARMLESS.test(name)) return printed(/^date|name$/.test(name) ? [OPAQUE] : []);
    if (WRAPPER.test(name)) return this.unwrap(name, args, input);
    if (SHELL.test(name) && args[0] === '-c') return this.runScript(args[1], [this.path, ...args.slice(3)], name);
    if (SHELL.test(name)) return this.runScript(files.get(args[0] ?? ''), args, name);
    if (Object.hasOwn(FILTERS, name)) return FILTERS[name]?.(args, input) ?? passIf(false);
    if (Object.hasOwn(PROBES, name)) return PROBES[name]?.(args, this) ?? passIf(false);
    if (name === 'false') return passIf(false);
    if (name === 'echo' && args[0] === '-n') return { code: 0, output: text.slice(3) };
    if (name === 'echo') return printed([/^-|\\/.test(text) ? OPAQUE : text]);
    if (name === 'printf' && args[0] === '%s') return { code: 0, output: args.slice(1).join('') };
    if (name === 'printf') return printed(args[0] === '%s\\n' ? args.slice(1) : [OPAQUE]);
    if (name === 'cat' && /^[^ ]*\.pid$/.test(text)) return printed([pidOf(text)]);
    if (name === 'cat' && text === '') return { code: 0, output: input };
    ensure(name === '[' ? args.pop() === ']' : name === 'test' || (name === '[[' && this.isBash));
    ensure(!text.includes(OPAQUE) && (this.isBash || !args.includes('==')));
    return printed([], test(args, name === '[['));
  }

  private fork(changes: Partial<Shell> = {}): Shell {
    const own = { variables: new Map(this.variables), functions: new Map(this.functions), output: '' };
    return Object.assign(new Shell(this.world), this, own, changes);
  }

  private runScript(text = '\0', [file = '', ...args]: readonly string[], caller?: string): Result {
    const interpreter = caller ?? /^#! *(?:\/usr)?(?:\/bin\/)?(.*)/.exec(text)?.[1] ?? 'sh';
    const [, env, name, options = ''] = /^(env +)?((?:ba|da)?sh)(?: +-([eux]+))? *$/.exec(interpreter) ?? [];
    ensure(name && !(env && options) && !/[\0\r\ufeff]/.test(text) && (this.budget.commands -= 10) > 0);
    // Through `env` or a shell, the process has the shell's name.
    const [path, isBash] = [(env ?? caller) ? `${file}/sh` : file, name === 'bash'];
    const shell = Object.assign(new Shell(this.world), { path, isBash, options, timeoutS: this.timeoutS });
    Object.assign(shell, { budget: this.budget });
    if (isBash) shell.variables.set('HOSTNAME', this.world.member);
    shell.setArguments(args);
    return shell.runToExit(parseShell(text, isBash), '');
  }

  private unwrap(name: string, args: readonly string[], input: string): Result {
    if (name === 'su') return this.runScript(args[args.indexOf('-c') + 1 || args.length], [this.path]);
    const start = args.findIndex((one, at) => !/^-|^\w+=/.test(one) && !/^-[usk]$/.test(args[at - 1] ?? ''));
    if (start < 0 || args[0] === '-v') return printed(args.slice(1));
    if (name !== 'timeout') return this.call(args.slice(start), input);
    return this.fork({ timeoutS: Number(args[start]?.replace(/s$/, '')) }).call(args.slice(start + 1), input);
  }

  private setArguments(args: readonly string[]): void {
    for (const name of '1234*@')
      this.variables.set(name, (Number(name) ? args[Number(name) - 1] : args.join(' ')) ?? '');
  }

  private runToExit(command: Command, input: string, until = /exit|return/): Result {
    try {
      this.run(command, input);
    } catch (error) {
      if (!(error instanceof Exit && until.test(error.message))) throw error;
    }
    return { code: this.status, output: this.output };
  }

  private run(command: Command, input: string): number {
    this.status = this.evaluate(command, input);
    const isFatal = /pipe|subshell/.test(command.kind) || (command.kind === 'simple' && !command.body);
    if (this.status !== 0 && isFatal && !this.isTested && this.options.includes('e')) throw new Exit('exit');
    return this.status;
  }

  private holds(command: Command, input: string): boolean {
    const { isTested } = this;
    this.isTested = true;
    this.run(command, input);
    this.isTested = isTested;
    return this.status === 0;
  }

  private evaluate(command: Command, input: string): number {
    switch (command.kind) {
      case 'simple':
        return this.runSimple(command, input);
      case 'list':
        return command.commands.reduce((_code, one) => this.run(one, input), 0);
      case 'pipe':
      case 'subshell': {
        let last: Result = { code: 0, output: input };
        for (const one of command.commands) {
          const { code, output } = this.fork().runToExit(one, last.output);
          last = { code: code || (this.options.includes('o') ? last.code : 0), output };
        }
        return this.print(last);
      }
      case 'not':
        return Number(this.holds(command.body, input));
      case '&&':
      case '||':
        if (this.holds(command.left, input) === (command.kind === '&&')) this.run(command.right, input);
        return this.status;
      case 'if': {
        const branch = this.holds(command.condition, input) ? command.body : command.otherwise;
        return branch ? this.run(branch, input) : 0;
      }
      case 'case': {
        const text = this.join(command.word);
        const arm = command.arms.find(({ patterns }) => patterns.some((one) => matchesGlob(text, this.join(one))));
        return arm ? this.run(arm.body, input) : 0;
      }
      case 'function':
        this.functions.set(command.name, command.body);
        return 0;
      case 'loop':
        throw new Unreadable();
    }
  }

  private print({ code, output }: Result): number {
    this.output = (this.output + output).slice(0, LONGEST_WORD);
    return code;
  }

  private runSimple({ words, redirections, body }: Extract<Command, { kind: 'simple' }>, given: string): number {
    const starts = words.map(([first]) => (first && 'text' in first && !first.isQuoted ? first.text : ''));
    const from = Number(/^(export|readonly)$/.test(starts[0] ?? '') || (starts[0] === 'local' && !!this.locals));
    const end = [...starts, ''].findIndex((text, at) => at >= from && !/^\w+=/.test(text));
    for (const word of words.slice(from, end)) {
      const [name = '', value = ''] = this.join(word).split(/=(.*)/s);
      ensure(name !== 'IFS' && (end === words.length || /^(PGPASS|LC_|LANG)/.test(name)));
      if (starts[0] === 'local') this.locals?.push(name);
      this.variables.set(name, value);
    }
    const argv = words.slice(end).flatMap((word) => this.split(word));
    let [input, isShown, errors] = [given, true, ''];
    for (const { operator, target } of redirections) {
      const text = this.join(target);
      const [, host, port] = (this.isBash && /^\/dev\/tcp\/(.*)\/(.*)/.exec(text)) || [];
      if (host !== undefined && !connects(this, host, port)) return 1;
      const isLog = operator.includes('>') && this.world.user === 'root' && /^\/(tmp|run|var\/(log|run))\//.test(text);
      if (operator === '<<<') input = `${text}\n`;
      else ensure(host ?? (isLog || /(&[12]|\/dev\/null)$/.test(operator + text)));
      if (operator + text === '2>&1' && isShown) errors = OPAQUE;
      isShown &&= !/^[1&]?>/.test(operator);
    }
    if (!body && argv.length === 0) return from === 0 && words.flat().some((one) => 'output' in one) ? this.status : 0;
    const { output } = this;
    try {
      return body ? this.run(body, input) : this.runCommand(argv, input);
    } finally {
      this.output = (isShown ? this.output : output) + errors;
    }
  }

  private runCommand([name = '', ...args]: readonly string[], input: string): number {
    if (name === 'exit' || (name === 'return' && this.locals) || (name === 'exec' && args.length > 0)) {
      ensure(name === 'exec' || /^(\d{1,3})?$/.test(args.join()));
      this.status = name === 'exec' ? this.print(this.call(args, input)) : Number(args[0] ?? this.status) % 256;
      throw new Exit(name === 'return' ? name : 'exit');
    }
    if (name === 'set') {
      const text = args.join(' ').replace('o errexit', 'e').replace('o nounset', 'u');
      ensure(/^(\+e|(-[eux]+ ?)+)$/.test(this.isBash ? text.replace('o pipefail', 'x') : text));
      this.options = text === '+e' ? this.options.replaceAll('e', '') : this.options + text.replace('pipefail', '');
      return 0;
    }
    const body = this.functions.get(name);
    if (!body) return this.print(this.call([name, ...args], input));
    ensure((this.budget.commands -= 10) > 0);
    const { locals, isTested, variables } = this.fork();
    this.locals = '1234*@'.split('');
    this.setArguments(args);
    this.runToExit(body, input, /return/);
    for (const key of this.locals) this.variables.set(key, variables.get(key) ?? OPAQUE);
    [this.locals, this.isTested] = [locals, isTested];
    return this.status;
  }

  private expand(part: Word[number]): string {
    if ('text' in part) return part.text;
    if ('variable' in part) {
      const value = part.variable === '?' ? String(this.status) : this.variables.get(part.variable);
      // A variable from keepalived's environment could be anything. With `set -u`, a missing argument ends the script.
      const isMissing =
        value === undefined || (value === '' && /^\d/.test(part.variable) && this.options.includes('u'));
      ensure(!isMissing || part.fallback !== '' || part.variable === 'PATH');
      return value || part.fallback;
    }
    // Only some shells pass `set -e` on to a substitution.
    const { code, output } = this.fork({ isTested: true }).runToExit(part.output, '');
    const strict = this.fork({ isTested: false }).runToExit(part.output, '');
    ensure(strict.code === code && strict.output === output);
    this.status = code;
    return output.replace(/\n+$/, '');
  }

  private join(word: Word, each = (part: Word[number]): string => this.expand(part)): string {
    return word.map(each).join('').slice(0, LONGEST_WORD);
  }

  private split(word: Word): string[] {
    const text = this.join(word, (part) => this.expand(part).replaceAll(/[ \t\n]+/g, part.isQuoted ? '$&' : '\0'));
    return text.split('\0').filter((one) => one !== '' || (text === '' && word.some(({ isQuoted }) => isQuoted)));
  }
}
