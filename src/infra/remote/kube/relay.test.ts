import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { findProgram } from '../../../core/programs.js';
import { frameOf, frameReader, pythonCommand, RELAY } from './relay.js';

it('reads the same frames however the stream is cut', async () => {
  const frames = fc.array(fc.tuple(fc.nat(), fc.uint8Array({ maxLength: 30 })));
  const property = fc.property(frames, fc.integer({ min: 1, max: 40 }), (sent, size) => {
    const stream = Buffer.concat(sent.map(([number, data]) => frameOf(number, Buffer.from(data))));
    const got: unknown[] = [];
    const take = frameReader((number, data) => void got.push([number, Uint8Array.from(data)]));
    for (let at = 0; at < stream.length; at += size) take(stream.subarray(at, at + size));
    expect(got).toEqual(sent);
  });
  await fc.assert(property, { seed: 67 });
});

it.runIf(findProgram('python3'))(
  'carries a connection beside one that is refused, and ends with its input',
  async () => {
    const [echo, closed] = [createServer((socket) => socket.pipe(socket)), createServer()];
    await Promise.all([echo, closed].map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
    const [open, refused] = [echo, closed].map((server) =>
      Buffer.from(`127.0.0.1 ${(server.address() as AddressInfo).port}`),
    );
    closed.close();
    const [program = '', ...words] = pythonCommand(RELAY);
    const relay = spawn(program, words);
    onTestFinished(() => {
      relay.kill();
      echo.close();
    });
    const got: Buffer[][] = [[], [], []];
    relay.stdout.on(
      'data',
      frameReader((number, data) => void got[number]?.push(data)),
    );
    const large = Buffer.from(Array.from({ length: 500_000 }, (_one, index) => index % 251));
    relay.stdin.write(Buffer.concat([frameOf(1, open), frameOf(2, refused), frameOf(1, large), frameOf(0)]));
    await expect.poll(() => Buffer.concat(got[1] ?? []).equals(large), { timeout: 10_000 }).toBe(true);
    // Its greeting and the answer to the ping; the end of the refused connection.
    expect([got[0]?.length, got[2]]).toEqual([2, [Buffer.alloc(0)]]);
    relay.stdin.end();
    expect(await once(relay, 'exit')).toEqual([0, null]);
  },
);
