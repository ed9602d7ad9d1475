import { z } from 'zod';
import { durationOr } from '../../../core/duration.js';
import { changeNodes, defineAddOn } from './add-on.js';
import { switchOr } from './switch-or.js';

/** A link to a named pipe in the node's own container (compose/images/patroni/add-ons/watchdog). */
export const WATCHDOG_DEVICE = '/var/lib/watchdog/device';

const MARGIN = { error: 'expected whole seconds, or -1 for half of ttl' };

const options = z.strictObject({
  mode: z
    .enum(['required', 'automatic'])
    .default('required')
    .describe('required: a node cannot become the leader without its watchdog device.'),
  safetyMargin: z
    .int(MARGIN)
    .min(-1, MARGIN)
    .default(5)
    .describe("Patroni's safety_margin: seconds between the reset and the expiry of the key; -1: half of ttl."),
  bootTime: durationOr('20s', 'How long a node stays down after a reset.'),
});

export const DEFAULT_WATCHDOG = options.parse({});

export const watchdog = defineAddOn({
  schema: switchOr(options).describe('An emulated watchdog device in each PostgreSQL node, which Patroni feeds.'),
  apply: (plan, { mode, safetyMargin, bootTime }) =>
    changeNodes(plan, 'patroni', () => ({
      script: 'watchdog',
      service: { environment: { CHAOS_WATCHDOG_BOOT_S: String(bootTime.ms / 1000) } },
      patroni: { watchdog: { mode, safety_margin: safetyMargin } },
    })),
});
