import type { NetworkInterfaceInfo } from 'node:os';
import { describe, expect, it } from 'vitest';
import type { StackNetwork, StackNode } from '../cluster.js';
import type { RoutedNodes } from '../router.js';
import { keepalivedRouter } from '../keepalived/router.js';
import { predictRoutingMs } from '../../../verdict/model/predictions.js';
import { KEEPALIVED_LEADER_MODEL } from '../keepalived-leader/model.js';
import type { EffectiveConfig } from '../../../history/events.js';
import { readMove } from './log-lines.js';
import { ownAddresses, requireBridgeAccess } from './bridge-access.js';

describe('a line of compose/images/vip/watch', () => {
  it('tells where the address is', () => {
    const there = { kind: 'vip', node: 'haproxy1', address: '172.20.255.245', held: true };
    expect(readMove('haproxy1', 'vip: 172.20.255.245 is here')).toEqual(there);
    expect(readMove('haproxy1', 'vip: 172.20.255.245 has left')).toMatchObject({ held: false });
  });

  it('is told from all others', () => {
    expect(readMove('haproxy1', 'Sat Nov 28 01:35:21 2026: (vip) Entering MASTER STATE')).toBeNull();
  });
});

describe('a route with a moving address', () => {
  const network: StackNetwork = { name: 'net', subnet: '127.0.0.0/8', gateway: '127.0.0.1', hasIpv6: false };
  const ports = new Map([['readWrite', { host: '127.0.0.1', port: 15_000, container: 6000 }]]);
  const node: StackNode = { name: 'haproxy1', role: 'haproxy', ref: { via: 'docker', id: 'a' }, ip: '10.0.0.2', ports };
  const entry = { port: 'readWrite', targetSessionAttrs: 'any', loadBalanceHosts: 'disable' } as const;
  const route = { router: 'keepalived', service: 'haproxy1', vip: 10, write: entry, read: entry } as const;
  const routed: RoutedNodes = { route, nodes: [node], network };

  it('leads to the port in the container, not to the published one', () => {
    expect(keepalivedRouter.endpoints(routed).write.hosts).toEqual([{ host: '127.255.255.245', port: 6000 }]);
    expect(keepalivedRouter.describe(routed).write).toBe('127.255.255.245:6000');
  });

  it("does not take another engine's bridge with the same gateway for that of the stack", () => {
    const interfaces = { 'br-0123456789ab': [{ address: '172.18.0.1' } as NetworkInterfaceInfo] };
    expect(ownAddresses('0123456789abcdef', interfaces)).toEqual(['172.18.0.1']);
    expect(ownAddresses('fedcba9876543210', interfaces)).toEqual([]);
  });

  it('is refused where the bridge of the stack is on another machine', () => {
    expect(() => requireBridgeAccess(network, ['192.0.2.7'])).toThrow(
      /^a route with a virtual IP needs the bridge .* 127\.0\.0\.1 is none/,
    );
    expect(() => keepalivedRouter.endpoints({ ...routed, network: { ...network, gateway: '198.51.100.1' } })).toThrow(
      expect.objectContaining({
        code: 'NO_WAY_TO_BRIDGE',
        name: 'NotPossibleError',
        hint: expect.stringContaining('Docker Desktop') as string,
      }),
    );
  });
});

describe('the routing phase', () => {
  const vip = { advertIntMs: 2000, checkIntervalMs: 2000, weight: 2, gratuitousArp: true, vipManagerIntervalMs: 1000 };
  const config = { vip } as EffectiveConfig;
  it.each([
    ['keepalived-leader', 2000 + 6000 + 1218.75],
    ['vip-manager', 1000],
    ['patroni-callback', 1000],
  ])('of %s has a bound by its own rule', (router, ms) => {
    expect(predictRoutingMs({ ...config, route: { name: router, router, write: '', read: '' } })).toBe(ms + 2000);
  });

  it("of keepalived can be as short as VRRP 2's skew allows, which does not grow with advert_int", () => {
    expect(KEEPALIVED_LEADER_MODEL.leastRoutingMs(config)).toBe(6000 + 609.375);
  });
});
