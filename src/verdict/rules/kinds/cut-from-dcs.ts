import { formatDuration } from '../../../core/units.js';
import { isCutFromDcs } from '../cluster-state.js';
import type { Rule } from '../rule.js';

export const cutFromDcs: Rule = ({ live }) =>
  live?.cluster.members
    .filter((member) => isCutFromDcs(member, live.cluster))
    .map(({ name, dcsUnseenMs }) => ({
      about: `dcs ${name}`,
      severity: 'no-failover',
      text: `${name} has not read the DCS for ${formatDuration(dcsUnseenMs ?? 0)}: it can neither take nor renew the leader key`,
    })) ?? [];
