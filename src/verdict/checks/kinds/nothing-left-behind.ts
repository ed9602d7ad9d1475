import { defineCheck, fail, inconclusive, pass } from '../check.js';
import { plural } from '../../../core/units.js';
import { firstIds } from '../../measure/events/first-ids.js';

/** Whether the heal and the tear-down removed everything that the harness had made. */
export const nothingLeftBehind = defineCheck({
  name: 'nothing-left-behind',
  label: 'clean-up',
  failureSummary: 'the clean-up left something behind',
  rank: 350,
  tags: ['before-load'],
  // A slow tear-down may be the machine's fault. What is found after it is ours.
  machineCanExplain: ({ facts: { leftovers } }) =>
    leftovers.every(({ items, isUnfinished }) => items.length === 0 || isUnfinished === true),
  askedBy: [],
  judge: ({ facts }) => {
    if (facts.leftovers.length === 0) return inconclusive('nothing', '–', 'it was not looked for');
    const left = facts.leftovers.filter((event) => event.items.length > 0);
    const items = left.flatMap((event) => event.items);
    if (items.length === 0) return pass('nothing', 'nothing', firstIds(facts.leftovers));
    const text = items.slice(0, 5).join(', ');
    const reason = `The run left something behind: ${text}${items.length > 5 ? ' …' : ''}.`;
    const isMereDelay = left.every(({ isUnfinished }) => isUnfinished);
    const delay = { during: [{ fromMs: 0, toMs: facts.endMs }], workMs: Infinity };
    return { ...fail('nothing', plural(items.length, 'item'), reason, firstIds(left)), isMereDelay, delay };
  },
});
