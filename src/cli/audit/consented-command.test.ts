import { expect, it } from 'vitest';
import { buildConsentedCommand } from './consented-command.js';

it.each([
  ['--ssh a,b --drills dcs-* --rto 45s', "--ssh a,b --drills 'dcs-*' --rto 45s"],
  ['--allow-faults shop --dry-run --ssh a', '--ssh a'],
  ['--allow-faults --compose a.yml', '--compose a.yml'],
  ['--allow-faults=shop --dsn postgres://dba@db/shop', '--dsn postgres://dba@db/shop'],
  ['--dsn=postgres://dba:CANARY@db --power-on CANARY', '--dsn "${DSN:?}" --power-on "${POWER_ON:?}"'],
])('repeats %s with the consent and without secrets', (given, kept) => {
  const { command } = buildConsentedCommand(['node', 'main.js', 'drill', ...given.split(' ')], ['shop', 'table:*']);
  expect(command).toBe(`patroni-chaos drill ${kept} --allow-faults 'shop,table:*'`);
});
