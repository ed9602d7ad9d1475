import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseConsulFile } from './load.js';

it.each([
  'performance { raft_multiplier = 2 }',
  'performance = {\n  raft_multiplier = 2, # not = 3\n}\n',
  '{ "performance": { "raft_multiplier": 2 }, "retry_join": ["a", "b"] }',
  '{"performance":[{"raft_multiplier":"2"}]}',
  'performance { raft_multiplier = 2 }\r\n/* performance {\n raft_multiplier = 3 } */ // raft_multiplier = 4',
  'bind_addr = "{{ GetInterfaceIP \\"eth0\\" }} # //"\nservice "web" { checks = [{ a = 1 },] }\nperformance { raft_multiplier = 2 }',
  'performance { raft_multiplier = 2 }\nnote = <<-END\n  performance { raft_multiplier = 3\n  END\nserver = true',
  'performance { raft_multiplier = 3 }\nperformance { raft_multiplier = 2 }\nother { performance { raft_multiplier = 4 } }',
])('reads the value in %j', (text) => {
  expect(parseConsulFile(text)?.get('performance.raft_multiplier')).toBe('2');
});

it.each(['performance {', 'server =', 'server', 'a = [1', 'a = "b', 'server = {{ is_server }}', '}'])(
  'understands nothing of %j',
  (text) => {
    expect(parseConsulFile(text)).toBeUndefined();
  },
);

it('finds a value beside any JSON, and ends for any text', async () => {
  const options = { seed: 1, numRuns: 200 };
  const findsValue = fc.property(fc.jsonValue(), (other) => {
    expect(parseConsulFile(JSON.stringify({ other, server: true }))?.get('server')).toBe('true');
  });
  await fc.assert(findsValue, options);
  const junk = fc.string({ unit: fc.constantFrom(...'{}[]=:,"#/*<\\$a1 \n'.split('')) });
  await fc.assert(
    fc.property(junk, (text) => {
      expect(() => parseConsulFile(text)).not.toThrow();
    }),
    options,
  );
});
