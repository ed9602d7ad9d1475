import { byHand } from '../edit.js';
import { rule, type Fix } from '../rule.js';

const fix: Fix = {
  edits: [byHand('write the value that you mean in a form that Patroni reads, or remove it')],
  preconditions: ['You want that value in force.'],
  cost: 'The cluster then runs with a value that it has never had.',
};

export const misreadValues = rule('misread-value', ({ stored }) =>
  (stored?.misread ?? []).map((text) => ({ of: text, severity: 'advice', text, fix })),
);
