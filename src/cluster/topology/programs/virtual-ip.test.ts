import { expect, it } from 'vitest';
import { escaped } from '../custom-haproxy.js';
import { keepalivedRunner } from './keepalived.js';
import { programSchema } from './program.js';
import type { RunnerContext } from './runner.js';
import { vipManagerRunner } from './vip-manager.js';

const context: RunnerContext = {
  programs: [],
  prefixLength: '16',
  addressOf: (host) => host,
  nameMember: (host) => host,
  resolve: escaped,
  hasTls: () => false,
  isInContainer: (program) => program === 'patroni',
};

const keepalived = (file: string): string =>
  keepalivedRunner.service({ program: 'keepalived', host: 'patroni1', file }, context).files[
    '/etc/keepalived/keepalived.conf'
  ] ?? '';

it.each([
  'vrrp_script a { script "/bin/EVIL x" }',
  'vrrp_instance a { notify_master EVIL }',
  'vrrp_instance a { "notify" EVIL }',
  'global_defs { startup_script EVIL\nvrrp_notify_fifo_script EVIL }',
  '$A=not\n${A}ify EVIL',
  '~SEQ(n, 2) @patroni1 includer EVIL',
  'virtual_server a 1 { real_server b 1 { MISC_CHECK { misc_path EVIL } } }',
  'a "x } notify EVIL"',
  'notify\rEVIL',
])('an edited file makes keepalived run nothing: %j', (file) => {
  expect(keepalived(file)).not.toContain('EVIL');
});

it.each([
  { asks: [{ kind: 'http', host: 'patroni1', port: 1, path: "/'; EVIL" }], passesOn: [] },
  { asks: [{ kind: 'process', name: 'EVIL' }], passesOn: [] },
  { asks: [], passesOn: ["' ]]; EVIL"] },
])('a check has no place for a command: %#', (check) => {
  expect(programSchema.safeParse({ program: 'keepalived', host: 'proxy1', checks: { check } }).success).toBe(false);
});

it('keepalived gets each line at its number, and a script for a tracked process', () => {
  const file =
    'vrrp_track_process p {\nprocess check1\nquorum 1\n}\nvrrp_instance a {\nnotify x\nprority 9\ntrack_process { p weight 2 }';
  expect(keepalived(file).split('\n')).toEqual([
    ...['vrrp_script process_p {', 'script /etc/keepalived/check1', '', '}'],
    ...['vrrp_instance a {', '', 'prority 9', 'track_script { process_p weight 2 }'],
  ]);
});

it('vip-manager asks no provider, and has the names that its release reads', () => {
  const file = 'hostingtype: hetzner\nnetmask: 24\nkey: /service/scope.twin/leader';
  const textOf = (version: string): string[] =>
    Object.values(vipManagerRunner.service({ program: 'vip-manager', host: 'patroni2', file, version }, context).files);
  expect(textOf('4.2.0')).toEqual([
    'manager-type: basic\nnetmask: 32\ntrigger-key: /service/${PATRONI_CHAOS_SCOPE}/leader\ntrigger-value: patroni2',
  ]);
  expect(textOf('5.0.0')).toEqual(['\nnetmask: 32\n\ntrigger-value: patroni2']);
});
