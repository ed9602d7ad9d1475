import type { FileLine } from '../../../core/user-text.js';

/** One simple command of a script. Its words still have their quotes and variables. */
export interface ShellCommand {
  words: FileLine[];
  /** It stands in a branch, a loop or a function, so it may not run. */
  isConditional: boolean;
  /** The here-document on its line. The shell fills in its variables unless it `isLiteral`. */
  document?: (FileLine & { isLiteral: boolean }) | undefined;
}

/** The name under which `expandWord` looks up the container's IP address. */
export const OWN_ADDRESS = 'hostname -i';

const SUBSTITUTION = /\$\((?:[^()]|\([^()]*\))*\)|\$\{(?:[^{}]|\{[^{}]*\})*\}|`[^`]*`/.source;
const QUOTED = `'[^']*'|"(?:${SUBSTITUTION}|\\\\[^]|[^"\\\\])*(?:"|$)`;
const TOKEN = new RegExp(
  `#.*|\\\\\n|\\d?[<>]&[\\d-]|<<-|<+|[\\d&]?>+|&&|\\|\\||[;&|()\n]|(?:${QUOTED}|${SUBSTITUTION}|\\\\.|[^\\s;&|()<>\\\\])+`,
  'g',
);
const EXPANSION = new RegExp(`\\\\(["$\\\\])|${SUBSTITUTION}|\\$\\w+`, 'g');

/** Splits a script into its simple commands. It decides no condition. */
export function splitCommands({ path, line, text }: FileLine): ShellCommand[] {
  const commands: ShellCommand[] = [];
  const documents = new Map<number, ShellCommand['document']>();
  const script = text.replaceAll(
    /(<<-? *["'\\]?(\w+)["']?.*)(\n(?:[^]*?\n)??\s*\2$)/gm,
    (_all, start: string, _end, body: string, offset: number) => {
      const first = line + text.slice(0, offset).split('\n').length;
      const content = body.slice(1).replace(/.*$/, '');
      documents.set(first - 1, {
        path,
        line: first,
        text: start.startsWith('<<-') ? content.replaceAll(/^\t+/gm, '') : content,
        isLiteral: /^<<-? *["'\\]/.test(start),
      });
      return start + body.replaceAll(/.+/g, '');
    },
  );
  const state = { line, depth: 0, isGuarded: false, words: [] as FileLine[] };
  // The spaces of a placeholder must not split its word.
  const closed = script.replaceAll(/\{\{ *([\w.]+) *\}\}/g, '{{$1}}');
  for (const [token] of `${closed}\n`.matchAll(TOKEN)) {
    const { words, depth, isGuarded } = state;
    const isFirst = words.length === 0;
    if (/^([;&|()\n]|&&|\|\|)$/.test(token)) {
      const document = documents.get(words.find((word) => /^<<-?$/.test(word.text))?.line ?? 0);
      if (!isFirst) commands.push({ words, isConditional: depth > 0 || isGuarded, ...(document && { document }) });
      const isTest = /^(\[\[?|test|grep)$/.test(words[0]?.text ?? '');
      if (!isFirst) state.isGuarded = token === '||' || (token === '&&' && (isGuarded || isTest));
      state.words = [];
    } else if (token === '{' || (isFirst && /^(if|case|for|while|until)$/.test(token))) state.depth += 1;
    else if (isFirst && /^(fi|esac|done|\})$/.test(token)) state.depth -= 1;
    else if (!/^(#|\\\n|\d?[<>]&)/.test(token) && !(isFirst && /^(then|elif|else|do|!)$/.test(token)))
      words.push({ path, line: state.line, text: token });
    state.line += token.split('\n').length - 1;
  }
  return commands;
}

const CASE_ON_ARGUMENT = /^case +"?\$(?:1|\{1(?::?-)?\})"? +in([^]*?)^esac([^]*)/m;
const BRANCH = /^((?:\s*#.*)*\s*([-\w*|"' ]+)\))([^]*)$/;

/**
 * Of an outer `case` on a script's first argument, keeps only the branch that is taken, on its lines. One image often
 * starts every program of the cluster in that way.
 */
export function chooseBranch(script: string, argument: string): string {
  const blank = (text = ''): string => text.replaceAll(/.+/g, '');
  const fits = (pattern: string): boolean =>
    new RegExp(`^${pattern.replaceAll(/["' ]/g, '').replaceAll('*', '.*')}$`).test(argument);
  return script.replace(CASE_ON_ARGUMENT, (all: string, body: string, rest: string) => {
    const branches = body.split(';;').map((one) => BRANCH.exec(one) ?? [one]);
    const isPlain = branches.slice(0, -1).every(({ length }) => length > 1);
    if (!isPlain || /\bcase\b/.test(body) || argument.includes('{{')) return all;
    const taken = branches.find(([, , patterns]) => patterns?.split('|').some(fits));
    const endsScript = /(^|\n)\s*exec [^&\n]*\s*$/.test(taken?.[3] ?? '');
    const kept = branches.map((one) => (one === taken ? blank(one[1]) + (one[3] ?? '') : blank(one[0])));
    return kept.join('') + (endsScript ? '' : rest);
  });
}

export function isRedirection(word?: FileLine): boolean {
  return /^[\d&]?[<>]+-?$/.test(word?.text ?? '');
}

type LookUp = (name: string) => string | undefined;

/** Removes a word's quotes and fills in its variables. What only a command could tell stands as `{{ name }}`. */
export function expandWord(word: string, lookUp: LookUp): string {
  return word.replaceAll(
    new RegExp(`${QUOTED}|\\\\(.)|${SUBSTITUTION}|\\$\\w+`, 'g'),
    (all: string, escaped?: string) => {
      if (all.startsWith("'")) return all.slice(1, -1);
      return all.startsWith('"') ? expandText(all.slice(1, -1), lookUp) : (escaped ?? expand(all, lookUp));
    },
  );
}

/** Fills in the variables of a text between double quotes, or of a here-document. */
export function expandText(text: string, lookUp: LookUp): string {
  return text.replaceAll(EXPANSION, (all: string, escaped?: string) => escaped ?? expand(all, lookUp));
}

function expand(all: string, lookUp: LookUp): string {
  if (/^(\$\(|`)hostname( -[-\w]+)?( *\| *awk '\{ ?print \$1 ?\}')?.$/.test(all))
    return lookUp(/ --?i/i.test(all) ? OWN_ADDRESS : 'HOSTNAME') ?? all;
  const [, name = 'output', operator = '', rest = ''] = /^\$\{?(\w+)(?:(:?[-=?])([^]*)(?=\}))?\}?$/.exec(all) ?? [];
  const value = lookUp(name);
  const isUnset = value === undefined || (value === '' && operator.startsWith(':'));
  return isUnset && /[-=]/.test(operator) ? expandWord(rest, lookUp) : (value ?? `{{ ${name} }}`);
}
