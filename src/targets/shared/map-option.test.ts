import { describe, expect, it } from 'vitest';
import { parseMap, refuseUnknownServices } from './map-option.js';

describe('--map', () => {
  it('says what a service is, and on which port', () => {
    expect(parseMap(['patroni=db-a', 'write=lb:6000'])).toEqual([
      { what: 'patroni', service: 'db-a' },
      { what: 'write', service: 'lb', port: 6000 },
    ]);
  });

  it('may number members, which tell their names themselves', () => {
    expect(parseMap(['patroni1=db-a'])).toEqual([{ what: 'patroni', service: 'db-a' }]);
  });

  it.each([
    ['patroni', /expected <what>=<service>\[:port\] in --map, got patroni/],
    ['patrony=db', /expected one of patroni, .* before =.*did you mean patroni/],
    ['write=lb:http', /expected <what>=<service>/],
  ])('refuses %s', (word, message) => {
    expect(() => parseMap([word])).toThrow(message);
  });

  it('names a service that is not there, and the nearest that is', () => {
    expect(() => refuseUnknownServices(parseMap(['patroni=patrini1']), ['patroni1', 'lb'])).toThrow(
      'expected a service of this project (patroni1 or lb) in --map patroni=…, got patrini1: did you mean patroni1?',
    );
  });
});
