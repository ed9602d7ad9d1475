import { firstIds } from '../../measure/events/first-ids.js';
import { describeAmcheck } from '../../measure/rejoin/amcheck.js';
import { defineCheck, fail, inconclusive, pass } from '../check.js';

const EXPECTED = 'no damage';

/** Whether amcheck has found the data sound on each node that crashed or was rewound. */
export const amcheck = defineCheck({
  name: 'amcheck',
  label: 'amcheck',
  failureSummary: "a node's data is damaged",
  rank: 65,
  tags: ['of-end', 'told-apart'],
  machineCanExplain: false,
  // `convergence` judges whether a node may still be down.
  isHarmless: ({ facts }) => facts.amchecks.every(({ unchecked, isDown }) => unchecked === undefined || isDown),
  judge: ({ facts: { amchecks } }) => {
    if (amchecks.length === 0) return null;
    const damaged = amchecks.filter((one) => one.damaged.length > 0);
    if (damaged.length > 0) {
      const relations = new Set(damaged.flatMap((one) => one.damaged.map(({ relation }) => relation)));
      const reason = `Damage was found: ${damaged.map(describeAmcheck).join('; ')}`;
      return fail(EXPECTED, `damage in ${[...relations].join(', ')}`, reason, firstIds(damaged));
    }
    const open = amchecks.filter(({ unchecked }) => unchecked !== undefined);
    if (open.length === 0) return pass(EXPECTED, amchecks.map(describeAmcheck).join('; '), firstIds(amchecks));
    const reason = `amcheck could not run: ${open.map(describeAmcheck).join('; ')}`;
    return inconclusive(EXPECTED, 'not checked', reason, firstIds(open));
  },
});
