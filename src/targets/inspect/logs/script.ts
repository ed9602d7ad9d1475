import type { LogSource } from '../../../cluster/components/log-source.js';
import type { LogLine } from '../../../infra/remote/remote.js';
import { UNTIL_INPUT_CLOSES, type LogReader } from './reader.js';

/** Reads what a script prints from that time of the host on. The script may print a line again. */
export function scriptReader({ title, script }: LogSource & { kind: 'script' }, sinceWallMs: number): LogReader {
  // Two outputs are not in the order of their times, so the last time read would not do.
  const seen = new Set<string>();
  let rest = '';
  const lineOf = (line: string): LogLine[] => {
    const [, time = '', text = ''] = /^(\d{4}-\S+) (.*)/.exec(line) ?? [];
    const wallMs = Date.parse(time);
    if (!(wallMs > sinceWallMs) || seen.has(line)) return [];
    seen.add(line);
    return [{ wallMs, text }];
  };
  return {
    title,
    begin: () => {
      rest = '';
      return ['sh', '-c', UNTIL_INPUT_CLOSES, 'sh', 'sh', '-c', script, 'sh', String(Math.floor(sinceWallMs / 1000))];
    },
    read: (output) => {
      const lines = (rest + output).split('\n');
      rest = lines.pop() ?? '';
      return lines.flatMap(lineOf);
    },
  };
}
