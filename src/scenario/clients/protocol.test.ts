import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clientWriteOf, routeEventOf } from './events.js';
import { lineWriter } from './output.js';
import { ProtocolError, ProtocolReader, type Request } from './protocol.js';

const HELLO = { type: 'hello', protocol: 1 };
const BEGIN = { type: 'begin', id: 7 };
const OK = { type: 'ok', id: 7 };

/** The run began at 1 s of the monotonic clock. A line arrives every 10 ms from 2 s after that. */
function read(...lines: unknown[]): Request[] {
  const reader = new ProtocolReader(1e9);
  const texts = lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line)));
  return [...texts.flatMap((text, index) => reader.read(text, 2000 + 10 * index) ?? []), ...reader.unanswered(9000)];
}

describe('the protocol', () => {
  const connect = (id: number, state: string) => ({ type: 'connect', id, state });

  it('keeps attempts to connect apart from requests', () => {
    const ended: unknown[] = [];
    const reader = new ProtocolReader(0, (attempt) => ended.push(attempt));
    const lines = [HELLO, BEGIN, connect(7, 'begin'), connect(8, 'begin'), connect(7, 'error')];
    expect(lines.flatMap((line, ms) => reader.read(JSON.stringify(line), ms) ?? [])).toEqual([]);
    expect(ended).toEqual([{ startMs: 2, t: 4, outcome: 'failed' }]);
    expect(reader.unconnected(9)).toEqual([{ startMs: 3, t: 9, outcome: 'unanswered' }]);
  });

  it.each([
    [['Starting up'], /expected JSON/],
    [[[1]], /expected an object with the type/],
    [[{ ...HELLO, protocol: 2 }], /protocol: expected 1/],
    [[HELLO, connect(1, 'ok')], /an attempt under way/],
    [[HELLO, connect(1, 'begin'), connect(1, 'begin')], /a new id/],
    [[BEGIN], /hello first/],
    [[HELLO, HELLO], /one hello/],
    [[HELLO, { ...BEGIN, id: '7' }], /id: expected number/],
    [[HELLO, BEGIN, OK, BEGIN], /a new id/],
    [[HELLO, BEGIN, OK, OK], /under way/],
  ])('refuses %j', (lines, message) => {
    expect(() => read(...lines)).toThrow(message);
  });

  it('takes a byte order mark, empty lines and unknown fields', () => {
    expect(read(`\ufeff${JSON.stringify(HELLO)}`, '', BEGIN, { ...OK, more: 1 })).toMatchObject([{ endMs: 2030 }]);
  });

  it('times the lines of a client with another clock by their arrival', () => {
    const lines = [HELLO, BEGIN, OK].map((line) => ({ ...line, ns: 9e12 }));
    expect(read(...lines)).toMatchObject([{ startMs: 2010, endMs: 2020 }]);
  });

  it.each([
    [{ sent: false }, 'rejected'],
    [{ code: '25006' }, 'rejected'],
    [{ code: '57P01' }, 'indeterminate'],
    [{ code: null, message: null }, 'indeterminate'],
  ])('takes an error with %j as %s', (fields, outcome) => {
    const requests = read(HELLO, BEGIN, { type: 'error', id: 7, ...fields });
    expect(requests.map((one) => clientWriteOf(one, 'shop'))).toMatchObject([{ seq: 7, outcome }]);
  });

  it('gives a request for each begin, or a ProtocolError', async () => {
    const type = fc.constantFrom('begin', 'begin', 'ok', 'error');
    const line = fc.record(
      { type, id: fc.nat(2), code: fc.jsonValue(), ns: fc.nat() },
      { requiredKeys: ['type', 'id'] },
    );
    const holds = (lines: (string | { type: string })[]) => {
      try {
        const begun = lines.filter((one) => typeof one !== 'string' && one.type === 'begin');
        return read({ ...HELLO, ns: 3e9 }, ...lines).filter((one) => one.startMs <= one.endMs).length === begun.length;
      } catch (error) {
        return error instanceof ProtocolError;
      }
    };
    const lines = fc.array(fc.oneof(line, line, line, fc.json(), fc.string()), { maxLength: 4 });
    await fc.assert(fc.property(lines, holds), { seed: 1, numRuns: 500 });
  });
});

describe('the output of a client', () => {
  it('gives the same lines wherever it is cut', async () => {
    const property = fc.property(fc.array(fc.string({ unit: 'grapheme' })), fc.nat(60), (lines, cut) => {
      const seen: string[] = [];
      const writer = lineWriter((line) => seen.push(line));
      const bytes = Buffer.from(lines.map((line) => `${line}\r\n`).join(''));
      for (const part of [bytes.subarray(0, cut), bytes.subarray(cut)]) writer.write(part);
      expect(seen).toEqual(lines);
    });
    await fc.assert(property, { seed: 1 });
  });

  it('is passed on when a line has no end', () => {
    const seen: string[] = [];
    lineWriter((line) => seen.push(line)).write('x'.repeat(70_000));
    expect(seen).toHaveLength(1);
  });
});

describe('the load of a route', () => {
  const eventsOf = (begin: object, ...answer: object[]) =>
    read({ ...HELLO, ns: 3e9 }, { ...BEGIN, session: 2, ns: 3e9, ...begin }, ...answer).map((one) =>
      routeEventOf(one, 'libpq-psql', 100_000),
    );

  it('has writes on its own clock, with when their session was open', () => {
    expect(
      eventsOf({ nth: 1 }, { ...OK, ns: 3.005e9, openedNs: 3.003e9, row: ['patroni1', false, 1, '0/3000060'] }),
    ).toEqual([
      {
        kind: 'write',
        src: 'writer-100002',
        writer: 100_002,
        seq: 7,
        t: 2005,
        unc: 0,
        startMs: 2000,
        route: 'libpq-psql',
        stage: 'execute',
        outcome: 'ok',
        node: 'patroni1',
        inRecovery: false,
        timeline: 1,
        lsn: '0/3000060',
        firstByteMs: 2003,
      },
    ]);
  });

  it('has a write in doubt where no answer came', () => {
    expect(eventsOf({ nth: 3 })).toMatchObject([{ outcome: 'indeterminate', code: 'TIMEOUT', nth: 3, t: 9000 }]);
  });

  it.each([
    [1_500_000, 1500],
    [null, null],
  ])('has reads with the newest row that they saw: %s', (us, newestSentMs) => {
    expect(eventsOf({ read: true }, { ...OK, row: ['patroni3', true, us] })).toMatchObject([
      { reader: 100_002, node: 'patroni3', inRecovery: true, newestSentMs },
    ]);
  });
});
