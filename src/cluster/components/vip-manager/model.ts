import type { EffectiveConfig } from '../../../history/events.js';
import { HAPROXY_MODEL } from '../haproxy/model.js';
import type { Polling, RouterModel } from '../router-model.js';
import { leaderModel, vipMs } from '../vip/leader-model.js';

/** How long it waits for a change of the key, and takes to add the address (consul_leader_checker.go, 1.0.2). */
const LOOK_MS = 1000;

function polling(config: EffectiveConfig): Polling {
  return {
    title: 'vip-manager',
    intervalMs: vipMs(config, 'vipManagerIntervalMs'),
    confirmMs: 0,
    settings: [{ program: 'vip-manager', name: 'interval' }],
    ...config.vip?.admission,
  };
}

/** vip-manager on the PostgreSQL nodes: the one whose name is in the leader key has the address. */
export const VIP_MANAGER_MODEL = leaderModel('vip-manager', {
  // It asks the DCS, not Patroni: the address moves with the leader key.
  untilGivenUp: () => ({ minMs: Number.POSITIVE_INFINITY, maxMs: Number.POSITIVE_INFINITY }),
  noticeMs: (config) => vipMs(config, 'vipManagerIntervalMs') + LOOK_MS,
  polling,
});

/** vip-manager beside an HAProxy on each node: the address and that host's HAProxy both have to follow the leader. */
export const VIP_MANAGER_HAPROXY_MODEL: RouterModel = {
  ...HAPROXY_MODEL,
  title: 'HAProxy behind vip-manager',
  polling: (config) => {
    const [address, proxy] = [polling(config), HAPROXY_MODEL.polling?.(config)];
    return proxy && proxy.intervalMs + proxy.confirmMs >= address.intervalMs ? proxy : address;
  },
  describeEndpoint: (address) => `address ${address}`,
};
