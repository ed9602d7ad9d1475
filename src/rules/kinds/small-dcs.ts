import { plural } from '../../judge/checks/check.js';
import { byHand } from '../edit.js';
import type { Rule } from '../rule.js';

export const smallDcs: Rule = ({ configuration: { dcsMembers = 0 }, promises }) => {
  if (promises.dcsSurvivesMember !== false) return [];
  return [
    {
      about: 'small-dcs',
      text: `the DCS has ${plural(dcsMembers, 'member')}: it loses its majority with any of them, and then there is no failover`,
      symptoms: [{ harm: 'outage', drills: ['dcs-member-lost', 'host-dies-with-dcs-member'], lastsUntilHeal: true }],
      cause: { of: 'dcs-members' },
      fix: {
        edits: [byHand('grow the DCS to 3 members')],
        preconditions: ['You have a snapshot of the DCS.'],
        cost: 'Each member needs a host of its own.',
      },
    },
  ];
};
