import type { EffectiveConfig } from '../../../history/events.js';
import { predictMasterDownMs } from '../keepalived/master-down.js';
import { leaderModel, vipMs } from '../vip/leader-model.js';

/** Of all nodes (compose/topologies/routes/docker-compose.yml): the check decides which of them takes part at all. */
const PRIORITY = 100;
/** How long the check waits for an answer of Patroni. */
const CHECK_ANSWERS_MS = 1000;

/** A history does not say which version of VRRP ran, and a twin has the user's. So the bounds allow for both. */
const VRRP_VERSION = { soonest: 2, latest: 3 };

function noticeMs(config: EffectiveConfig): number {
  return vipMs(config, 'checkIntervalMs') + CHECK_ANSWERS_MS;
}

/** keepalived on the PostgreSQL nodes: without a good answer of Patroni a node has no part in the election. */
export const KEEPALIVED_LEADER_MODEL = leaderModel('keepalived on the leader', {
  leastRoutingMs: (config) => predictMasterDownMs(vipMs(config, 'advertIntMs'), PRIORITY, VRRP_VERSION.soonest),
  untilGivenUp: (config) => ({ minMs: 0, maxMs: noticeMs(config) }),
  noticeMs,
  polling: (config) => ({
    title: 'keepalived',
    intervalMs: vipMs(config, 'checkIntervalMs'),
    confirmMs: predictMasterDownMs(vipMs(config, 'advertIntMs'), PRIORITY, VRRP_VERSION.latest),
    settings: ['interval', 'rise', 'advert_int', 'preempt_delay'].map((name) => ({ program: 'keepalived', name })),
    ...config.vip?.admission,
  }),
});
