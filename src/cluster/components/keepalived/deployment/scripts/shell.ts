import { posix } from 'node:path';
import { FILTERS, matchesGlob, passIf, printed, test, type Result } from './filters.js';
import { connects, pidOf, PROBES, type Asker } from './probes.js';
import { parseShell, Unreadable, type Command, type Word } from './syntax.js';

/** Works out what a script would do for given answers. Nothing is executed: a command is a function of ours, or unknown. */

/** Functions and scripts can call themselves, and a variable can double. */
const MOST_COMMANDS = 500;
const LONGEST_WORD = 4096;

/** They neither ask nor change anything that decides who has an address. */
const HARMLESS = /^(:|true|logger|date|mailx?|sendmail|basename|dirname)$/;
const SHELL = /^(ba|da)?sh$/;
const WRAPPER = /^(sudo|runuser|env|exec|command|timeout|su)$/;

/** Whether a command needs no file of the user's to be understood. */
export function isKnownCommand(path: string): boolean {
  const name = posix.basename(path);
  return [HARMLESS, SHELL, WRAPPER].some((one) => one.test(name)) || Object.hasOwn(PROBES, name);
}

class Exit extends Error {
  constructor(
    readonly code: number,
    readonly isReturn = false,
  ) {
    super();
  }
}

export type World = Pick<Asker, 'ask' | 'member' | 'primaryRole'> & {
  files: ReadonlyMap<string, string>;
  user: string;
};

export class Shell implements Asker {
  readonly ask: Asker['ask'];
  readonly member: string;
  readonly primaryRole: string;
  readonly variables: Map<string, string>;
  timeoutS: number | undefined;
  private readonly functions: Map<string, Command>;
  private readonly options = new Set<string>();
  private readonly budget: { commands: number };
  private output = '';
  private conditions = 0;

  constructor(
    private readonly world: World,
    parent?: Shell,
    readonly path: string = parent?.path ?? '',
  ) {
    ({ ask: this.ask, member: this.member, primaryRole: this.primaryRole } = world);
    this.variables = new Map(parent?.variables ?? [['HOSTNAME', world.member]]);
    this.functions = new Map(parent?.functions);
    this.budget = parent?.budget ?? { commands: MOST_COMMANDS };
    this.timeoutS = parent?.timeoutS;
    if (parent?.options.has('pipefail')) this.options.add('pipefail');
  }

