import { Readable } from 'node:stream';
import Docker from 'dockerode';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { followLog, loggedAt, wallMsOf } from './container-log.js';

const STAMP = '2026-12-31T01:30:26.445817170+01:00';
const SECOND = Date.UTC(2026, 11, 31, 0, 30, 26);

function frame(output: 1 | 2, text: string | Buffer): Buffer {
  const payload = Buffer.concat([Buffer.from(`${STAMP} `), Buffer.from(text)]);
  const header = Buffer.from([output, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(payload.length, 4);
  return Buffer.concat([header, payload]);
}

async function linesOf(chunks: Buffer[]): Promise<string[]> {
  const getContainer = () => ({ logs: () => Promise.resolve(Readable.from(chunks)) });
  const docker = { getContainer, modem: new Docker().modem } as unknown as Docker;
  const lines: string[] = [];
  for await (const line of (await followLog(docker, 'id', { since: 0 })).lines) lines.push(line);
  return lines;
}

it.each([STAMP, '2026-12-31T00:30:26.445817170Z', '2026-12-30T21:00:26.44581717-03:30'])('reads %s', (stamp) => {
  expect(wallMsOf(`${stamp} 2020-01-01T00:00:00Z text`)).toBeCloseTo(SECOND + 445.817, 2);
});

it('dates a line with a stamp of whole seconds by its arrival within that second', () => {
  const line = '2026-12-31T01:30:26+01:00 text';
  expect(loggedAt(line, SECOND + 300)).toEqual({ wallMs: SECOND + 300, uncMs: 300 });
  expect(loggedAt(line, SECOND + 5000)).toEqual({ wallMs: SECOND + 999, uncMs: 999 });
  expect(loggedAt(`${STAMP} text`, SECOND + 5000)).toEqual({ wallMs: wallMsOf(STAMP) });
});

it('joins a line that is cut at any byte, with a line of the other output in between', async () => {
  const bytes = Buffer.from('Prüfung: check duration 3 ms');
  const property = fc.property(fc.nat(bytes.length), async (at) => {
    const rest = Buffer.concat([bytes.subarray(at), Buffer.from('\n')]);
    const frames = [frame(1, bytes.subarray(0, at)), frame(2, 'other\n'), frame(1, rest), frame(2, 'last wor')];
    expect(await linesOf(frames)).toEqual(['other', String(bytes), 'last wor'].map((text) => `${STAMP} ${text}`));
  });
  await fc.assert(property, { seed: 87, numRuns: 40 });
});

it('reads the log of a terminal, which has no frames', async () => {
  const chunks = [`${STAMP} one\r\n${STAMP} t`, `wo\r\n`].map((text) => Buffer.from(text));
  expect(await linesOf(chunks)).toEqual([`${STAMP} one`, `${STAMP} two`]);
});
