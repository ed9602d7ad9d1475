import { isAlias, isMap, isScalar, isSeq, type LineCounter, type Document, type Pair, type YAMLError } from 'yaml';
import { firstLine, messageOf, UsageError } from '../errors.js';
import { excessOfValue } from './limits.js';
import { parseText } from './parse.js';
import { findTrapNear } from './traps.js';

export type Path = readonly (string | number)[];

/** A position in a file. Both start at 1, as in editors. */
export interface Position {
  line: number;
  column: number;
}

/** A problem at a position: "expected a, b or c, got d". */
export interface Problem extends Position {
  message: string;
}

/** A YAML text with the position of each value. */
export class YamlSource {
  /** The plain value; undefined when the text is not valid YAML. */
  readonly value: unknown;
  /** Why the text is not valid YAML; empty when it is. */
  readonly syntaxProblems: readonly Problem[];
  private readonly lines: LineCounter;
  private readonly document: Document.Parsed;

  /** `file` is only the name of the text in messages. Where `isText` holds, a number stays as it is written. */
  constructor(
    readonly file: string,
    readonly text: string,
    isText?: (path: Path) => boolean,
    upgrade = (stored: unknown): unknown => stored,
  ) {
    const { document, lines, excess } = parseText(text);
    this.document = document;
    this.lines = lines;
    const problems = [...this.document.errors, ...this.document.warnings].map((error) => this.syntaxProblem(error));
    if (excess) problems.push({ ...endOf(text.slice(0, excess.offset)), message: excess.message });
    try {
      const value: unknown = problems.length === 0 ? this.document.toJS() : undefined;
      const expanded = excessOfValue(value);
      if (expanded) problems.push({ ...this.at(expanded.path), message: expanded.message });
      else this.value = upgrade(isText ? this.restoreTexts(value, [], isText) : value);
    } catch (error) {
      problems.push({ line: 1, column: 1, message: `expected plain YAML, got: ${messageOf(error)}` });
    }
    this.syntaxProblems = problems;
  }

  /** Where a value begins. For a missing value, where the value that should contain it begins. */
  at(path: Path): Position {
    return this.find(path).value;
  }

  /** Where the key of a value begins. For an item of a list, where the item begins. */
  atKey(path: Path): Position {
    return this.find(path).key;
  }

  /** The plain value at a path; undefined when there is none. */
  get(path: Path): unknown {
    let value = this.value;
    for (const step of path) {
      if (typeof value !== 'object' || value === null || !Object.hasOwn(value, step)) return undefined;
      value = (value as Record<string | number, unknown>)[step];
    }
    return value;
  }

  private restoreTexts(value: unknown, path: Path, isText: (path: Path) => boolean): unknown {
    if (typeof value === 'number' && isText(path)) {
      const { node } = this.find(path);
      const scalar = isAlias(node) ? node.resolve(this.document) : node;
      return isScalar(scalar) ? scalar.source : value;
    }
    if (!value || Object.getPrototypeOf(value) !== Object.prototype) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, child]) => [key, this.restoreTexts(child, [...path, key], isText)]),
    );
  }

  private find(path: Path): { key: Position; value: Position; node: unknown } {
    let node: unknown = this.document.contents;
    let value = this.positionOf(node) ?? { line: 1, column: 1 };
    let key = value;
    for (const step of path) {
      if (isAlias(node)) node = node.resolve(this.document);
      const pair = isMap(node) ? node.items.find((item) => keyOf(item) === String(step)) : undefined;
      const child = isSeq(node) ? node.items[Number(step)] : pair?.value;
      if (child === undefined) break;
      node = child;
      value = this.positionOf(child ?? pair?.key) ?? value;
      key = this.positionOf(pair ? pair.key : child) ?? value;
    }
    return { key, value, node };
  }

  private positionOf(node: unknown): Position | undefined {
    const offset = (node as { range?: [number, number, number] | null } | null)?.range?.[0];
    return offset === undefined ? undefined : this.atOffset(offset);
  }

  private atOffset(offset: number): Position {
    const { line, col } = this.lines.linePos(offset);
    return { line: Math.max(line, 1), column: Math.max(col, 1) };
  }

  private syntaxProblem(error: YAMLError): Problem {
    const place = this.atOffset(error.pos[0]);
    switch (error.code) {
      case 'DUPLICATE_KEY':
        return {
          ...place,
          message: `expected each key once, got ${firstWord(this.text.slice(error.pos[0]))} a second time`,
        };
      case 'MULTIPLE_DOCS':
        return { ...place, message: 'expected one YAML document, got another one' };
      default:
        return (
          findTrapNear(this.text, place.line) ?? {
            ...place,
            message: `expected valid YAML, got: ${firstLine(error.message)}`,
          }
        );
    }
  }
}

function endOf(text: string): Position {
  return { line: text.split('\n').length, column: text.length - text.lastIndexOf('\n') };
}

function keyOf(pair: Pair): string {
  return isScalar(pair.key) ? String(pair.key.value) : '';
}

function firstWord(text: string): string {
  return /^[^\s:]+/.exec(text)?.[0] ?? 'a key';
}

const MOST_PROBLEMS = 50;

/** One error for all problems of a file: one `file:line:column: message` a line, in file order. */
export function refusal(file: string, problems: readonly Problem[], code: string): UsageError {
  const ordered = problems.toSorted((a, b) => a.line - b.line || a.column - b.column);
  const lines = ordered.map(({ line, column, message }) => `${file}:${line}:${column}: ${message}`);
  const shown = [...new Set(lines)];
  const more = shown.splice(MOST_PROBLEMS).length;
  if (more > 0) shown.push(`${file}: and ${more} more`);
  return new UsageError(shown.join('\n'), { code });
}
