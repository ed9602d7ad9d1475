import { expect, it } from 'vitest';
import { scenario } from '../../verdict/judge/testing/cases.js';
import { CONFIG } from '../../verdict/judge/testing/example-stack.js';
import { foretellHang } from './foretell-hang.js';

const SERVICE = { router: 'kube-service', write: { address: 'orders:5432' } };
const VIRTUAL_IP = { router: 'address', write: { address: '192.0.2.100:5432' } };
const PROXY = { router: 'address', service: 'lb', write: { address: 'lb:5000' } };

function foretell(route: object, options: { fault?: string; clientTimeoutMs?: number; rtoMs?: number }) {
  const { fault = 'partition', clientTimeoutMs, rtoMs = 35_000 } = options;
  const found = { description: { routes: { own: route } }, way: { virtualIps: [{ address: '192.0.2.100' }] } };
  const standard = { configuration: { patroni: CONFIG.patroni, nodes: [{}, {}, {}] }, objectives: { rtoMs } };
  const steps = [{ fault, target: 'leader', hold: 'until-failover' }];
  return foretellHang(scenario({ steps, userOptions: { clientTimeoutMs } }), found, standard);
}

it.each([
  ['a Service', SERVICE, {}, /5 s, which is assumed without --client-timeout$/],
  ['a virtual IP', VIRTUAL_IP, {}, /5 s, which is assumed/],
  ['a list of hosts', { router: 'libpq', write: {} }, {}, /5 s, which is assumed/],
  ['a Service and a short RTO', SERVICE, { rtoMs: 4000 }, /undecided$/],
  ['a Service and a short timeout', SERVICE, { clientTimeoutMs: 10_000 }, /10 s, by your --client-timeout$/],
  ['a Service and no timeout', SERVICE, { clientTimeoutMs: 0 }, /until the heal.*missed$/],
])('the plan foretells the hang with %s', (_what, route, given, note) => {
  expect(foretell(route, given)).toMatch(note);
});

it('foretells none behind a proxy, or at a leader that shuts down', () => {
  expect([foretell(PROXY, {}), foretell(SERVICE, { fault: 'stop' })]).toEqual([undefined, undefined]);
});
