import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readKeepalived } from './config-file.js';
import { linesOf, statementsOf } from './statements.js';

const SCRIPT = 'vrrp_script chk {\n script /bin/true\n interval 2\n weight -5\n fall 3\n}\n';
const instance = (lines: string, name = 'a'): string =>
  `vrrp_instance ${name} {\n${lines}\nvirtual_ipaddress {\n192.0.2.9/24\n}\n}\n`;
const TRACKING = instance('track_script { chk }');
const LOGIN = 'authentication {\nauth_type PASS\nauth_pass 123456789\n}';

it.each([
  ['defaults', instance(''), { priority: { value: 100 }, advertMs: { value: 1000 }, version: { value: 2 } }],
  [
    'a master without a priority',
    instance('state MASTER\nnopreempt'),
    { priority: { value: 255 }, preempts: { value: true }, ignoresWeights: true },
  ],
  ['a fraction, and its line', instance('priority 9\nadvert_int 0.5'), { advertMs: { value: 500, line: 3 } }],
  ['a password of eight characters', instance(LOGIN), { authPass: { value: '12345678' } }],
  ['no password with version 3', `global_defs { vrrp_version 3 }\n${instance(LOGIN)}`, { authPass: undefined }],
  ['strict mode', `global_defs { vrrp_strict }\n${instance('')}`, { accepts: { value: false, line: 1 } }],
  [
    'a script',
    SCRIPT + TRACKING,
    { tracks: [{ isDefined: true, weight: { value: -5, line: 4 }, timeoutMs: { value: 2000 }, fall: { value: 3 } }] },
  ],
  [
    'its own weight',
    SCRIPT + instance('track_script { chk weight 7 reverse }'),
    { tracks: [{ weight: { value: 7 }, isReverse: true }] },
  ],
  ['a script that comes too late', TRACKING + SCRIPT, { tracks: [{ isDefined: false }] }],
  ['a misspelled block, which ends the instance', instance('track_scripts {\nchk\n}'), { addresses: [] }],
  [
    'the scripts of a sync group',
    `${SCRIPT}vrrp_sync_group g {\ngroup { a b }\ntrack_script { chk }\n}\n${instance('')}`,
    { syncGroup: 'g', ignoresWeights: true, tracks: [{ name: 'chk' }] },
  ],
  [
    'a load balancer before it',
    `virtual_server x 1 {\nreal_server y 1 {\nTCP_CHECK { }\n}\n}\n${instance('')}`,
    { name: 'a' },
  ],
])('reads %s', (_name, text, expected) => {
  expect(readKeepalived(text).instances[0]).toMatchObject(expected);
});

it.each([
  ['@lb1 priority 1\n@lb2 priority 2\n@^lb1 state BACKUP', ['priority 1']],
  ['~SEQ(n, 2, 2, 6) 10.0.0.$n', ['10.0.0.2', '10.0.0.4', '10.0.0.6']],
  ['~LST({a, b}, {1, x}, {2, y}) ${a} $b', ['1 x', '2 y']],
  ['$ALL= \\\n a $N \\\n b # no\n$N=3\n$ALL', ['a 3', 'b']],
])('expands %j', (text, expected) => {
  expect(statementsOf(linesOf(text), 'lb1').map((one) => one.text)).toEqual(expected);
});

it('reads any text, however its parameters multiply', async () => {
  const piece = fc.constantFrom(
    ...'{ } \n \n " # $A $A=$A$A ~SEQ(A,200) @a \\ vrrp_instance track_script group'.split(' '),
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 25 }), (pieces) => {
      expect(statementsOf(linesOf(pieces.join(' '))).length).toBeLessThan(250_000);
      expect(readKeepalived(instance('') + pieces.join(' ')).instances[0]?.name).toBe('a');
    }),
    { seed: 1, numRuns: 50 },
  );
});
