import type { Problem } from './source.js';

/** What a parser's message would not explain. Each pattern ends where the trouble begins. */
const TRAPS: readonly [RegExp, string][] = [
  [
    /^[^#'"]*?(?=[\u00a0\u2007\u202f])(?!(?<=\p{L}).\p{L})/u,
    'expected a plain space, got a no-break space, as copied from a web page',
  ],
  [/^[^#'"]*?(?=[\u2000-\u200b\u3000\ufeff])/, 'expected a plain space, got an invisible character of Unicode'],
  [/^[^#'"]*?: +(?=[‘’“”„])/, 'expected plain quotes, got typographic ones'],
  [/^(?=```)/, 'expected YAML, got a fence of Markdown: remove this line'],
];

/** Returns the first character in a YAML text that has probably come with a copy from a web page. */
export function findTrap(text: string, more: typeof TRAPS = []): Problem | undefined {
  const traps = [...TRAPS, ...more];
  for (const [index, line] of text.split('\n').entries()) {
    for (const [pattern, message] of traps) {
      const before = pattern.exec(line)?.[0];
      if (before !== undefined) return { line: index + 1, column: before.length + 1, message };
    }
  }
  return undefined;
}

/** Returns the trap in the line of a syntax error, or in a line next to it. Elsewhere it may be a part of a value. */
export function findTrapNear(text: string, line: number): Problem | undefined {
  const first = Math.max(0, line - 2);
  const lines = text.split('\n').slice(first, line + 1);
  const trap = findTrap(lines.join('\n'));
  return trap && { ...trap, line: first + trap.line };
}
