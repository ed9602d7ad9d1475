import { expect, it } from 'vitest';
import { destinations, withNamedConsent } from './ssh-options.js';

it.each([
  ['run --allow-faults steady --compose c.yml', 'run --allow-faults steady --compose c.yml'],
  ['run --allow-faults shop,slot:a --compose c.yml x', 'run --allow-faults-on shop,slot:a --compose c.yml x'],
  ['run steady --ssh a --allow-faults staging', 'run steady --ssh a --allow-faults-on staging'],
  ['run --allow-faults=a,b --ssh=a steady', 'run --allow-faults-on=a,b --ssh=a steady'],
  ['run steady --allow-faults --ssh a', 'run steady --allow-faults --ssh a'],
])('reads `%s` as `%s`', (typed, read) => {
  expect(withNamedConsent(typed.split(' ')).join(' ')).toBe(read);
});

it('takes hosts as ssh does, and nothing that ssh or a shell would act on', () => {
  expect(destinations('db1, admin@db2,ssh://[::1]:2222')).toEqual(['db1', 'admin@db2', 'ssh://[::1]:2222']);
  for (const text of ['-oProxyCommand=x', 'db1,', 'db1;id', '$(id)', 'a b'])
    expect(() => destinations(text)).toThrow('Expected hosts');
});
