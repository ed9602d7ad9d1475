import { StringDecoder } from 'node:string_decoder';
import { Writable } from 'node:stream';

const LONGEST_LINE = 65_536;

/** A stream that calls `onLine` for each line. Unlike readline, it does not collect an endless line without limit. */
export function lineWriter(onLine: (line: string) => void): Writable & { rest: () => string } {
  const decoder = new StringDecoder();
  let rest = '';
  const stream = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      const lines = (rest + decoder.write(chunk)).split(/\r?\n/);
      rest = (lines.at(-1) ?? '').length > LONGEST_LINE ? '' : (lines.pop() ?? '');
      for (const line of lines) onLine(line);
      done();
    },
  });
  return Object.assign(stream, { rest: () => rest });
}
