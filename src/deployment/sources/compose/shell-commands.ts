import { forEachChild, parse } from 'unbash';
import type * as Bash from 'unbash';
import type { FileLine } from '../../../core/user-text.js';
import { matchesWord } from '../../../core/glob.js';

/** One simple command of a script. Its words still have their quotes and variables. */
export interface ShellCommand {
  /** A redirection is two words: its operator and its target. */
  words: FileLine[];
  /** It stands in a branch, a loop or a function, so it may not run. */
  isConditional: boolean;
  /** Its here-document. The shell fills in its variables unless it `isLiteral`. */
  document?: (FileLine & { isLiteral: boolean }) | undefined;
}

/** The name under which `expandWord` looks up the container's IP address. */
export const OWN_ADDRESS = 'hostname -i';

type Token = Pick<Bash.Word, 'pos' | 'text'>;

/** These run their commands whenever they run themselves. */
const UNCONDITIONAL = new Set(['Script', 'Statement', 'CompoundList', 'Pipeline', 'Subshell']);

/**
 * Splits a script into its simple commands. The only condition that it decides is an outer `case` on the script's first
 * `argument`, since one image often starts every program of the cluster in that way.
 */
export function splitCommands({ path, line, text }: FileLine, argument?: string): ShellCommand[] {
  // The spaces of a placeholder must not split its word. An image may convert a script's line ends from Windows.
  const source = text.replaceAll(/\{\{ *([\w.]+) *\}\}/g, '{{$1}}').replaceAll('\r\n', '\n');
  const lineStarts = [0, ...Array.from(source.matchAll(/\n/g), ({ index }) => index + 1)];
  const locate = (token: Token): FileLine => {
    return { path, line: line + lineStarts.findLastIndex((start) => start <= token.pos), text: token.text };
  };
  const commands: ShellCommand[] = [];
  const add = (words: readonly Token[], redirects: readonly Bash.Redirection[], isConditional: boolean): void => {
    const here = redirects.find((one) => one.type === 'HereDoc');
    const document = here && { ...locate(readDocument(here)), isLiteral: here.delimiter?.quoted ?? false };
    const all = [...words, ...redirects.flatMap(splitRedirection)];
    if (all.length > 0) commands.push({ words: all.map(locate), isConditional, ...(document && { document }) });
  };
  const visit = (node: Bash.SyntaxNode, isConditional: boolean): void => {
    if (node.type === 'Command') {
      const assignments = node.prefix.filter((one) => one.type === 'Assignment');
      add([...assignments, ...(node.name ? [node.name] : []), ...node.args], node.redirects, isConditional);
      // An array often holds a command or its files.
      for (const { value } of assignments) if (value.type === 'ArrayValue') add(value.elements, [], isConditional);
    } else if (node.type === 'Redirected') {
      visit(node.command, isConditional);
      add([], node.redirects, isConditional);
    } else if (node.type === 'AndOr') {
      const guard = node.operators.findIndex((operator, index) => operator === '||' || isTest(node.commands[index]));
      node.commands.forEach((one, index) => visit(one, isConditional || (guard >= 0 && index > guard)));
    } else if (node.type !== 'Word') {
      // The body of a loop may change the files that its head names.
      if (node.type === 'For') add([{ pos: node.pos, text: 'for' }, ...(node.wordlist ?? [])], [], true);
      forEachChild(node, (child) => visit(child, isConditional || !UNCONDITIONAL.has(node.type)));
    }
  };

  const { commands: statements, errors: [error] = [] } = parse(source);
  for (const { command } of statements) {
    const branch = argument === undefined ? undefined : chooseBranch(command, argument);
    for (const node of branch ?? [command]) visit(node, false);
    const last = branch?.at(-1)?.command;
    if (last?.type === 'Command' && last.name?.text === 'exec' && last.args.length > 0) break;
  }
  // What follows a syntax error may be missing. Like the text of an `eval`, it can do anything.
  if (error)
    add(
      ['eval', "''"].map((word) => ({ pos: error.pos, text: word })),
      [],
      true,
    );
  return commands;
}

