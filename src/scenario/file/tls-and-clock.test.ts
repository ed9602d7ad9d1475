import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { jumpFrom } from '../faults/kinds/clock-jump.js';
import { parseScenario } from './load.js';

const parse = (stack: string, step: string) =>
  parseScenario(
    `name: a\ntitle: A\nstack: {${stack}}\nsteps: [{${step}, hold: 5s}]\nexpect: {leader: any, writeOutage: any}`,
    'a.yaml',
  );
const EXPIRY = 'fault: certificate-expiry, target: leader';
const JUMP = 'fault: clock-jump, target: leader, by: -5min';
const CHECK_SSL =
  'listen postgres_rw\n bind *:5000\n option httpchk /primary\n server patroni1 patroni1:5432 check port 8008 check-ssl';

it('gives a stack what the fault needs', async () => {
  expect((await parse('', EXPIRY)).scenario.stack.tls).toBe(true);
  expect((await parse('', JUMP)).scenario.stack.clock).toBe(true);
});

it.each([
  ['tls: [postgres]', JUMP, /a.yaml:3:\d+: expected .*postgresql/],
  ['tls: []', JUMP, /a.yaml:3:\d+: expected true, false or a list/],
  ['topology: consul, tls: [etcd]', JUMP, /a.yaml:3:\d+: expected postgresql or rest on topology consul, got etcd/],
  [`haproxy: ${JSON.stringify(CHECK_SSL)}`, JUMP, /a.yaml:3:\d+: expected tls: \[rest\]/],
  ['tls: [etcd]', EXPIRY, /a.yaml:4:\d+: expected a node with TLS/],
  ['tls: [rest]', `${EXPIRY}, certificate: postgresql`, /expected rest for leader/],
  ['suite: bullseye', EXPIRY, /expected Patroni 2.1.0 or newer/],
  ['clock: false', JUMP, /expected stack.clock for clock-jump/],
  ['', JUMP.replace('leader', 'etcd1'), /for clock-jump, got etcd1/],
  ['', JUMP.replace('min', ''), /a.yaml:4:\d+: expected whole seconds/],
])('refuses {%s} with {%s}', async (stack, step, message) => {
  await expect(parse(stack, step)).rejects.toThrow(message);
});

it('reads a jump with its sign and unit', async () => {
  const units = fc.constantFrom(...Object.entries({ s: 1e3, min: 6e4, h: 36e5, d: 864e5 }));
  const property = fc.property(
    fc.constantFrom('', '+', '-'),
    fc.integer({ min: 1, max: 3650 }),
    units,
    (sign, count, [unit, ms]) => {
      expect(jumpFrom(`${sign}${count}${unit}`)?.ms).toBe((sign === '-' ? -count : count) * ms);
    },
  );
  await fc.assert(property, { seed: 1 });
  expect(jumpFrom('-1.1h')?.ms).toBe(-3_960_000);
  expect(['0s', '0.5s', '5m', '--5s', '3651d', '', '5s; id'].filter(jumpFrom)).toEqual([]);
});