  /** @throws Unreadable */
  call(argv: readonly string[], input = ''): Result {
    const [path = '', ...args] = argv;
    const name = posix.basename(path);
    if ((this.budget.commands -= 1) < 0) throw new Unreadable();
    const own = this.world.files.get(path);
    if (own !== undefined) return this.script(own, argv);
    if (HARMLESS.test(name)) return passIf(true);
    if (WRAPPER.test(name)) return this.wrapped(name, args, input);
    if (SHELL.test(name)) return args[0] === '-c' ? this.script(args[1] ?? '', [this.path]) : this.call(args);
    if (Object.hasOwn(FILTERS, name)) return FILTERS[name]?.(args, input) ?? passIf(false);
    if (Object.hasOwn(PROBES, name)) return PROBES[name]?.(args, this) ?? passIf(false);
    if (name === 'false') return passIf(false);
    if (name === 'echo') return printed([args.filter((one) => !/^-[ne]$/.test(one)).join(' ')]);
    if (name === 'printf' && /^%s(\\n)?$/.test(args[0] ?? '')) return printed(args.slice(1));
    if (name === 'cat' && /^[^ ]*\.pid$/.test(args.join(' '))) return printed([pidOf(args.join(' '))]);
    if (name === 'cat' && args.length === 0) return { code: 0, output: input };
    if (/^(test|\[\[?)$/.test(name)) return printed([], test(name === '[' ? args.slice(0, -1) : args, name === '[['));
    throw new Unreadable();
  }

  private script(text: string, argv: readonly string[]): Result {
    if ((this.budget.commands -= 10) < 0) throw new Unreadable();
    const interpreter = /^#!.*/.exec(text)?.[0];
    if (interpreter !== undefined && !/\b(ba|da)?sh\b/.test(interpreter)) throw new Unreadable();
    // Through `env`, the process has the shell's name.
    const shell = new Shell(this.world, this, interpreter?.includes('env') ? `${argv[0]}/sh` : argv[0]);
    shell.setArguments(argv.slice(1));
    if (/ -\w*e/.test(interpreter ?? '')) shell.options.add('errexit');
    return shell.whole(parseShell(text), '');
  }

  private wrapped(name: string, args: readonly string[], input: string): Result {
    if (name === 'su') return this.script(args[args.indexOf('-c') + 1 || args.length] ?? 'login', [this.path]);
    const start = args.findIndex((one, at) => !/^-|^\w+=/.test(one) && !/^-[usk]$/.test(args[at - 1] ?? ''));
    if (start < 0) return passIf(true);
    if (name === 'command' && args[0] === '-v') return printed(args.slice(1));
    if (name !== 'timeout') return this.call(args.slice(start), input);
    const shell = new Shell(this.world, this);
    shell.timeoutS = Number(args[start]?.replace(/s$/, '')) || undefined;
    return shell.call(args.slice(start + 1), input);
  }

  private setArguments(args: readonly string[]): void {
    for (const index of [1, 2, 3, 4]) this.variables.set(String(index), args[index - 1] ?? '');
    for (const all of ['*', '@']) this.variables.set(all, args.join(' '));
  }

  private whole(command: Command, input: string): Result {
    try {
      const code = this.run(command, input);
      return { code, output: this.output };
    } catch (error) {
      if (error instanceof Exit) return { code: error.code, output: this.output };
      throw error;
    }
  }

  private run(command: Command, input: string): number {
    const code = this.evaluate(command, input);
    this.variables.set('?', String(code));
    const isFatal = command.kind === 'pipe' && this.conditions === 0 && this.options.has('errexit');
    if (code !== 0 && isFatal) throw new Exit(code);
    return code;
  }

  /** `set -e` does not hold in a condition. */
  private holds(command: Command, input: string): boolean {
    this.conditions += 1;
    try {
      return this.run(command, input) === 0;
    } finally {
      this.conditions -= 1;
    }
  }

  private evaluate(command: Command, input: string): number {
    switch (command.kind) {
      case 'simple':
        return this.simple(command, input);
      case 'list':
        return command.commands.reduce((_code, one) => this.run(one, input), 0);
      case 'pipe':
        return this.pipe(command.commands, input);
      case 'subshell':
        return this.print(new Shell(this.world, this).whole(command.body, input));
      case 'not':
        return Number(this.holds(command.body, input));
      case '&&':
      case '||':
        return this.holds(command.left, input) === (command.kind === '&&')
          ? this.run(command.right, input)
          : this.status;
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
    }
  }

  private get status(): number {
    return Number(this.variables.get('?') ?? 0);
  }

  private print({ code, output }: Result): number {
    this.output = (this.output + output).slice(0, LONGEST_WORD);
    return code;
  }

  private pipe(commands: readonly Command[], input: string): number {
    if (commands.length === 1 && commands[0]) return this.run(commands[0], input);
    let last: Result = { code: 0, output: input };
    for (const command of commands) {
      const { code, output } = new Shell(this.world, this).whole(command, last.output);
      last = { code: code || (this.options.has('pipefail') ? last.code : 0), output };
    }
    return this.print(last);
  }

  private simple({ words, redirections }: Extract<Command, { kind: 'simple' }>, given: string): number {
    const isAssignment = ([first]: Word): boolean =>
      first !== undefined && 'text' in first && /^(\w+=|(export|local|readonly)$)/.test(first.text);
    const start = [...words, []].findIndex((word) => !isAssignment(word));
    const { status } = this;
    let assigned = 0;
    for (const word of words.slice(0, start)) {
      const [, name = '', value = ''] = /^(\w+)=(.*)/s.exec(this.join(word)) ?? [];
      this.variables.set(name, value);
      if (word.some((part) => 'output' in part)) assigned = this.status;
    }
    this.variables.set('?', String(status));
    const argv = words.slice(start).flatMap((word) => this.split(word));
    let [input, isShown] = [given, true];
    for (const { operator, target } of redirections) {
      const text = this.join(target);
      const [, host, port] = /^\/dev\/tcp\/(.*)\/(.*)/.exec(text) ?? [];
      if (host !== undefined && !connects(this, host, port)) return 1;
      if (operator === '<<<') input = `${text}\n`;
      else if (operator === '<' && host === undefined && text !== '/dev/null') throw new Unreadable();
      else if (/^[1&]?>/.test(operator)) isShown = false;
    }
    if (argv.length === 0) return assigned;
    const result = this.builtin(argv, input) ?? this.call(argv, input);
    return isShown ? this.print(result) : result.code;
  }

  private builtin([name = '', ...args]: readonly string[], input: string): Result | undefined {
    if (name === 'exit' || name === 'return') throw new Exit(Number(args[0] ?? this.status) % 256, name === 'return');
    if (name === 'exec' && args.length > 0) throw new Exit(this.print(this.call(args, input)));
    if (name === 'set') {
      if (args.some((one) => /^-\w*e|^errexit$/.test(one))) this.options.add('errexit');
      if (args.includes('+e')) this.options.delete('errexit');
      if (args.includes('pipefail')) this.options.add('pipefail');
      return passIf(true);
    }
    const body = this.functions.get(name);
    if (!body) return undefined;
    if ((this.budget.commands -= 10) < 0) throw new Unreadable();
    const outer = [...this.variables].filter(([key]) => /^[\d*@]$/.test(key));
    this.setArguments(args);
    try {
      return printed([], this.run(body, input));
    } catch (error) {
      if (error instanceof Exit && error.isReturn) return printed([], error.code);
      throw error;
    } finally {
      for (const [key, value] of outer) this.variables.set(key, value);
    }
  }

  private expand(part: Word[number]): string {
    if ('text' in part) return part.text;
    if ('variable' in part) {
      // A variable from keepalived's environment, or from a file, could be anything.
      if (!this.variables.has(part.variable) && part.fallback === '' && part.variable !== 'PATH')
        throw new Unreadable();
      return this.variables.get(part.variable) || part.fallback;
    }
    const { code, output } = new Shell(this.world, this).whole(part.output, '');
    this.variables.set('?', String(code));
    return output.replace(/\n+$/, '');
  }

  private join(word: Word, each = (part: Word[number]): string => this.expand(part)): string {
    return word.map(each).join('').slice(0, LONGEST_WORD);
  }

  private split(word: Word): string[] {
    const text = this.join(word, (part) =>
      part.isQuoted ? this.expand(part) : this.expand(part).replaceAll(/\s+/g, '\0'),
    );
    return text.split('\0').filter((one) => one !== '' || (text === '' && word.some(({ isQuoted }) => isQuoted)));
  }
}