function isTest(node: Bash.PipelineNode | undefined): boolean {
  if (node?.type === 'Pipeline') return isTest(node.commands.at(-1));
  return node?.type === 'TestCommand' || (node?.type === 'Command' && /^(\[|test|grep)$/.test(node.name?.text ?? ''));
}

/** The statements that a `case` on the first argument runs. Undefined for another command, or if that is not certain. */
function chooseBranch(node: Bash.Statement['command'], argument: string): readonly Bash.Statement[] | undefined {
  if (node.type !== 'Case' || !/^"?\$(1|\{1(:?-)?\})"?$/.test(node.word.text)) return undefined;
  const isPlain = ({ pattern, terminator = ';;' }: Bash.CaseItem): boolean =>
    terminator === ';;' && pattern.every(({ value }) => /^[-\w*]*$/.test(value));
  if (!node.items.every(isPlain) || argument.includes('{{')) return undefined;
  const fits = ({ value }: Bash.Word): boolean => matchesWord(argument, value);
  return node.items.find(({ pattern }) => pattern.some(fits))?.body.commands ?? [];
}

function readDocument({ operator, body: { pos, text } }: Bash.HereDoc): Token {
  return { pos, text: operator === '<<-' ? text.replaceAll(/^\t+/gm, '') : text };
}

/** Empty for a redirection that names no file. */
function splitRedirection(node: Bash.Redirection): Token[] {
  if (node.type !== 'Redirect' || !node.target || node.operator.endsWith('&')) return [];
  const descriptor = node.descriptor?.type === 'FileDescriptor' ? node.descriptor.value : '';
  return [{ pos: node.pos, text: `${descriptor}${node.operator.replace('|', '')}` }, node.target];
}

export function isRedirection(word?: FileLine): boolean {
  return /^[\d&]?[<>]+$/.test(word?.text ?? '');
}

type LookUp = (name: string) => string | undefined;

/** Removes a word's quotes and fills in its variables. What only a command could tell stands as `{{ name }}`. */
export function expandWord(text: string, lookUp: LookUp): string {
  const [word] = parseNullCommand(text)?.args ?? [];
  // An operator or an array is not one word.
  return word?.type === 'Word' && word.text === text ? expandParts(word, lookUp) : text;
}

/** Fills in the variables of a here-document. */
export function expandText(text: string, lookUp: LookUp): string {
  const [here] = parseNullCommand(`<<${END_OF_TEXT}\n${text}\n${END_OF_TEXT}`)?.redirects ?? [];
  const parts = here?.type === 'HereDoc' ? here.body.parts : undefined;
  return parts ? expandParts({ parts, value: text }, lookUp).slice(0, -1) : text;
}

const END_OF_TEXT = 'END_OF_THE_EXPANDED_TEXT';

/** unbash parses only whole scripts, so a word or a here-document is given to the command `:`. */
function parseNullCommand(rest: string): Bash.Command | undefined {
  const command = parse(`: ${rest}`).commands[0]?.command;
  return command?.type === 'Command' ? command : undefined;
}

function expandParts({ parts, value }: Pick<Bash.Word, 'parts' | 'value'>, lookUp: LookUp): string {
  return parts?.map((part) => expandPart(part, lookUp)).join('') ?? value;
}

const UNKNOWN_OUTPUT = '{{ output }}';
const ASKS_HOSTNAME = /^(\$\(|`)hostname( -[-\w]+)?( *\| *awk '\{ ?print \$1 ?\}')?.$/;

function expandPart(part: Bash.WordPart, lookUp: LookUp): string {
  switch (part.type) {
    case 'Literal':
    case 'SingleQuoted':
    case 'AnsiCQuoted':
      return part.value;
    case 'DoubleQuoted':
    case 'LocaleString':
      return part.parts.map((child) => expandPart(child, lookUp)).join('');
    case 'SimpleExpansion': {
      const name = part.text.slice(1);
      return /^\w/.test(name) ? (lookUp(name) ?? `{{ ${name} }}`) : part.text;
    }
    case 'ParameterExpansion':
      return expandParameter(part, lookUp);
    case 'CommandExpansion':
      if (!ASKS_HOSTNAME.test(part.text)) return UNKNOWN_OUTPUT;
      return lookUp(/ --?i/i.test(part.text) ? OWN_ADDRESS : 'HOSTNAME') ?? part.text;
    case 'ArithmeticExpansion':
      return UNKNOWN_OUTPUT;
    default:
      return part.text;
  }
}

function expandParameter({ parameter, prefix, index, operation }: Bash.ParameterExpansionPart, lookUp: LookUp): string {
  if (prefix || index || !/^\w+$/.test(parameter)) return UNKNOWN_OUTPUT;
  const value = lookUp(parameter);
  if (!operation) return value ?? `{{ ${parameter} }}`;
  if (operation.type !== 'Default' || operation.operator.endsWith('+')) return UNKNOWN_OUTPUT;
  const isUnset = value === undefined || (value === '' && operation.operator.startsWith(':'));
  if (isUnset && !operation.operator.endsWith('?')) return expandParts(operation.operand, lookUp);
  return value ?? `{{ ${parameter} }}`;
}
