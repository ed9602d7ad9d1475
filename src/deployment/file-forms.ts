import { sectionOf } from '../cluster/components/patroni/values.js';

/** A grammar. A file has it if its name says so, or nearly all of its outermost lines. */
export interface Form {
  name: RegExp;
  line: RegExp;
}

export const YAML: Form = { name: /\.(ya?ml|json)$/, line: /^(["']?[\w./-]+["']? *:(\s|$)|-|[{}[\]])/ };
export const VARIABLES: Form = { name: /(^|\.)env(\.|$)/, line: /^(export\s+)?\w+\s*=/ };
export const UNIT: Form = { name: /\.service$/, line: /^(\[[A-Z]\w+\]|[A-Z]\w+=|--)/ };
export const INI: Form = { name: /\.ini$/, line: /^(\[.*\]|[^=\s]+\s*=|%include)/ };
export const KEEPALIVED: Form = { name: /\.conf$/, line: /^([{}@$]|include|vrrp_|global_defs|\w+( +\S+){0,2} *\{)/ };
export const HAPROXY: Form = {
  name: /\.cfg$/,
  line: /^(global|defaults|listen|frontend|backend|resolvers|peers|userlist|\.\w+|bind|server|mode|option|timeout|log|stats|maxconn|retries|balance|http-check|default[-_]\w+)(\s|$)/,
};

/** The outermost keys of YAML or JSON, also where that is broken. */
export function keysOf(text: string): string[] {
  if (/^\s*\{\s*"/.test(text)) {
    try {
      return Object.keys(sectionOf(JSON.parse(text)));
    } catch {
      // Its lines may still tell.
    }
  }
  const found = [...text.matchAll(/^([ \t]*)(- +)?["']?([\w.-]+)["']? *:(?=\s|$)/gm)];
  const least = found.reduce((most, [, indent = '']) => Math.min(most, indent.length), Infinity);
  return [...new Set(found.flatMap(([, indent, item, key = '']) => (indent?.length === least && !item ? key : [])))];
}

export function hasForm(form: Form, name: string, text: string): boolean {
  if (text.startsWith('#!')) return false;
  if (form.name.test(name)) return true;
  if (/^ *```|<<-? *["']?[A-Z]/m.test(text)) return false;
  const lines = withoutComments(text).match(/^[ \t]*(?!\{[{%#])\S.*/gm) ?? [];
  const least = lines.reduce((most, line) => Math.min(most, line.search(/\S/)), Infinity);
  const outermost = lines.filter((line) => line.search(/\S/) === least).map((line) => line.trim());
  const strays = outermost.filter((line) => !form.line.test(line));
  // Any program may begin with a few assignments.
  return strays.length <= outermost.length * (form === VARIABLES ? 0.1 : 0.25);
}

export function withoutComments(text: string): string {
  return text.replace(/^[ \t]*[#;!].*/gm, '');
}

export function hasAny(keys: readonly string[], ...wanted: string[]): boolean {
  return wanted.some((key) => keys.includes(key));
}

export function hasAll(keys: readonly string[], ...wanted: string[]): boolean {
  return wanted.every((key) => keys.includes(key));
}

/** Whether two texts differ only in comments, empty lines and the spaces within a line. Indentation counts, as in YAML. */
export function saySame(one: string, other: string): boolean {
  const reduce = (text: string): string =>
    withoutComments(text)
      .split('\n')
      .flatMap((line) => line.trimEnd().replaceAll(/(?<=\S)\s+/g, ' ') || [])
      .join('\n');
  return reduce(one) === reduce(other);
}
