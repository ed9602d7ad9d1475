/** The part of the shell's grammar that health checks use. It has no loops, so each script ends. */

/** A script has something whose effect is not known. */
export class Unreadable extends Error {}

export function ensure(isSure: unknown): asserts isSure {
  if (!isSure) throw new Unreadable();
}

type Part = { isQuoted: boolean } & ({ text: string } | { variable: string; fallback: string } | { output: Command });
export type Word = Part[];

type Redirection = { operator: string; target: Word };

export type Command =
  | { kind: 'simple'; words: Word[]; redirections: Redirection[]; body?: Command | undefined }
  | { kind: 'list' | 'pipe' | 'subshell'; commands: Command[] }
  | { kind: '&&' | '||'; left: Command; right: Command }
  | { kind: 'not'; body: Command }
  | { kind: 'if'; condition: Command; body: Command; otherwise: Command | undefined }
  | { kind: 'case'; word: Word; arms: { patterns: Word[]; body: Command }[] }
  | { kind: 'function'; name: string; body: Command };

const DEEPEST = 30;
const END_OF_LIST = /$|\)|;;|(?:then|elif|else|fi|esac|\})(?![^\s;&|)])/y;

/** @throws Unreadable */
export function parseShell(text: string, isBash: boolean): Command {
  const parser = new Parser(text, isBash);
  const list = parser.list();
  parser.expect(/$/y);
  return list;
}

class Parser {
  private offset = 0;
  private depth = 0;

  constructor(
    private readonly text: string,
    private readonly isBash: boolean,
  ) {}

  list(): Command {
    if ((this.depth += 1) > DEEPEST) throw new Unreadable();
    const commands: Command[] = [];
    while (!this.skipLines().sees(END_OF_LIST)) {
      commands.push(this.andOr());
      if (!this.sees(END_OF_LIST)) this.expect(/[;\n]/y);
    }
    this.depth -= 1;
    ensure(commands.length > 0 || this.sees(/$|;;|esac/y));
    return { kind: 'list', commands };
  }

  expect(pattern: RegExp): void {
    if (!this.token(pattern)) throw new Unreadable();
  }

