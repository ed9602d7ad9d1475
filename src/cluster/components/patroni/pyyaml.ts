import { isAlias, isMap, isNode, isScalar, isSeq, LineCounter, type Scalar, type YAMLMap } from 'yaml';
import { firstLine, UsageError } from '../../../core/errors.js';
import { excessOfValue } from '../../../core/yaml/limits.js';
import { refusal, type Position } from '../../../core/yaml/source.js';
import { parseLoosely } from './loose-indent.js';
import { listRefusals } from './pyyaml-refusals.js';

/** A text as Patroni's parser reads it. */
interface PyYaml {
  value: unknown;
  /** Where the key of a value stands, also behind an alias or a merge key; else the nearest key above it. */
  at: (path: readonly string[]) => Position;
  /** Keys that a later one of the same name replaces. */
  replaced: (Position & { key: string })[];
}

interface Located {
  value: unknown;
  offset: number;
  children?: ReadonlyMap<string, Located>;
}

/** As `parsePyYaml`, for a file that Patroni has to load. It also refuses the valid YAML on which PyYAML fails. */
export function parsePatroniYaml(file: string, written: string): PyYaml {
  // YAML 1.1 has three more line breaks.
  return parsePyYaml(file, written.replaceAll(/[\u0085\u2028\u2029]/g, '\n'), listRefusals);
}

/**
 * Parses YAML by PyYAML's rules: its subset of YAML 1.1, merge keys, and the last of two equal keys. It accepts more than
 * PyYAML does, as Go's parser in etcd and vip-manager does, and so that a broken patroni.yml is still recognised.
 * @throws UsageError `IMPORT_PATRONI` with `file:line:column`.
 */
export function parsePyYaml(file: string, written: string, listMore: typeof listRefusals = () => []): PyYaml {
  const { text, document, errors, excess } = parseLoosely(written);
  const lines = new LineCounter();
  for (const { index } of text.matchAll(/^/gm)) lines.addNewLine(index);
  const position = (offset: number): Position => ({
    line: lines.linePos(offset).line,
    column: lines.linePos(offset).col,
  });
  const refuse = (offset: number, message: string): never => {
    throw refusal(file, [{ ...position(offset), message }], 'IMPORT_PATRONI');
  };
  if (excess) refuse(excess.offset, excess.message);
  const error = errors[0];
  const [refused] = listMore(text, document).toSorted((a, b) => a.offset - b.offset);
  if (refused && refused.offset <= (error?.pos[1] ?? Infinity)) refuse(refused.offset, refused.message);
  if (error?.code === 'MULTIPLE_DOCS') refuse(error.pos[0], 'expected one YAML document, got another one');
  // What follows a colon in the parser's message is the user's text, which may be a password.
  if (error) refuse(error.pos[0], `expected valid YAML, got: ${firstLine(error.message).replace(/(?<=\w): .*/, '')}`);
  const builder = new Builder(refuse);
  const root = builder.build(document.contents);
  const expanded = excessOfValue(root.value);
  if (expanded) refuse(offsetAt(root, expanded.path), expanded.message);
  return {
    value: root.value,
    at: (path) => position(offsetAt(root, path)),
    replaced: builder.replaced.map(({ key, offset }) => ({ key, ...position(offset) })),
  };
}

/** As `parsePyYaml`; undefined for a text that it refuses. */
export function tryPyYaml(text: string): PyYaml | undefined {
  try {
    return parsePyYaml('', text);
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

function offsetAt(node: Located, [key, ...rest]: readonly string[]): number {
  const child = key === undefined ? undefined : node.children?.get(key);
  return child ? offsetAt(child, rest) : node.offset;
}

/** Merges copy keys, so a small text can ask for millions. */
const MAX_MERGED_KEYS = 20_000;

class Builder {
  readonly replaced: { key: string; offset: number }[] = [];
  private readonly anchors = new Map<string, Located>();
  private mergedKeys = 0;

  constructor(private readonly refuse: (offset: number, message: string) => never) {}

  build(node: unknown): Located {
    if (!isNode(node)) return { value: null, offset: 0 };
    const offset = node.range?.[0] ?? 0;
    if (isAlias(node))
      return this.anchors.get(node.source) ?? this.refuse(offset, 'expected an earlier anchor after *, or quotes');
    const built: Located = { value: isScalar(node) ? scalarOf(node) : null, offset };
    if (isMap(node)) {
      built.children = this.entriesOf(node);
      built.value = Object.fromEntries([...built.children].map(([key, { value }]) => [key, value]));
    } else if (isSeq(node)) {
      built.children = new Map(node.items.map((item, index) => [String(index), this.build(item)]));
      built.value = [...built.children.values()].map(({ value }) => value);
    }
    if (node.anchor !== undefined) this.anchors.set(node.anchor, built);
    return built;
  }

  private entriesOf({ items }: YAMLMap): Map<string, Located> {
    const merged: [string, Located][] = [];
    const own = new Map<string, Located>();
    for (const pair of items) {
      const { value: name, offset, children } = this.build(pair.key);
      if (children) this.refuse(offset, 'expected a name as key, got a map or a list');
      const key = String(name);
      const child = { ...this.build(pair.value), offset };
      const earlier = own.get(key);
      if (earlier) this.replaced.push({ key, offset: earlier.offset });
      if (key === '<<') merged.push(...this.toMerge(child));
      else own.set(key, child);
    }
    return new Map([...merged, ...own]);
  }

  /** Of a list of maps, the first one wins. */
  private toMerge(source: Located): [string, Located][] {
    const maps = Array.isArray(source.value) ? [...(source.children?.values() ?? [])] : [source];
    return maps.toReversed().flatMap(({ children, value }) => {
      if (!children || Array.isArray(value)) this.refuse(source.offset, 'expected a map or a list of maps after <<');
      this.mergedKeys += children.size;
      if (this.mergedKeys > MAX_MERGED_KEYS)
        this.refuse(source.offset, `expected at most ${MAX_MERGED_KEYS} merged keys, got more`);
      return [...children];
    });
  }
}

/** Unlike the yaml package's schema for 1.1, PyYAML leaves `y`, `n`, `1e3` and `09` as text. */
function scalarOf({ source: text = '', type, tag }: Scalar): unknown {
  if (tag === undefined ? type !== 'PLAIN' : tag.endsWith(':str')) return text;
  if (/^(~|null|Null|NULL|)$/.test(text)) return null;
  if (/^([Yy]es|YES|[Tt]rue|TRUE|[Oo]n|ON)$/.test(text)) return true;
  if (/^([Nn]o|NO|[Ff]alse|FALSE|[Oo]ff|OFF)$/.test(text)) return false;
  const amount = amountOf(text.replace(/^[-+](?=\d)/, ''));
  if (amount === undefined) return text;
  return text.startsWith('-') ? 0 - amount : amount;
}

function amountOf(text: string): number | undefined {
  const digits = text.replaceAll('_', '');
  if (/^0[0-7_]+$/.test(text)) return Number.parseInt(digits, 8);
  if (/^(0|[1-9][\d_]*|0b[01_]+|0x[\da-fA-F_]+|(\d[\d_]*\.|\.\d)[\d_]*([eE][-+]\d+)?)$/.test(text))
    return Number(digits);
  if (!/^[1-9][\d_]*(:[0-5]?\d)+(\.[\d_]*)?$/.test(text)) return undefined;
  return digits.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
}
