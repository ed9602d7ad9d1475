import { posix } from 'node:path';
import type { FileLine } from '../../../core/user-text.js';

/** The lines of a keepalived.conf as keepalived's own parser sees them. Source: lib/parser.c of 2.3.3. */

/** A keyword with its values, an entry of a list, or one brace. */
export interface Statement extends FileLine {
  keyword: string;
  values: string[];
  /** The statement whose block has it. A block's own braces are in it. */
  parent: Statement | undefined;
}

/** A line that stands for other files: `include`, or a stricter form such as `includem`. */
export const KEEPALIVED_INCLUDE = /^\s*(?<prefix>(?:@\S+\s+)*)include[rmwba]?\s+"?(?<path>[^\s"#!]+)/;

/** The blocks that others refer to by name. */
export const NAMED_BLOCK = /^(vrrp_(instance|script|sync_group|track_(process|file))|track_(file|group))$/;

/** The keywords that open a block, by the keyword of the block around them. */
const BLOCKS = new Map(
  Object.entries({
    '': /^(global_defs|vrrp_(instance|script|sync_group|track_(process|file))|track_(file|group)|static_(ipaddress|routes|rules)|garp_group|linkbeat_interfaces|interface_up_down_delays|bfd_instance|virtual_server(_group)?|SSL)$/,
    global_defs: /^notification_email$/,
    track_group: /^group$/,
    garp_group: /^interfaces$/,
    vrrp_sync_group: /^(group|track_(interface|script|file|process|bfd))$/,
    vrrp_instance:
      /^(unicast_peer|track_(interface|script|file|process|bfd)|virtual_(ipaddress(_excluded)?|routes|rules)|authentication|auth_hmac)$/,
  }),
);

/** A placeholder of a template stays one word, although it has braces. */
const PLACEHOLDER = String.raw`\$\{[^}]*\}|\{\{.*?\}\}`;
const PIECE = new RegExp(`(?:${PLACEHOLDER}|"[^"]*"|[^{}])+|[{}]`, 'g');
const WORD = new RegExp(`"([^"]*)"|(?:${PLACEHOLDER}|[^\\s"])+`, 'g');

/** Parameters and sequences can multiply a small file. */
const MOST_EXPANSIONS = 10_000;
const LONGEST_LINE = 1024;

/**
 * An unknown keyword opens no block, so its `}` ends the block around it.
 * @param id The host's name for lines that begin with `@name`. Without it, all of them count.
 */
export function statementsOf(lines: readonly FileLine[], id?: string): Statement[] {
  const all: Statement[] = [];
  let parent: Statement | undefined;
  for (const line of expand(lines, id)) {
    for (const text of line.text.match(PIECE) ?? []) {
      const [keyword, ...values] = [...text.matchAll(WORD)].map(([whole, quoted]) => quoted ?? whole);
      if (keyword === undefined) continue;
      // The part for load balancing is skipped by its braces.
      if (keyword === '{' && parent && ancestorsOf(parent).at(-1)?.keyword === 'virtual_server') parent = all.at(-1);
      const statement = { ...line, text: text.trim(), keyword, values, parent };
      all.push(statement);
      if (keyword === '}') parent = parent?.parent;
      else if (BLOCKS.get(parent?.keyword ?? '')?.test(keyword)) parent = statement;
    }
  }
  return all;
}

/** A statement and those around it, the outermost last. */
export function ancestorsOf(statement: Statement): Statement[] {
  const all: Statement[] = [];
  for (let one: Statement | undefined = statement; one; one = one.parent) all.push(one);
  return all;
}

export function linesOf(text: string, path = ''): FileLine[] {
  return text.split('\n').map((one, index) => ({ path, line: index + 1, text: one }));
}

/** The names after `@` and `@^`, in their order. */
export function hostIdsIn(lines: readonly FileLine[]): string[] {
  return [...new Set(lines.flatMap(({ text }) => /^\s*@\^?([^\s$]+)\s/.exec(text)?.[1] ?? []))];
}

