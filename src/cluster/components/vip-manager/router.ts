import { keepalivedRouter } from '../keepalived/router.js';
import type { Router } from '../router.js';
import { leaderRouter } from '../vip/leader-router.js';
import { VIP_MANAGER_HAPROXY_MODEL, VIP_MANAGER_MODEL } from './model.js';

export const vipManagerRouter = leaderRouter('vip-manager', VIP_MANAGER_MODEL);

/** An address that vip-manager gives to the HAProxy on the leader's host. */
export const vipManagerHaproxyRouter: Router = {
  ...keepalivedRouter,
  name: 'vip-manager-haproxy',
  model: VIP_MANAGER_HAPROXY_MODEL,
};
