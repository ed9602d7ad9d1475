import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { messageOf } from '../../core/errors.js';
import { formatEndpoint } from '../../core/route-endpoint.js';
import { parseMap } from './map-option.js';
import { readVia } from './via.js';

const read = (...texts: string[]) => readVia(texts, { map: [] }, { PGUSER: 'shell', PGPASSWORD: 'pw' });

it('reads an address alike with and without a login', async () => {
  const address = fc.record({
    host: fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain()),
    port: fc.integer({ min: 1, max: 65_535 }),
  });
  const property = fc.property(address, (to) => {
    const [plain, withLogin] = [read(formatEndpoint(to)), read(`postgresql://app@${formatEndpoint(to)}/shop`)];
    for (const { map } of [plain, withLogin])
      expect(map).toMatchObject([{ what: 'write', service: to.host, port: to.port }]);
    expect([plain.app, withLogin.app]).toEqual([undefined, { user: 'app', dbname: 'shop', password: 'pw' }]);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

it('takes a login without an address, and an address without a login', () => {
  expect(read('user=app dbname=shop')).toMatchObject({ map: [], app: { user: 'app' } });
  expect(read('postgresql://lb/shop')).toMatchObject({ map: [{ port: 5432, database: 'shop' }], app: undefined });
});

it('keeps the TLS settings of an address without a login', () => {
  expect(read('postgresql://lb/shop?sslrootcert=system')).toMatchObject({ viaTls: { sslmode: 'verify-full' } });
});

it.each([
  [['5000'], 'expected --via HOST:PORT, got 5000'],
  [['postgresql://app@a:1,b:2/shop'], 'with one host at most'],
  [['lb:1', 'postgresql://reader@lb:2/shop'], 'expected one login for writes and reads'],
  [['postgresql://app@lb:1/shop?sslcert=a.crt'], '--via: sslcert is not supported'],
  [['lb:1', 'postgresql://lb:2/shop?sslmode=verify-full'], 'expected one sslmode for writes and reads'],
])('refuses %j', (texts, text) => {
  expect(() => read(...texts)).toThrow(text);
});

it.each([
  'postgresql://app:hunter2@lb:1/shop',
  'postgresql://app@lb:1/shop?password=hunter2',
  'host=lb password=hunter2',
])('refuses a password without repeating it: %#', async (text) => {
  const said = await Promise.resolve(text).then(read).catch(messageOf);
  expect(said).toBe('expected --via without a password, got one');
});

it("refuses two ways for writes, and the superuser's PGPASSWORD for the applications' role", () => {
  expect(() => readVia(['lb:1'], { map: parseMap(['write=db1']) })).toThrow('either --via or --map write=db1');
  const login = { user: 'dba', password: 'pw' };
  expect(() => readVia(['user=app'], { map: [], login }, { PGPASSWORD: 'pw' })).toThrow('one PGPASSWORD for both');
});
