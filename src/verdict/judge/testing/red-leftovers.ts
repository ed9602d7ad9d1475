import { leaderKill } from './cases.js';
import type { RedCase } from './red-cases.js';

const BUSY = { from: 20_000, to: 40_000 };
const RULE = 'iptables rule on patroni1';

/** A tear-down that did not end in time. */
const unfinished = () =>
  leaderKill().add({
    kind: 'leftovers',
    t: 47_900,
    unc: 0,
    src: 'runner',
    items: ['the stack: its tear-down did not finish'],
    isUnfinished: true,
  });

export const LEFTOVERS: RedCase[] = [
  {
    what: 'an iptables rule was left',
    history: () => leaderKill().leftovers(47_000, RULE),
    verdict: 'fail',
    reason: /left something behind: iptables rule on patroni1/,
  },
  {
    what: 'an iptables rule was left on a busy machine',
    history: () => leaderKill().machine(BUSY).leftovers(47_000, RULE),
    verdict: 'fail',
    reason: /left something behind: iptables rule on patroni1/,
  },
  {
    what: 'the tear-down did not end',
    history: unfinished,
    verdict: 'fail',
    reason: /left something behind: the stack/,
  },
  {
    what: 'the tear-down did not end on a busy machine',
    history: () => unfinished().machine(BUSY),
    verdict: 'inconclusive',
    reason: /could not keep up.*left something behind: the stack/,
  },
  {
    what: 'not inspected',
    history: () => leaderKill().without((event) => event.kind === 'leftovers'),
    verdict: 'inconclusive',
  },
];
