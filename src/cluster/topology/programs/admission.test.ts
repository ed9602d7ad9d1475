import { expect, it } from 'vitest';
import { readAdmission } from './admission.js';

const keepalived = (script, instance = '') => ({
  program: 'keepalived',
  host: 'patroni1',
  file: `vrrp_script leads {\n script check1\n ${script}\n}
vrrp_instance PG {\n priority 128\n ${instance}\n virtual_ipaddress {\n vip1.twin\n }\n track_script {\n leads\n }\n}`,
});

it.each([
  ['fall plays no part', keepalived('interval 3\n fall 3'), 3000, 3500],
  ['each further rise takes an interval', keepalived('interval 2\n rise 3'), 2000, 7500],
  ['the skew of VRRP 3 grows with advert_int', keepalived('interval 1', 'advert_int 2\n version 3'), 1000, 7000],
  ['the number of missed adverts counts', keepalived('interval 1', 'down_timer_adverts 5'), 1000, 5500],
  ['a weight has to preempt', keepalived('interval 1\n weight 20', 'preempt_delay 10'), 1000, 13_500],
])('for keepalived, %s', (_rule, program, intervalMs, confirmMs) => {
  expect(readAdmission([program])).toEqual({ admission: { intervalMs, confirmMs } });
});

it.each([
  ['etcd', '2.2.0', { admission: { intervalMs: 5000, confirmMs: 0 } }],
  ['etcd', '2.3.0', { admission: { intervalMs: 0, confirmMs: 0 } }],
  ['consul', '3.0.0', { admission: { intervalMs: 5000, confirmMs: 0 } }],
  ['etcd', undefined, { admission: { intervalMs: 0, confirmMs: 0 }, isReleaseUnknown: true }],
])('vip-manager on %s, release %s', (type, version, expected) => {
  const file = `dcs-type: ${type}\ninterval: 5000\n`;
  expect(readAdmission([{ program: 'vip-manager', host: 'patroni1', file, version }])).toEqual(expected);
});
