import { resolveManual } from '../core/manual.js';
import { locatePackage } from '../core/paths.js';
import { columns, wrap } from '../verdict/report/terminal/text.js';
import { maskMessage } from '../core/secrets/mask.js';

const COMMAND = /`[^`]+`|(?<=^|: )patroni-chaos .*/g;

/** The width of messages and progress: that of the terminal; in a pipe COLUMNS, or 80. */
export function measureStderr(): number {
  return Math.max(40, process.stderr.columns || Number(process.env['COLUMNS']) || 80);
}

export function terminalWidth(stream: NodeJS.WriteStream): number {
  return stream.isTTY ? Math.max(40, Math.min(120, stream.columns)) : 80;
}

/**
 * Wraps the long lines of a message, and indents their continuations. Paths and commands stay whole, so that they can
 * be copied. So do indented lines, which are tables, commands or quotations. `indent` goes before every line.
 * Pages of the manual get their paths in this package.
 */
export function fitMessage(text: string, indent = '', width = measureStderr()): string {
  const fit = (line: string): string =>
    columns(indent + line) <= width || line.startsWith(' ')
      ? line
      : wrap(line, width - 2, line.match(COMMAND) ?? []).join('\n  ');
  return resolveManual(text, locatePackage())
    .split('\n')
    .map((line) => indent + fit(line))
    .join('\n');
}

/** An error for stderr, with its hint below it. */
export function formatError({ message, hint }: { message: string; hint?: string | undefined }): string {
  return `${fitMessage(`error: ${maskMessage(message)}`)}\n${hint ? `${fitMessage(hint, '  ')}\n` : ''}`;
}
