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
    seconds.describe("keepalived's advert_int, in seconds: the time between two VRRP advertisements."),
    {
      routers: OF_KEEPALIVED,
      unit: 's',
      defaultValue: 2,
      historyKey: 'advertIntMs',
      reportLabel: KEEPALIVED,
    },
  ),
  keepalivedCheckInterval: vip(
    'interval',
    seconds.describe('How often keepalived runs its check script, in seconds.'),
    {
      routers: OF_KEEPALIVED,
      unit: 's',
      defaultValue: 2,
      historyKey: 'checkIntervalMs',
      reportLabel: KEEPALIVED,
    },
  ),
  keepalivedWeight: vip(
    'weight',
    z
      .int({ error: 'expected points of priority: 2' })
      .min(1)
      .max(100)
      .describe(
        "keepalived's weight: the amount that keepalived adds to a host's priority while HAProxy runs on that " +
          'host. The two hosts have the base priorities 100 and 90.',
      ),
    { routers: OF_PROXIES, unit: 'count', defaultValue: 2, historyKey: 'weight', reportLabel: KEEPALIVED },
  ),
  keepalivedAnswersHigher: vip(
    'higher_prio_send_advert',
    z
      .boolean({ error: 'expected true or false' })
      .describe(
        "keepalived's higher_prio_send_advert. With true, a host that gives up the virtual IP to a host with a " +
          'higher priority first sends one more advertisement. The host that keeps the address then repeats its ' +
          'gratuitous ARP.',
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
      .describe("Whether Patroni's callback sends a gratuitous ARP after it has moved the virtual IP."),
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
      .describe("vip-manager's interval, in milliseconds: the time between two reads of the leader key."),
    {
      routers: ['vip-manager', 'vip-manager-pgbouncer', 'vip-manager-haproxy', 'vip-manager-haproxy-pgbouncer'],
      unit: 'ms',
      defaultValue: 1000,
      historyKey: 'vipManagerIntervalMs',
      reportLabel: 'vip-manager interval',
    },
  ),
} as const satisfies Record<string, Setting>;
