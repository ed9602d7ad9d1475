import { UsageError, type Advice } from '../../core/errors.js';

/** The variables of `--env-file`. */
export type Variables = Readonly<Record<string, string>>;

const VARIABLE =
  /\$\{(\w+)(?:(:?[-=?])((?:\$\{\w+\}|[^{}\n]){0,500}))?\}|\$([A-Za-z_]\w*)|\{\{ *\.?(\w+) *\}\}|__([A-Z][A-Z_\d]{0,80}?)__/g;
/** Of the shell, Jinja, Go and ERB. They may hold characters that mean something to YAML. */
const BRACKETED =
  /\$\{[^}\n]{1,200}\}|\$\([^)\n]{1,200}\)|\{\{.{1,200}?\}\}|<%=.{1,200}?%>|(?<=[ :])(?:([%@])[A-Z_\d]{2,80}\1|(%{2,3}|@{2,3})\w{2,80}\2)/g;
const BARE =
  /\b[A-Z_\d]{1,80}_PLACEHOLDER|\$[A-Za-z_]\w*|<[\w -]{1,80}>|__[A-Z][A-Z_\d]{0,80}__|[%@][A-Z_\d]{2,80}[%@]|[%@]{2,3}\w{2,80}[%@]{2,3}/;

/** Characters that one text may gain. Further placeholders stay, so that a small file cannot fill the memory. */
const MAX_GROWTH = 1024 * 1024;

/** Replaces `${A}`, `${A:-default}`, `$A`, `{{ A }}` and `__A__`. Lines keep their numbers; an unknown name stays. */
export function fillIn(text: string, variables: Variables): string {
  let growth = 0;
  return text.replaceAll(VARIABLE, (all: string, ...groups: (string | undefined)[]) => {
    const [braced, operator = '', fallback = '', bare, templated, underlined] = groups;
    const name = braced ?? bare ?? templated ?? underlined ?? '';
    const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
    const isUnset = value === undefined || (value === '' && operator.startsWith(':'));
    if (growth > MAX_GROWTH || (isUnset && !/[-=]/.test(operator))) return all;
    const filled = isUnset ? fillIn(fallback, variables) : value.replaceAll('\n', ' ');
    growth += filled.length;
    return filled;
  });
}

/** The first placeholder of a text. */
export function placeholderIn(text: string): string | undefined {
  return text.match(BRACKETED)?.[0] ?? BARE.exec(text)?.[0];
}

/** Matches the indentation of a line with a statement. */
const STATEMENT = /^[^\S\n]*(?=\{[%#]|<%[^=]|\{\{-? *(if|range|end|with)\b)/m;

/** Whether a text is a template with a loop or a condition. */
export function hasStatements(text: string): boolean {
  return STATEMENT.test(text);
}

/** @throws UsageError with `code` at a loop or a condition of a template: which lines it gives is not known. */
export function refuseStatements(text: string, path: string, code: string, advice?: Advice): void {
  for (const [index, line] of text.split('\n').entries()) {
    const indent = STATEMENT.exec(line)?.[0];
    if (indent !== undefined)
      throw new UsageError(
        `${path}:${index + 1}:${indent.length + 1}: expected a setting, got a statement of a template: import the rendered file`,
        { code, ...advice },
      );
  }
}

const PRIVATE_USE = 0xe000;
const shift = (by: number) => (character: string) => String.fromCharCode(character.charCodeAt(0) + by);

/** Makes each placeholder a plain word of the same length, so that a template parses as YAML. */
export function maskPlaceholders(text: string): string {
  return text.replaceAll(BRACKETED, (found) => found.replaceAll(/[ -~]/g, shift(PRIVATE_USE)));
}

/** Undoes `maskPlaceholders` in a parsed value. */
export function unmask(value: unknown): unknown {
  if (typeof value === 'string') return value.replaceAll(/[\ue020-\ue07e]/g, shift(-PRIVATE_USE));
  if (Array.isArray(value)) return value.map(unmask);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [String(unmask(key)), unmask(each)]));
}
