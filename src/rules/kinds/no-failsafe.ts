import { isSince } from '../../cluster/components/patroni/versions.js';
import { setDynamic } from '../../cluster/source/edit.js';
import { caveat, type Fix } from '../../deployment/fix.js';
import { rule } from '../rule.js';
import { getProcedure } from '../../cluster/procedures/registry.js';

const FAILSAFE_MODE = getProcedure('failsafe-mode');

/** Where the calls fail, the leader demotes itself as it does without failsafe mode. */
export const noFailsafe = rule('no-failsafe', ({ configuration: { version, patroni, dcsInForce } }) => {
  if (patroni.failsafeMode) return undefined;
  const isKnown = isSince(version, '3.0');
  const fix: Fix = {
    edits: [setDynamic('failsafe_mode', true)],
    preconditions: [caveat(FAILSAFE_MODE.needs)],
    cost: FAILSAFE_MODE.costs,
  };
  return {
    title: 'Writes stop while the DCS is down',
    severity: 'outage',
    text: `${isKnown ? 'failsafe_mode is off' : `Patroni ${version} has no failsafe_mode`}: without its DCS, a healthy leader stops taking writes`,
    symptoms: [
      { harm: 'outage', when: ['dcs-gone', 'dcs-member-gone'], unless: ['leader-gone'], lastsUntilHeal: true },
      ...(dcsInForce?.agentIsServer ? [{ harm: 'failover', when: ['dcs-member-gone'] } as const] : []),
    ],
    ...(isKnown ? { fix } : { whyNoFix: 'It takes Patroni 3.0 or later. Upgrade Patroni first.' }),
  };
});