  private take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.offset;
    const found = pattern.exec(this.text);
    this.offset += found?.[0].length ?? 0;
    return found;
  }

  private token(pattern: RegExp): RegExpExecArray | null {
    this.take(/(?:[ \t]|\\\n)*(?:#.*)?/y);
    const found = this.take(pattern);
    ensure(this.isBash || !/^(function\s|\[\[|&>|\d?<<<)/.test(found?.[0] ?? ''));
    return found;
  }

  private sees(pattern: RegExp): boolean {
    const found = this.token(pattern);
    this.offset -= found?.[0].length ?? 0;
    return found !== null;
  }

  private skipLines(): this {
    while (this.token(/\n/y));
    return this;
  }

  private andOr(): Command {
    let left = this.pipe();
    for (let found; (found = this.token(/&&|\|\|/y));) {
      this.skipLines();
      left = { kind: found[0] === '&&' ? '&&' : '||', left, right: this.pipe() };
    }
    return left;
  }

  private pipe(): Command {
    const isNegated = this.token(/!\s/y) !== null;
    const commands = [this.command()];
    while (this.token(/\|(?!\|)\s*/y)) commands.push(this.command());
    const body: Command = { kind: commands.length > 1 ? 'pipe' : 'list', commands };
    return isNegated ? { kind: 'not', body } : body;
  }

  private command(): Command {
    const name = this.token(/function\s+(\w+)(?:\s*\(\))?\s*(?=\{)|(\w+)\s*\(\)\s*(?=\{)/y);
    if (name) return { kind: 'function', name: name[1] ?? name[2] ?? '', body: this.command() };
    if (this.token(/\[\[\s/y)) return { kind: 'simple', words: this.condition(), redirections: [] };
    const compound = this.compound();
    const [words, redirections]: [Word[], Redirection[]] = [[], []];
    for (;;) {
      const operator = this.token(/\d?(?:<<<|<>|>>|[<>](?:&(?=\d))?)|&>>?/y)?.[0];
      const word = operator !== undefined || !compound ? this.word() : [];
      ensure(word.length > 0 || operator === undefined);
      if (word.length === 0) break;
      if (operator === undefined) words.push(word);
      else redirections.push({ operator, target: word });
    }
    ensure(compound ?? words.length + redirections.length > 0);
    return { kind: 'simple', words, redirections, body: compound };
  }

  private compound(): Command | undefined {
    if (this.token(/if\s/y)) return this.branches();
    if (this.token(/case\s/y)) return this.arms();
    const opening = this.token(/\((?!\()|\{\s/y)?.[0];
    if (opening === undefined) return undefined;
    const body = this.list();
    this.expect(opening === '(' ? /\)/y : /\}/y);
    return opening === '(' ? { kind: 'subshell', commands: [body] } : body;
  }

  private branches(): Command {
    const condition = this.list();
    this.expect(/then/y);
    const body = this.list();
    if (this.token(/elif/y)) return { kind: 'if', condition, body, otherwise: this.branches() };
    const otherwise = this.token(/else/y) ? this.list() : undefined;
    this.expect(/fi/y);
    return { kind: 'if', condition, body, otherwise };
  }

  private arms(): Command {
    const word = this.word();
    this.expect(/\s*in\s/y);
    const arms = [];
    while (!this.skipLines().token(/esac/y)) {
      const patterns = [this.pattern()];
      while (this.token(/\|/y)) patterns.push(this.pattern());
      this.expect(/\)/y);
      arms.push({ patterns, body: this.list() });
      this.token(/;;/y);
    }
    return { kind: 'case', word, arms };
  }

  /** The words of `[[ … ]]`, which are not split at spaces. */
  private condition(): Word[] {
    const words: Word[] = [[{ text: '[[', isQuoted: true }]];
    while (!this.token(/\]\]/y)) {
      const operator = this.token(/&&|\|\|/y)?.[0];
      const word = operator === undefined ? this.pattern() : [{ text: operator, isQuoted: true }];
      if (word.length === 0) throw new Unreadable();
      words.push(word.map((part) => ({ ...part, isQuoted: true })));
    }
    return words;
  }

  /** Quotes take the meaning from a pattern's signs, which the matching does not know. */
  private pattern(): Word {
    const word = this.word();
    ensure(!word.some((part) => part.isQuoted && 'text' in part && /[*?.+|^$()[]/.test(part.text)));
    return word;
  }

  private word(): Word {
    const parts: Word = [];
    for (this.token(/(?:)/y); ;) {
      const plain = this.take(/([^\s;&|()<>"'`$\\]+)|'([^']*)'|\\([^\n])/y);
      if (plain) parts.push({ text: plain[1] ?? plain[2] ?? plain[3] ?? '', isQuoted: plain[1] === undefined });
      else if (this.take(/"/y)) parts.push(...this.quoted());
      else if (/[$`]/.test(this.text[this.offset] ?? '')) parts.push(this.expansion(false));
      else return parts;
    }
  }

  private quoted(): Word {
    const parts: Word = [{ text: '', isQuoted: true }];
    while (!this.take(/"/y)) {
      const plain = this.take(/\\(["`$\\])|[^"`$\\]+|\\/y);
      parts.push(plain ? { text: plain[1] ?? plain[0], isQuoted: true } : this.expansion(true));
    }
    return parts;
  }

  private expansion(isQuoted: boolean): Part {
    const named = this.take(/\$(?:([A-Za-z_]\w*|[\d?*@])|\{(\w+)(?::-([^}$`"']*))?\})/y);
    if (named) return { variable: named[1] ?? named[2] ?? '', fallback: named[3] ?? '', isQuoted };
    const old = this.take(/`([^`\\]*)`/y);
    if (old) return { output: parseShell(old[1] ?? '', this.isBash), isQuoted };
    if (this.take(/\$(?=["\s]|$)/y)) return { text: '$', isQuoted };
    if (!this.take(/\$\((?!\()/y)) throw new Unreadable();
    const output = this.list();
    this.expect(/\)/y);
    return { output, isQuoted };
  }
}