/** Returns the value of an option on keepalived's command line. */
export function findOption(argv: readonly string[], ...flags: string[]): string | undefined {
  return argv
    .flatMap((word) => word.split(/=(.*)/s, 2))
    .find((_word, at, words) => flags.includes(words[at - 1] ?? ''));
}

function withoutComment(text: string): string {
  return text
    .replaceAll(/"[^"]*"|\\[#!]|[#!].*/g, (found) =>
      found.startsWith('"') ? found : (/^\\(.)/.exec(found)?.[1] ?? ''),
    )
    .trim();
}

/** Applies `@name`, `$NAME=value`, `~SEQ` and `~LST`. */
function expand(lines: readonly FileLine[], id: string | undefined): FileLine[] {
  const parameters = new Map(id === undefined ? [] : [['_INSTANCE', id]]);
  const expanded: FileLine[] = [];
  let budget = MOST_EXPANSIONS;
  const fill = (text: string): string =>
    text
      .replaceAll(/\$\{(\w+)\}|\$(\w+)/g, (all, a?: string, b?: string) => parameters.get(a ?? b ?? '') ?? all)
      .slice(0, LONGEST_LINE * 16);
  const take = (text: string, origin: FileLine, depth: number): void => {
    if (depth > 0 && (depth > 20 || (budget -= 1) < 0)) return;
    const [, not, host, rest = ''] = /^@(\^?)(\S*)\s*(.*)/s.exec(text) ?? [];
    const [, name, value = ''] = /^\$([A-Za-z_]\w*)=\s*(.*)/s.exec(text) ?? [];
    const [, loop, head = '', body = ''] = /^~(SEQx?|LST)\s*\(([^)]*)\)\s*(.*)/.exec(text) ?? [];
    if (host !== undefined) {
      if (id === undefined || (host === id) === (not === '')) take(rest, origin, depth + 1);
    } else if (name !== undefined) parameters.set(name, value);
    else if (loop !== undefined) {
      for (const round of loop === 'LST' ? roundsOfList(head) : roundsOfSequence(fill(head), loop === 'SEQx')) {
        for (const [key, one] of round) parameters.set(key, one);
        take(body, origin, depth + 1);
      }
    } else if (fill(text) === text) expanded.push({ ...origin, text: text.slice(0, LONGEST_LINE) });
    else for (const one of fill(text).split('\n')) take(withoutComment(one), origin, depth + 1);
  };
  let definition = '';
  for (const line of lines) {
    parameters.set('_PWD', posix.dirname(line.path));
    const text = definition + withoutComment(line.text);
    const goesOn = text.endsWith('\\') && /^(@\S+\s+)*\$\w+=/.test(text);
    definition = goesOn ? `${text.slice(0, -1)}\n` : '';
    if (!goesOn) take(text, line, 0);
  }
  return expanded;
}

type Round = [name: string, value: string][];

/** "name, end", "name, start, end" or "name, start, step, end". */
function roundsOfSequence(head: string, isHexadecimal: boolean): Round[] {
  const [name = '', ...written] = head.split(',').map((one) => one.trim());
  const numbers = written.map(Number);
  const [start = 1, end = 0] = [numbers.length > 1 ? numbers[0] : 1, numbers.at(-1)];
  const step = (numbers.length > 2 ? numbers[1] : Math.sign(end - start)) || 1;
  const length = Math.min(Math.floor((end - start) / step) + 1, 255);
  return Array.from({ length }, (_one, index) => [[name, (start + index * step).toString(isHexadecimal ? 16 : 10)]]);
}

/** "name, a, b" or "{one, other}, {a, b}, {c, d}". */
function roundsOfList(head: string): Round[] {
  const groups = head.match(/\{[^}]*\}|[^,\s{][^,]*/g) ?? [];
  const [names = [], ...rows] = groups.map((one) => one.replace(/^\{(.*)\}$/, '$1').split(','));
  return rows.map((row) => names.map((name, index) => [name.trim(), row[index]?.trim() ?? '']));
}
