import { expect, it } from 'vitest';
import { expandProcedures } from './expand.js';
import { PROCEDURES } from './registry.js';

it('writes a procedure out in place, with its needs and costs after the first sentence that names it', () => {
  const { needs, costs } = PROCEDURES.get('keep-wal') ?? {};
  expect(expandProcedures('{Do:keep-wal}. If that fails, {do:keep-wal} again.\n')).toBe(
    `Turn on \`use_slots\`. ${needs} ${costs} If that fails, turn on \`use_slots\` again.\n`,
  );
});

it('puts what must precede a destructive step directly before its command', () => {
  expect(expandProcedures('As a last resort, {do:force-failover}.')).toMatch(
    /^As a last resort, first make sure that the old leader is down[^.]*, and then promote .*`\. A forced failover loses/,
  );
});

it.each(['Call {name} about $& and {do:page-the-dba}.\n', '{do:constructor}', ''])("keeps a user's text %j", (text) => {
  expect(expandProcedures(text)).toBe(text);
});
