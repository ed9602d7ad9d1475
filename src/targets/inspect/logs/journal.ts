import { z } from 'zod';
import type { LogLine } from '../../../infra/remote/remote.js';
import { UNTIL_INPUT_CLOSES, type LogReader } from './reader.js';
import { parseAnswer } from '../../../core/json.js';

const entrySchema = z.object({
  __CURSOR: z.string(),
  __REALTIME_TIMESTAMP: z.string(),
  // A message that is not printable UTF-8 comes as its bytes.
  MESSAGE: z.union([z.string(), z.array(z.number())]).catch(''),
});

/** Reads the journal of a unit from that time of the host on, and after a break from the last entry read. */
export function journalReader(unit: string, sinceWallMs: number): LogReader {
  let cursor: string | undefined;
  let rest = '';
  const linesOf = (json: string): LogLine[] => {
    if (!json.startsWith('{')) return [];
    const { __CURSOR, __REALTIME_TIMESTAMP, MESSAGE } = entrySchema.parse(parseAnswer(json, 'journalctl'));
    cursor = __CURSOR;
    const wallMs = Number(__REALTIME_TIMESTAMP) / 1000;
    const message = typeof MESSAGE === 'string' ? MESSAGE : Buffer.from(MESSAGE).toString();
    return wallMs > sinceWallMs ? message.split('\n').map((text) => ({ wallMs, text })) : [];
  };
  return {
    title: `the journal of ${unit}`,
    begin: () => {
      rest = '';
      const from = cursor === undefined ? `--since=@${Math.floor(sinceWallMs / 1000)}` : `--after-cursor=${cursor}`;
      const options = [`--unit=${unit}`, from, '--output=json', '--all', '--follow', '--no-tail', '--quiet'];
      return ['sh', '-c', UNTIL_INPUT_CLOSES, 'sh', 'journalctl', ...options];
    },
    read: (output) => {
      const entries = (rest + output).split('\n');
      rest = entries.pop() ?? '';
      return entries.flatMap(linesOf);
    },
  };
}
