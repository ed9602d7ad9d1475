import { z } from 'zod';
import { rowsOf } from '../setting-rows.js';
import type { Setting } from '../settings-table.js';

/** The rows of settings-table.ts for what moves an address. */

const vip = rowsOf('vip', 'never');

const KEEPALIVED = 'keepalived advert_int / interval / weight';
/** Routers whose keepalived runs beside HAProxy. */
const OF_PROXIES = ['keepalived', 'keepalived-pgbouncer'] as const;
const OF_KEEPALIVED = [...OF_PROXIES, 'keepalived-leader', 'keepalived-leader-pgbouncer'] as const;
const seconds = z.int({ error: 'expected whole seconds, without a unit: 2' }).min(1);

export const VIP_SETTINGS = {
  keepalivedAdvertInt: vip(
    'advert_int',
    seconds.describe(
      'keepalived advert_int, s: the pause between two VRRP advertisements of the holder of an address.',
    ),
    {
      routers: OF_KEEPALIVED,
      unit: 's',
      defaultValue: 2,
      historyKey: 'advertIntMs',
      reportLabel: KEEPALIVED,
    },
  ),
  keepalivedCheckInterval: vip('interval', seconds.describe('keepalived interval of the tracked script, s.'), {
    routers: OF_KEEPALIVED,
    unit: 's',
    defaultValue: 2,
    historyKey: 'checkIntervalMs',
    reportLabel: KEEPALIVED,
  }),
  keepalivedWeight: vip(
    'weight',
    z
      .int({ error: 'expected points of priority: 2' })
      .min(1)
      .max(100)
      .describe("keepalived weight: what a good check of HAProxy's process adds to the priorities 100 and 90."),
    { routers: OF_PROXIES, unit: 'count', defaultValue: 2, historyKey: 'weight', reportLabel: KEEPALIVED },
  ),
  keepalivedAnswersHigher: vip(
    'higher_prio_send_advert',
    z
      .boolean({ error: 'expected true or false' })
      .describe(
        'keepalived higher_prio_send_advert: a host that gives up the virtual IP announces it, and the other sends ARP again.',
      ),
    {
      routers: OF_PROXIES,
      unit: 'toggle',
      defaultValue: false,
      historyKey: 'answersHigher',
      reportLabel: 'keepalived higher_prio_send_advert',
    },
  ),
  callbackGratuitousArp: vip(
    'gratuitous ARP',
    z
      .boolean({ error: 'expected true or false' })
      .describe("Whether Patroni's callback announces the address that it has moved, by gratuitous ARP."),
    {
      routers: ['patroni-callback'],
      unit: 'toggle',
      defaultValue: true,
      historyKey: 'gratuitousArp',
      reportLabel: 'gratuitous ARP of the callback',
    },
  ),
  vipManagerInterval: vip(
    'interval',
    z
      .int({ error: 'expected whole milliseconds, without a unit: 1000' })
      .min(1)
      .describe('vip-manager interval, ms: the pause between two reads of the leader key.'),
    {
      routers: ['vip-manager', 'vip-manager-pgbouncer', 'vip-manager-haproxy', 'vip-manager-haproxy-pgbouncer'],
      unit: 'ms',
      defaultValue: 1000,
      historyKey: 'vipManagerIntervalMs',
      reportLabel: 'vip-manager interval',
    },
  ),
} as const satisfies Record<string, Setting>;
