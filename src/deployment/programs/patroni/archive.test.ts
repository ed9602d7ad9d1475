import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { twinOf } from '../../sources/testing/twin-of.js';

const file = (dynamic: string, local = ''): string =>
  `bootstrap: { dcs: { postgresql: { ${dynamic} } } }\npostgresql: { ${local} }`;
const archiving = (command: string, mode = 'on'): string =>
  `parameters: { archive_mode: ${mode}, archive_command: ${JSON.stringify(command)} }`;
const PUSH = archiving('wal-g wal-push %p');
const FETCH = 'recovery_conf: { restore_command: cp /wal/%f %p }';

it.each([
  [file(PUSH), false, false],
  [file('', archiving('true && cp %p /wal/%f')), false, false],
  [
    file('parameters: { archive_mode: on }', 'parameters: { Archive_Command: barman-wal-archive b pg %p }'),
    false,
    false,
  ],
  [file('parameters: { archive_mode: on, archive_library: basic_archive }'), false, false],
  [file(FETCH), true, false],
  [file(`${PUSH}, ${FETCH}`, 'recovery_conf: { recovery_min_apply_delay: 1h }'), false, false],
  [file(PUSH, `${FETCH}, create_replica_methods: [own, basebackup], own: { command: /x }`), true, true],
  [file(PUSH, 'create_replica_methods: [basebackup, wal_g]'), false, false],
  [file(PUSH, 'create_replica_method: [basebackup_fast_xlog]'), false, false],
  [file('', 'create_replica_methods: [pgbackrest]'), false, true],
])('carries over the archive of %s', async (text, restoreWal, createReplicas) => {
  const { stack, listed } = await twinOf(text);
  expect(stack.archive).toEqual({ restoreWal, createReplicas });
  expect(listed).toContain('changed: the twin uses its own pgBackRest');
});

it.each([
  ...['/bin/true', 'exit 0', 'cd .', ':', '', 'true # wal-g wal-push %p'].map((command) => file(archiving(command))),
  file(PUSH, 'parameters: { archive_mode: off }'),
  file('parameters: { archive_command: cp %p /wal }'),
  file('', 'create_replica_methods: [snapshot]'),
])('finds no archive in %s', async (text) => {
  expect((await twinOf(text)).stack).not.toHaveProperty('archive');
});

it('keeps archive_mode always', async () => {
  const { stack } = await twinOf(file(archiving('cp %p /wal', 'always')));
  expect(stack.postgresql).toMatchObject({ archive_mode: 'always' });
});

it('writes nothing of any command into the stack file', async () => {
  const property = fc.property(fc.stringMatching(/^[a-z %/;&|'-]*$/), async (rest) => {
    const command = `hunter ${rest}`;
    const quoted = JSON.stringify(command);
    const local = `recovery_conf: { restore_command: ${quoted} }, create_replica_methods: [x], x: { command: ${quoted} }`;
    const { stack, text } = await twinOf(file(archiving(command), local));
    expect(stack.archive).toEqual({ restoreWal: true, createReplicas: true });
    expect(text).not.toContain('hunter');
  });
  await fc.assert(property, { seed: 1, numRuns: 10 });
});
