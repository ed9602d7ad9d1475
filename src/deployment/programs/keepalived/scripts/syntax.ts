import { parse } from 'unbash';
import type * as Bash from 'unbash';

/** The part of the shell's grammar that health checks use, from unbash's tree. It has no loops, so each script ends. */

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
  | { kind: 'function'; name: string; body: Command }
  /** A script is unreadable only if it reaches its loop. */
  | { kind: 'loop' };

/** unbash reads every script as Bash, so what dash lacks is refused here unless `isBash`. @throws Unreadable */
export function parseShell(text: string, isBash: boolean): Command {
  return new Converter(isBash).script(parse(text));
}

class Converter {
  constructor(private readonly isBash: boolean) {}

  script(script: Bash.ParsedScript | undefined): Command {
    ensure(script && !script.errors?.length);
    return this.list(script);
  }

  private list({ commands: statements }: Pick<Bash.CompoundList, 'commands'>): Command {
    ensure(statements.every(({ background }) => !background));
    return { kind: 'list', commands: statements.map(({ command }) => this.command(command)) };
  }

  private command(node: Bash.Statement['command'] | Bash.CompoundList): Command {
    switch (node.type) {
      case 'Command': {
        const assignments = node.prefix.filter((one) => one.type === 'Assignment');
        const words = [...assignments, ...(node.name ? [node.name] : []), ...node.args].map((one) => this.word(one));
        return { kind: 'simple', words, redirections: node.redirects.map((one) => this.redirection(one)) };
      }
      case 'Redirected': {
        const redirections = node.redirects.map((one) => this.redirection(one));
        return { kind: 'simple', words: [], redirections, body: this.command(node.command) };
      }
      case 'AndOr':
        return node.commands
          .map((one) => this.command(one))
          .reduce((left, right, index) => ({ kind: node.operators[index - 1] ?? '&&', left, right }));
      case 'Pipeline': {
        const [prefix, second] = node.prefixes;
        ensure(prefix?.type !== 'Time' && !second && !node.operators.includes('|&'));
        const commands = node.commands.map((one) => this.command(one));
        const body: Command = { kind: commands.length > 1 ? 'pipe' : 'list', commands };
        return prefix ? { kind: 'not', body } : body;
      }
      case 'If':
        return this.branches([node, ...node.elif], node.else);
      case 'Case':
        return { kind: 'case', word: this.word(node.word), arms: node.items.map((item) => this.arm(item)) };
      case 'BraceGroup':
        return this.list(node.body);
      case 'Subshell':
        return { kind: 'subshell', commands: [this.list(node.body)] };
      case 'Function': {
        const hasKeyword = node.name.pos > node.pos;
        ensure(this.isBash || (!hasKeyword && /^\w+$/.test(node.name.text)));
        return { kind: 'function', name: node.name.text, body: this.command(node.body) };
      }
      case 'TestCommand':
        ensure(this.isBash);
        return { kind: 'simple', words: [quoted('[['), ...this.condition(node.expression)], redirections: [] };
      case 'For':
      case 'While':
        return { kind: 'loop' };
      default:
        throw new Unreadable();
    }
  }

  private branches([first, ...others]: readonly (Bash.If | Bash.Elif)[], last?: Bash.CompoundList): Command {
    if (!first) return this.list(last ?? { commands: [] });
    const otherwise = this.branches(others, last);
    return { kind: 'if', condition: this.list(first.clause), body: this.list(first.then), otherwise };
  }

  private arm({ pattern, body, terminator = ';;' }: Bash.CaseItem): { patterns: Word[]; body: Command } {
    ensure(terminator === ';;');
    return { patterns: pattern.map((word) => this.pattern(word)), body: this.list(body) };
  }

  private redirection(node: Bash.Redirection): Redirection {
    ensure(node.type !== 'HereDoc' && node.target && node.descriptor?.type !== 'FileDescriptorVariable');
    ensure(this.isBash || !/^(&>|<<<)/.test(node.operator));
    ensure(!node.operator.endsWith('&') || /^\d$/.test(node.target.text));
    return { operator: `${node.descriptor?.value ?? ''}${node.operator}`, target: this.word(node.target) };
  }

  /** The words of `[[ … ]]`, which are not split at spaces. */
  private condition(node: Bash.TestExpression): Word[] {
    const operand = (word: Bash.Word): Word => this.pattern(word).map((part) => ({ ...part, isQuoted: true }));
    switch (node.type) {
      case 'TestUnary':
        return [quoted(node.operator), operand(node.operand)];
      case 'TestBinary':
        return [operand(node.left), quoted(node.operator), operand(node.right)];
      case 'TestLogical':
        return node.operands.flatMap((one) => [quoted(node.operator), ...this.condition(one)]).slice(1);
      case 'TestNot':
        return [...node.negations.map(() => quoted('!')), ...this.condition(node.operand)];
      case 'TestGroup':
        throw new Unreadable();
    }
  }

  /** Quotes take the meaning from a pattern's signs, which the matching does not know. */
  private pattern(node: Bash.Word): Word {
    const word = this.word(node);
    ensure(!word.some((part) => part.isQuoted && 'text' in part && /[*?.+|^$()[]/.test(part.text)));
    return word;
  }

  private word(node: Bash.CommandArgument): Word {
    if (node.type === 'Word') {
      const parts = node.parts ?? [{ ...node, type: 'Literal', text: node.text, value: node.value }];
      return parts.flatMap((part) => this.part(part, false));
    }
    ensure(node.value.type === 'Word' && !node.append && !node.index);
    return [{ text: `${node.name}=`, isQuoted: false }, ...this.word(node.value)];
  }

  private part(node: Bash.WordPart, isQuoted: boolean): Word {
    switch (node.type) {
      case 'Literal':
      case 'Glob':
        return [{ text: node.value, isQuoted: isQuoted || node.text.includes('\\') }];
      case 'SingleQuoted':
        return quoted(node.value);
      case 'DoubleQuoted':
        return [...quoted(''), ...node.parts.flatMap((part) => this.part(part, true))];
      case 'SimpleExpansion':
        ensure(/^\$[\w?*@]/.test(node.text));
        return [{ variable: node.text.slice(1), fallback: '', isQuoted }];
      case 'ParameterExpansion': {
        const { parameter: variable, prefix, index, operation } = node;
        ensure(/^\w+$/.test(variable) && !prefix && !index);
        if (!operation) return [{ variable, fallback: '', isQuoted }];
        ensure(operation.type === 'Default' && operation.operator === ':-' && !/[$`"'\\]/.test(operation.operand.text));
        return [{ variable, fallback: operation.operand.text, isQuoted }];
      }
      case 'CommandExpansion':
        ensure(!node.text.startsWith('${'));
        return [{ output: this.script(node.script), isQuoted }];
      default:
        throw new Unreadable();
    }
  }
}

function quoted(text: string): Word {
  return [{ text, isQuoted: true }];
}
