import type { SourceFile } from '../../../cluster/source/source.js';
import { tokensOf } from '../../../cluster/components/haproxy/config-file.js';

/** The values that Ansible or Compose could not tell, which stand in a text as `{{name}}`. */

const VALUE = String.raw`\S*\{\{\S*`;
const WITH_DEFAULT = new RegExp(
  String.raw`(?<=\S)\s+((?:fast|down)?inter|rise|fall|m..conn|maxqueue|weight|slowstart)\s+${VALUE}`,
  'g',
);
const BOUND_PORT = /(?<=^\s*(bind)\s+\S*:)\{\{[^{}]*\}\}(?=[\s"]|$)/g;
/** The twin replaces these anyway. */
const REPLACED = new RegExp(String.raw`^(server \S+ \S+|bind \S*:)| (port|ca-file|crt|hdr \S+) ${VALUE}`, 'g');
const DECIDES_ROUTE =
  /^(\{\{|(option|(http|tcp)-check|(default-)?server|\w+_backend|bind|mode|listen|frontend|backend)\b)/;
/** Unknown ports are counted from here. */
const SPARE_PORTS = 20_000;

/** Takes defaults for unknown numbers. `unknown` has each line with an unknown value, and the keywords that got one. */
export function replaceUnknown(
  text: string,
  files: readonly SourceFile[],
): { text: string; unknown: Map<number, string[]> } {
  const isRendered = files.flatMap((file) => file.text.split('\n').map(() => file.renderedBy !== undefined));
  const unknown = new Map<number, string[]>();
  let port = SPARE_PORTS;
  const lines = text.split('\n').map((line, index) => {
    if (!isRendered[index] || !line.includes('{{')) return line;
    unknown.set(
      index + 1,
      [...line.matchAll(WITH_DEFAULT), ...line.matchAll(BOUND_PORT)].map(([, name = '']) => name),
    );
    return line.replaceAll(WITH_DEFAULT, '').replaceAll(BOUND_PORT, () => String((port += 1)));
  });
  return { text: lines.join('\n'), unknown };
}

/** Whether a line has an unknown value without which nobody can say where a session goes. */
export function hidesRoute(line: string): boolean {
  const text = tokensOf(line).join(' ');
  return DECIDES_ROUTE.test(text) && text.replaceAll(REPLACED, '').includes('{{');
}
