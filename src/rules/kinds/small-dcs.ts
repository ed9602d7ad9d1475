import { plural } from '../../judge/checks/check.js';
import type { Rule } from '../rule.js';

export const smallDcs: Rule = ({ configuration: { dcsMembers = 0 }, promises }) => {
  if (promises.dcsSurvivesMember !== false) return [];
  return [
    {
      about: 'small-dcs',
      text: `the DCS has ${plural(dcsMembers, 'member')}: it loses its majority with any of them, and then there is no failover`,
      symptoms: [{ harm: 'outage', drills: ['dcs-member-lost', 'host-dies-with-dcs-member'], lastsUntilHeal: true }],
      fix: { edits: [{ of: 'dcs-members', value: 3 }], cost: 'Each member needs a host of its own.' },
    },
  ];
};
